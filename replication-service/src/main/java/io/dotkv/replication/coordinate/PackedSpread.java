package io.dotkv.replication.coordinate;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.StampedWrite;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the writes of a program or a pipeline to as many replicas as their level needs, once the writes are durable at
 * the replica that made them. If the keys have one home, the same nodes hold all their partitions. Each of these
 * <i>replicas of the home</i> gets all writes packed in one call, and stores them in one batch.
 *
 * <p>A partition can have further replicas: in other regions, or because it moves. Such replicas get the writes one by
 * one, after the replicas of the home have confirmed. Writes with different replicas are packed apart. If one
 * call would be too large, or the level spans regions, all replicas get the writes one by one.
 *
 * @param subject names the writes in messages
 * @param owner the admitted request, which watches the deadline
 */
public record PackedSpread(
        PackedWrites writes,
        Consistency level,
        long deadlineNanos,
        Supplier<String> subject,
        RunningCoordination<?> owner) {
    private static final long MAX_PACKED_BYTES = 2 * StagedWrites.MAX_ATOMIC_BYTES;

    /** The replica that holds the writes back until a second one has all of them. */
    public interface Holder {
        /** For writes that are not held back. */
        Holder NONE = () -> {};

        /** The replicas of the home have reached the level. */
        void replicated();
    }

    /**
     * The level that the packed calls must reach. Without regions, {@code LOCAL_QUORUM} means a quorum in this node's
     * zone. That quorum is counted later for each single write, so the packed calls need only {@code ONE}.
     */
    static Consistency levelAtHome(Topology topology, Consistency level) {
        return isOfZone(topology, level) ? Consistency.ONE : level.in(topology.hasRegions());
    }

    private static boolean isOfZone(Topology topology, Consistency level) {
        return level == Consistency.LOCAL_QUORUM && !topology.hasRegions();
    }

    private boolean isPackedUnder(Topology topology) {
        return !topology.sharedOrder(writes.keys(), level).isEmpty() && writes.weightBytes() <= MAX_PACKED_BYTES;
    }

    /** Whether the writes are packed, and the level needs at least two replicas to confirm them. */
    public boolean needsSecondReplica(Topology topology) {
        int replicas = topology.sharedOrder(writes.keys(), level).size();
        return isPackedUnder(topology)
                && replicas > 1
                && levelAtHome(topology, level).required(replicas) > 1;
    }

    /**
     * @param topology a topology that was known before any replica confirmed the writes, because the fences of the
     *     confirmations are compared with its version of the agreed state
     * @param home is told of the progress
     * @param onEnd is told once, on any thread. The value is the least number of replicas that have confirmed a write
     */
    public void start(Topology topology, NodeId origin, long fence, Holder home, Consumer<Result<Integer>> onEnd) {
        if (!isPackedUnder(topology)) {
            spreadApart(topology, origin, fence, onEnd);
            return;
        }
        PendingSpread.ofPacked(requestOf(writes.first(), writes), topology, owner, (result, round) -> {
                    Topology newest =
                            Objects.requireNonNull(owner.port.topology().get());
                    if (result instanceof Result.Done<Copies>(Copies copies)) {
                        home.replicated();
                        List<PackedWrites.Write> further = writes.all().stream()
                                .filter(write -> hasFurtherReplicas(write, round.topology()))
                                .toList();
                        spreadEach(
                                further,
                                round.topology(),
                                single -> single.startAfter(round),
                                least -> onEnd.accept(least.map(count -> further.size()
                                                == writes.all().size()
                                        ? count
                                        : Math.min(count, copies.replicas().size()))));
                    } else if (!isPackedUnder(newest)) {
                        spreadEach(writes.all(), topology, single -> single.startDurable(origin, fence), least -> {
                            if (least instanceof Result.Done) {
                                home.replicated();
                            }
                            onEnd.accept(least);
                        });
                    } else {
                        onEnd.accept(result.map(_ -> 0));
                    }
                })
                .startDurable(origin, fence);
    }

    private void spreadApart(Topology topology, NodeId origin, long fence, Consumer<Result<Integer>> onEnd) {
        SequencedMap<List<ReplicaClient>, List<PackedWrites.Write>> byReplicas = new LinkedHashMap<>();
        for (PackedWrites.Write write : writes.all()) {
            byReplicas
                    .computeIfAbsent(topology.sharedOrder(List.of(write.delta().key()), level), _ -> new ArrayList<>())
                    .add(write);
        }
        if (byReplicas.size() == 1) {
            spreadEach(writes.all(), topology, single -> single.startDurable(origin, fence), onEnd);
            return;
        }
        CompletionStage<Result<Integer>> all = Result.done(Integer.MAX_VALUE);
        for (List<PackedWrites.Write> some : byReplicas.sequencedValues()) {
            CompletableFuture<Result<Integer>> ended = new CompletableFuture<>();
            new PackedSpread(new PackedWrites(some), level, deadlineNanos, subject, owner)
                    .start(topology, origin, fence, Holder.NONE, ended::complete);
            all = all.thenCombine(ended, PackedSpread::least);
        }
        var _ = all.thenAccept(onEnd);
    }

    private static Result<Integer> least(Result<Integer> some, Result<Integer> other) {
        return some.flatMap(copies -> other.map(its -> Math.min(copies, its)));
    }

    private boolean hasFurtherReplicas(PackedWrites.Write write, Topology topology) {
        PartitionId partition = topology.partitionOf(write.delta().key());
        return isOfZone(topology, level)
                || topology.layout().placementOf(partition).isMoving()
                || topology.targetsOfWrite(partition, level).length
                        > topology.ranked(partition, level).size();
    }

    private void spreadEach(
            List<PackedWrites.Write> some,
            Topology topology,
            Consumer<PendingSpread> start,
            Consumer<Result<Integer>> onEnd) {
        CompletionStage<Result<Integer>> all = Result.done(Integer.MAX_VALUE);
        for (PackedWrites.Write write : some) {
            CompletableFuture<Result<Copies>> ended = new CompletableFuture<>();
            start.accept(new PendingSpread(requestOf(write, null), topology, owner, ended::complete));
            all = all.thenCombine(
                    ended,
                    (others, one) ->
                            least(others, one.map(copies -> copies.replicas().size())));
        }
        var _ = all.thenAccept(onEnd);
    }

    private SpreadRequest requestOf(PackedWrites.Write write, @Nullable PackedWrites packed) {
        return new SpreadRequest(
                new StampedWrite(write.delta(), 0, false),
                level,
                write.requestId(),
                deadlineNanos,
                SpreadRequest.OnFailure.RESEND,
                subject,
                packed);
    }
}
