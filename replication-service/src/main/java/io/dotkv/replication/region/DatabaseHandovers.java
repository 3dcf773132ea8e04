package io.dotkv.replication.region;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.DatabaseChange;
import io.dotkv.cluster.api.state.DatabaseRegion;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.replication.api.ReplicationPorts;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the steps of each {@link HandoverProgress}, one at a time. On the scheduler of the layer. */
public final class DatabaseHandovers {

    private static final Logger LOG = LoggerFactory.getLogger(DatabaseHandovers.class);

    private final Cluster cluster;
    private final ReplicationPorts ports;
    private final DatabaseRouter router;
    private final ReplicationAdmin admin;
    private final SortedMap<Integer, HandoverProgress> running = new TreeMap<>();
    private final BitSet busy = new BitSet();

    public DatabaseHandovers(Cluster cluster, ReplicationPorts ports, DatabaseRouter router, ReplicationAdmin admin) {
        this.cluster = cluster;
        this.ports = ports;
        this.router = router;
        this.admin = admin;
    }

    /** Is called several times a second, with a view that the router has seen. A failed step is then repeated. */
    public void tick(ClusterView view) {
        KeyspaceSettings settings = view.agreement().map(Agreement::settings).orElse(KeyspaceSettings.DEFAULT);
        for (int database = 0; database < DatabaseKeys.COUNT; database++) {
            DatabaseRegion setting = settings.region(database);
            DatabaseRegion.Handover handover = setting.handover();
            if (handover != null && !busy.get(database)) {
                step(database, handover, view);
            } else if (handover == null && running.remove(database) != null) {
                LOG.info("Database {} runs commands again, in {}.", database, place(setting.region()));
            }
        }
    }

    private static String place(String region) {
        return region.isEmpty() ? "all regions" : "the region " + region;
    }

    private void step(int database, DatabaseRegion.Handover handover, ClusterView view) {
        HandoverProgress progress = progressOf(database, handover);
        switch (progress.next(
                handover, view, router.isIdle(database), ports.clock().monotonicNanos())) {
            case HandoverProgress.Step.Wait _ -> {}
            case HandoverProgress.Step.Propose(DatabaseChange change) ->
                await(database, cluster.agreeOn(view.identity().clusterId(), change));
            case HandoverProgress.Step.Converge(var goal) ->
                await(
                        database,
                        admin.converge(goal)
                                .thenAcceptAsync(
                                        result -> progress.converging(result.orElseThrow()),
                                        ports.scheduler()::execute));
        }
    }

    private HandoverProgress progressOf(int database, DatabaseRegion.Handover handover) {
        HandoverProgress progress = running.get(database);
        if (progress == null || !progress.isOf(handover)) {
            LOG.info("Database {} is being handed over to {}. Its commands wait.", database, place(handover.target()));
            progress =
                    new HandoverProgress(database, handover.id(), ports.clock().monotonicNanos());
            running.put(database, progress);
        }
        return progress;
    }

    private void await(int database, CompletionStage<?> step) {
        busy.set(database);
        var _ = step.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.debug("A step in the handover of database {} has failed.", database, failure);
            }
            ports.scheduler().execute(() -> busy.clear(database));
        });
    }
}
