package io.dotkv.replication.converge;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides which partitions this node fetches from another region, so that missing data crosses a link once.
 *
 * <p>One replica of a region <i>leads</i> for each partition, and asks far peers for all that it lacks. The others ask
 * for brief answers. A peer defers them if they lack much, and they then wait for the data to come from their leader.
 * If nothing comes for long, they take over: their leader may be unable to reach the other region. A wrong decision
 * costs bytes or time, and never data.
 *
 * <p>One thread at a time.
 */
final class FarTurns {
    /** So many events from the own region show that a leader is at work. Fewer can be writes that were on their way. */
    static final long PROGRESS_EVENTS = 256;

    /** Heavy writes look like progress, so it prolongs the wait for one partition only to this multiple. */
    static final int MOST_PATIENCES = 60;

    private final long patienceNanos;
    private final Map<NodeId, Set<PartitionId>> deferred = new TreeMap<>();
    private final Map<NodeId, Set<PartitionId>> takenOver = new TreeMap<>();
    private long waitsSinceNanos;
    private long progressedNanos;
    private long events;

    /** @param patienceNanos for how long a leader may bring nothing */
    FarTurns(long patienceNanos) {
        this.patienceNanos = patienceNanos;
    }

    /** Those of these partitions for which a peer is asked for a brief answer. */
    Set<PartitionId> brief(NodeId peer, Set<PartitionId> partitions, Predicate<PartitionId> leads, long nowNanos) {
        if (nowNanos - progressedNanos > patienceNanos
                || (nowNanos - waitsSinceNanos) / MOST_PATIENCES > patienceNanos) {
            deferred.forEach((node, late) ->
                    takenOver.computeIfAbsent(node, _ -> new TreeSet<>()).addAll(late));
            deferred.clear();
        }
        Set<PartitionId> brief = new TreeSet<>(partitions);
        brief.removeIf(leads.or(takenOver.getOrDefault(peer, Set.of())::contains));
        return brief;
    }

    /** A peer has answered for these partitions, and has deferred some of them. */
    void answered(NodeId peer, Set<PartitionId> partitions, Set<PartitionId> late, long nowNanos) {
        boolean wasIdle = deferred.isEmpty();
        Set<PartitionId> served = new TreeSet<>(partitions);
        served.removeAll(late);
        Set<PartitionId> waiting = deferred.computeIfAbsent(peer, _ -> new TreeSet<>());
        if (waiting.removeAll(served) || wasIdle) {
            waitsSinceNanos = nowNanos;
            progressed(nowNanos);
        }
        waiting.addAll(late);
        deferred.values().removeIf(Set::isEmpty);
        takenOver.computeIfPresent(peer, (_, taken) -> taken.removeAll(served) && taken.isEmpty() ? null : taken);
    }

    /** A pull from the own region has brought so many events. */
    void gained(long count, long nowNanos) {
        events += count;
        if (events >= PROGRESS_EVENTS) {
            progressed(nowNanos);
        }
    }

    private void progressed(long nowNanos) {
        progressedNanos = nowNanos;
        events = 0;
    }

    /** Forgets what these peers have deferred: they cannot be reached, or the partitions have moved. */
    void forget(Predicate<NodeId> peers) {
        deferred.keySet().removeIf(peers);
        takenOver.keySet().removeIf(peers);
    }

    /** For how long no deferred partition was served; 0 if none waits. */
    long waitedNanos(long nowNanos) {
        return deferred.isEmpty() ? 0 : nowNanos - waitsSinceNanos;
    }
}
