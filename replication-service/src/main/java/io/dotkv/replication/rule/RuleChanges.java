package io.dotkv.replication.rule;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.replication.api.ReplicationAdmin;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.HomeCall;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the steps of a {@link RuleProgress}, one at a time. On the scheduler of the layer. */
public final class RuleChanges {
    private static final Logger LOG = LoggerFactory.getLogger(RuleChanges.class);
    private static final long SURVEY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Cluster cluster;
    private final ReplicationPorts ports;
    private final ReplicationAdmin admin;
    private @Nullable RuleProgress running;
    private boolean isBusy;

    public RuleChanges(Cluster cluster, ReplicationPorts ports, ReplicationAdmin admin) {
        this.cluster = cluster;
        this.ports = ports;
        this.admin = admin;
    }

    /** Is called several times a second. A failed step is then repeated. */
    public void tick(ClusterView view, @Nullable Topology topology) {
        if (topology == null || isBusy) {
            return;
        }
        RuleState rules = topology.layout().ruleState();
        RuleState.Pending change = rules.change();
        if (change != null) {
            if (running == null || !running.change().equals(change)) {
                running = new RuleProgress(change, nowNanos());
            }
            step(running, view.isFirstAlive(), topology);
        } else if (running != null) {
            int database = running.change().database();
            LOG.info(
                    "Database {} is partitioned by {}{}.",
                    database,
                    rules.current().of(database),
                    rules.objection().isEmpty() ? " now" : " as before, because " + rules.objection());
            running = null;
        }
    }

    private void step(RuleProgress progress, boolean leads, Topology topology) {
        switch (progress.next(topology.agreement().state().layout(), leads, nowNanos())) {
            case RuleProgress.Step.Wait _ -> {}
            case RuleProgress.Step.Survey(int database) -> survey(progress, database, topology);
            case RuleProgress.Step.Converge(var goal) ->
                await(admin.converge(goal)
                        .thenAcceptAsync(
                                result -> progress.converging(result.orElseThrow()), ports.scheduler()::execute));
            case RuleProgress.Step.Propose(RuleChange change) ->
                await(cluster.agreeOn(topology.agreement().clusterId(), change));
        }
    }

    private void survey(RuleProgress progress, int database, Topology topology) {
        List<NodeId> members = topology.agreement().state().members().stream()
                .map(RegisteredMember::node)
                .toList();
        isBusy = true;
        GatheredAnswers.ask(
                members.stream().map(topology::replica).toList(),
                ports.scheduler(),
                GatheredAnswers.calling(
                        new HomeCall.FindRemains(topology.placement(), database, nowNanos() + SURVEY_NANOS)),
                answers -> {
                    isBusy = false;
                    progress.surveyed(members, GatheredAnswers.done(answers), nowNanos());
                });
    }

    private void await(CompletionStage<?> step) {
        isBusy = true;
        var _ = step.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.debug("A step in the change of a rule of partitioning has failed.", failure);
            }
            ports.scheduler().execute(() -> isBusy = false);
        });
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }
}
