package io.dotkv.replication.converge;

import com.google.common.collect.ImmutableSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.Storage;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs damaged rows of the node's storage. It regularly asks the storage for them, reads each key from all other
 * replicas, and passes the join to the storage.
 *
 * <p>All others are asked, and at first all must answer; after a while N − W + 1 are enough, W being a majority, since
 * every acknowledged write has a holder among so many. An event that only the damaged row had is waited for, and given
 * up after a longer while.
 *
 * <p>On the scheduler of the layer only.
 */
public final class RowRepairer {
    private static final Logger LOG = LoggerFactory.getLogger(RowRepairer.class);
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long READ_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long ALL_ANSWER_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long EVENTS_COME_NANOS = Duration.ofSeconds(60).toNanos();
    private static final int AT_ONCE = 16;

    private final Storage own;
    private final ReplicationPorts surroundings;
    private final RequestCounters counters;
    private final Map<Key, Repair> repairs = new LinkedHashMap<>();
    private @Nullable Topology topology;
    private long lookNanos;
    private boolean looking;
    private int running;

    /** A key whose row is damaged. */
    private static final class Repair {
        private final Key key;
        private final long sinceNanos;
        private long dueNanos;
        private boolean isRunning;
        private boolean isTold;

        private Repair(Key key, long nowNanos) {
            this.key = key;
            this.sinceNanos = nowNanos;
            this.dueNanos = nowNanos;
        }
    }

    public RowRepairer(Storage own, ReplicationPorts surroundings, RequestCounters counters) {
        this.own = own;
        this.surroundings = surroundings;
        this.counters = counters;
    }

    /** The cluster is this now. */
    public void topology(Topology newer) {
        topology = newer;
    }

    /** Looks for damaged rows, and begins what is due. */
    public void tick() {
        Topology current = topology;
        long nowNanos = nowNanos();
        if (current == null || !own.isReachable()) {
            return;
        }
        if (!looking && lookNanos - nowNanos <= 0) {
            looking = true;
            ReplicaClient.onEnd(
                    own.call(new Requests.Damaged()),
                    outcome -> surroundings.scheduler().execute(() -> looked(outcome)));
        }
        for (Repair repair : List.copyOf(repairs.values())) {
            if (!repair.isRunning && repair.dueNanos - nowNanos <= 0 && running < AT_ONCE) {
                begin(repair, current);
            }
        }
    }

    private void looked(Outcome<List<Key>> outcome) {
        looking = false;
        lookNanos = nowNanos() + LOOK_NANOS;
        if (outcome instanceof Outcome.Done<List<Key>>(List<Key> damaged)) {
            Set<Key> keys = ImmutableSet.copyOf(damaged);
            repairs.values().removeIf(repair -> !repair.isRunning && !keys.contains(repair.key));
            for (Key key : damaged) {
                repairs.computeIfAbsent(key, unknown -> new Repair(unknown, nowNanos()));
            }
        }
    }

    private void begin(Repair repair, Topology current) {
        PartitionId partition = current.partitioning().partitionOf(repair.key);
        List<ReplicaClient> others = Arrays.stream(current.preferred(partition))
                .filter(replica -> !replica.isOwn())
                .toList();
        if (others.isEmpty()) {
            LOG.error("The row of key {} is damaged, and no other node has a copy.", KeyText.of(repair.key));
            repair.dueNanos = nowNanos() + Duration.ofHours(1).toNanos();
            return;
        }
        repair.isRunning = true;
        running++;
        Requests.Read read = new Requests.Read(current.placement(), repair.key, nowNanos() + READ_NANOS);
        GatheredAnswers.<Row>ask(
                others,
                surroundings.scheduler(),
                (replica, taker) -> replica.read(read, taker),
                answers -> answered(
                        repair,
                        current,
                        others.size(),
                        GatheredAnswers.done(answers).values()));
    }

    private void answered(Repair repair, Topology current, int others, Collection<Row> rows) {
        long age = nowNanos() - repair.sinceNanos;
        boolean isEnough =
                rows.size() == others || (age > ALL_ANSWER_NANOS && rows.size() >= Topology.donors(others + 1, others));
        if (isEnough) {
            mend(repair, current, rows, age > EVENTS_COME_NANOS);
        } else {
            if (age > EVENTS_COME_NANOS && !repair.isTold) {
                repair.isTold = true;
                LOG.error(
                        "The row of key {} is damaged and cannot be repaired yet: of {} other replicas {} "
                                + "returned theirs, and {} are needed. It is retried.",
                        KeyText.of(repair.key),
                        others,
                        rows.size(),
                        Topology.donors(others + 1, others));
            }
            again(repair);
        }
    }

    private void mend(Repair repair, Topology current, Collection<Row> rows, boolean acceptsLoss) {
        Row joined = rows.stream().reduce(Row.EMPTY, Row::join);
        Requests.Mend request =
                new Requests.Mend(current.placement(), repair.key, joined, acceptsLoss, nowNanos() + READ_NANOS);
        ReplicaClient.onEnd(
                own.call(request), outcome -> surroundings.scheduler().execute(() -> mended(repair, request, outcome)));
    }

    private void mended(Repair repair, Requests.Mend request, Outcome<RowRepair> outcome) {
        if (outcome instanceof Outcome.Done<RowRepair>(RowRepair mended) && mended != RowRepair.EVENTS_MISSING) {
            repairs.remove(repair.key);
            running--;
            if (mended == RowRepair.REPLACED) {
                counters.rowsMended.increment();
                LOG.warn(
                        "The row of key {} was damaged and has been repaired from the other replicas{}.",
                        KeyText.of(repair.key),
                        request.acceptsLoss() ? "; a write that only this node may have had is lost" : "");
            }
            return;
        }
        again(repair);
    }

    private void again(Repair repair) {
        repair.isRunning = false;
        repair.dueNanos = nowNanos() + RETRY_NANOS;
        running--;
    }

    private long nowNanos() {
        return surroundings.clock().monotonicNanos();
    }
}
