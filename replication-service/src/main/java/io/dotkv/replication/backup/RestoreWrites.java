package io.dotkv.replication.backup;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.StringAssembly;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.JoinedRow;
import io.dotkv.replication.coordinate.PendingRead;
import io.dotkv.replication.coordinate.PendingWrite;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.Mutation;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads and writes single rows for a restore. A write has new dots.
 *
 * <p>Two concurrent copies of a row would double its counters, and a delete of one would leave the other. Therefore a
 * restore reads all replicas first, and only the first replica of the layout coordinates. That one refuses the write if
 * it has a leaf that the read lacked, and sends it on only when it is durable. No request id has to be remembered, so a
 * retry is safe after any time.
 *
 * <p>Any thread.
 */
record RestoreWrites(RequestPorts port, StrictKeys names, long deadlineNanos) {

    private static final String SUBJECT = "The restore";

    long wallMillis() {
        return port.clock().wallMillis();
    }

    /** The join of all replicas. */
    CompletionStage<Result<Row>> read(Key key) {
        return read(key, false);
    }

    /** Leaves a row as it is. An earlier attempt can have reached only one replica, so it is repaired. */
    CompletionStage<Result<RestoreResult>> keep(Key key, boolean isEqual) {
        return Result.then(read(key, true), _ -> Result.done(isEqual ? RestoreResult.EQUAL : RestoreResult.KEPT));
    }

    static boolean areEqual(List<Leaf> present, List<Leaf> wanted) {
        return withoutDots(present).equals(withoutDots(wanted));
    }

    private static List<List<Object>> withoutDots(List<Leaf> leaves) {
        return StringAssembly.ofInline(Cancels.applied(leaves)).stream()
                .map(leaf -> List.<Object>of(leaf.path(), leaf.time(), leaf.payload(), leaf.expiresMillis()))
                .toList();
    }

    private CompletionStage<Result<Row>> read(Key key, boolean isMonotonic) {
        Topology topology = Objects.requireNonNull(port.topology().get());
        if (isMoving(topology, key)) {
            return moving(topology, key);
        } else if (!port.admission().enter(0)) {
            return Result.refused(FailureMessages.overloaded(SUBJECT, "too many requests"));
        }
        Operation.Read read = new Operation.Read(key, Consistency.ALL, Optional.empty(), isMonotonic, deadlineNanos);
        return new PendingRead(read, DotSet.EMPTY, topology, port)
                .start(Function.identity())
                .thenCompose(result -> switch (result) {
                    case Result.Done<JoinedRow>(JoinedRow joined) -> Result.done(joined.row());
                    case Result.Failed<JoinedRow> failed ->
                        unavailable(failed.failure().message());
                });
    }

    /** Replaces a row that was read by some leaves, at least one. */
    CompletionStage<Result<RestoreResult>> write(Key key, Row read, List<Leaf> leaves) {
        Topology topology = Objects.requireNonNull(port.topology().get());
        Update update = new Update(
                List.of(new Step(Place.PLAIN, new TypeChange.Restore(Cancels.applied(leaves), read.context()))));
        Operation.Write write =
                new Operation.Write(key, new Mutation.Typed<>(update), Consistency.ALL, names.newName(), deadlineNanos);
        if (isMoving(topology, key)) {
            return moving(topology, key);
        } else if (!port.admission().enter(write.sizeBytes())) {
            return Result.refused(FailureMessages.overloaded(SUBJECT, "too many requests"));
        }
        return new PendingWrite(write, new Mutation.Typed<>(update), topology, port)
                .startAt(topology.layout().readersOf(topology.partitionOf(key)).getFirst())
                .thenCompose(result -> switch (result) {
                    case Result.Done<AppliedWrite> _ -> Result.done(RestoreResult.WRITTEN);
                    case Result.Failed<AppliedWrite> failed ->
                        unavailable(failed.failure().message());
                });
    }

    private static boolean isMoving(Topology topology, Key key) {
        return topology.layout().placementOf(topology.partitionOf(key)).isMoving();
    }

    private static <T> CompletionStage<Result<T>> moving(Topology topology, Key key) {
        return unavailable("partition " + topology.partitionOf(key) + " is moving.");
    }

    private static <T> CompletionStage<Result<T>> unavailable(String why) {
        return Result.refused(new Failure(
                Failure.Reason.TOO_FEW_REPLICAS,
                "A restore needs all replicas of a key, and cannot continue at present: " + why));
    }
}
