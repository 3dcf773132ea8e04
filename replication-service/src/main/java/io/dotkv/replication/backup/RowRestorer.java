package io.dotkv.replication.backup;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RestoreJob;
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
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Restores ordinary rows. Each is one write with new dots.
 *
 * <p>Two concurrent copies of a row would double its counters, and a delete of one would leave the other. Therefore it
 * reads all replicas first, and only the first replica of the layout coordinates. That one refuses the write if it has
 * a leaf that the read lacked, and sends it on only when it is durable. No request id has to be remembered, so a retry
 * is safe after any time.
 *
 * <p>Any thread.
 */
final class RowRestorer {
    private static final String SUBJECT = "The restore";

    private final RequestPorts port;
    private final StrictKeys names;

    RowRestorer(RequestPorts port, StrictKeys names) {
        this.port = port;
        this.names = names;
    }

    CompletionStage<Result<RestoreResult>> restore(RestoreJob job, KeyedRow saved, long deadlineNanos)
            throws MalformedException {
        if (!saved.key().bytes().startsWith(job.prefix())) {
            return Result.done(RestoreResult.NOT_SELECTED);
        }
        Key key = new Key(job.rename(saved.key().bytes(), Key.MAX_BYTES));
        long wallMillis = port.clock().wallMillis();
        List<Leaf> wanted = saved.row().liveAt(wallMillis).leaves();
        // A leaf that cannot be decoded would fail every scan that passes its key.
        var _ = Content.of(wanted);
        Topology topology = Objects.requireNonNull(port.topology().get());
        if (wanted.isEmpty()) {
            return Result.done(RestoreResult.EXPIRED);
        } else if (topology.layout().placementOf(topology.partitionOf(key)).isMoving()) {
            return unavailable("partition " + topology.partitionOf(key) + " is moving.");
        }
        return Result.then(read(topology, key, false, deadlineNanos), row -> {
            List<Leaf> present = row.liveAt(wallMillis).leaves();
            boolean isEqual = withoutDots(present).equals(withoutDots(wanted));
            if (present.isEmpty() || (!isEqual && job.mode() == RestoreJob.Mode.OVERWRITE)) {
                return write(topology, key, new TypeChange.Restore(wanted, row.context()), deadlineNanos);
            }
            // An earlier attempt can have reached only one replica.
            return Result.then(
                    read(topology, key, true, deadlineNanos),
                    repaired -> Result.done(isEqual ? RestoreResult.EQUAL : RestoreResult.KEPT));
        });
    }

    private static List<List<Object>> withoutDots(List<Leaf> leaves) {
        return leaves.stream()
                .map(leaf -> List.<Object>of(leaf.path(), leaf.time(), leaf.payload(), leaf.expiresMillis()))
                .toList();
    }

    private CompletionStage<Result<Row>> read(Topology topology, Key key, boolean isMonotonic, long deadlineNanos) {
        if (!port.admission().enter(0)) {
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

    private CompletionStage<Result<RestoreResult>> write(
            Topology topology, Key key, TypeChange.Restore change, long deadlineNanos) {
        Update update = new Update(List.of(new Step(Place.PLAIN, change)));
        Operation.Write write =
                new Operation.Write(key, new Mutation.Typed<>(update), Consistency.ALL, names.newName(), deadlineNanos);
        if (!port.admission().enter(write.sizeBytes())) {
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

    private static <T> CompletionStage<Result<T>> unavailable(String why) {
        return Result.refused(new Failure(
                Failure.Reason.TOO_FEW_REPLICAS,
                "A restore needs all replicas of a key, and cannot continue at present: " + why));
    }
}
