package io.dotkv.simulation;

import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Faults on the calls that bring batches of commands to a replica. */
public final class BatchFaults {
    private BatchFaults() {}

    /** While the condition holds, no batch arrives, from its home or from a recovery. */
    public static TamperedStorage losing(Storage real, BooleanSupplier condition) {
        return new TamperedStorage(real)
                .on(
                        BatchCall.Replicate.class,
                        call -> call.batch() != null && condition.getAsBoolean() ? lost() : real.call(call))
                .on(BatchCall.Restore.class, call -> condition.getAsBoolean() ? lost() : real.call(call));
    }

    /** While the condition holds, the replica takes batches, but does not hear that they are committed. */
    public static TamperedStorage withoutNews(Storage real, BooleanSupplier condition) {
        return new TamperedStorage(real)
                .on(
                        BatchCall.Replicate.class,
                        call -> real.call(
                                condition.getAsBoolean()
                                        ? new BatchCall.Replicate(
                                                call.placement(),
                                                call.batch(),
                                                List.of(),
                                                List.of(),
                                                false,
                                                call.deadlineNanos())
                                        : call));
    }

    /** The call with another batch. */
    public static BatchCall.Replicate carrying(BatchCall.Replicate call, CommandBatch batch) {
        return new BatchCall.Replicate(
                call.placement(), batch, call.committed(), call.stable(), call.syncs(), call.deadlineNanos());
    }

    /** The answer of a replica that has done all that the call asks for. */
    public static CompletionStage<Outcome<BatchCall.Ack>> acknowledged(BatchCall.Replicate call) {
        return CompletableFuture.completedFuture(Outcome.done(new BatchCall.Ack(0, call.committed())));
    }

    public static <T> CompletionStage<Outcome<T>> lost() {
        return CompletableFuture.completedFuture(Outcome.unknown("it was lost"));
    }
}
