package io.dotkv.replication.batch;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Takes apart the operations that consist of others, and passes on operations on single keys. Any thread. */
public final class BatchingApi implements ClientApi {

    private final ClientApi next;
    private final ByteBudget room;

    /** @param room for the requests and results of batches that run */
    public BatchingApi(ClientApi next, ByteBudget room) {
        this.next = next;
        this.room = room;
    }

    @Override
    @SuppressWarnings("unchecked") // The type of an operation determines that of its result.
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        if (operation instanceof Operation.Write write && write.isConditional()) {
            return (CompletionStage<Result<R>>) (Object) conditional(context, write);
        }
        return operation instanceof BatchOperation<R> batch
                ? (CompletionStage<Result<R>>) run(context, batch)
                : next.execute(context, operation);
    }

    private CompletionStage<?> run(RequestContext context, BatchOperation<?> batch) {
        ByteBudget.Share share = room.new Share();
        return switch (batch) {
            case BatchOperation.GetMany(var gets, int maxBytes) ->
                run(context, gets, new BatchGets(gets.size(), maxBytes, share), share);
            case BatchOperation.WriteMany(var writes) -> run(context, writes, new BatchWrites(writes.size()), share);
            case BatchOperation.CombineSets sets -> run(context, sets.parts(), new SetCombination(sets, share), share);
        };
    }

    private <R, T> CompletionStage<Result<T>> run(
            RequestContext context, List<Operation<R>> parts, BatchResults<R, T> results, ByteBudget.Share share) {
        return new BatchRun<>(parts, part -> execute(context, part), results, share).start();
    }

    private CompletionStage<Result<AppliedWrite>> conditional(RequestContext context, Operation.Write write) {
        CompletionStage<Result<AppliedWrite>> written = next.execute(context, write);
        return Result.cancelling(
                written,
                written.thenCompose(result -> result instanceof Result.NotApplied<AppliedWrite>(Failure failure)
                                && failure.reason() == Failure.Reason.CONDITION_FAILED
                        ? withCurrentValues(context, write, failure)
                        : written));
    }

    private CompletionStage<Result<AppliedWrite>> withCurrentValues(
            RequestContext context, Operation.Write write, Failure failure) {
        Portion portion = new Portion(Portion.USUAL_BYTES, Set.of());
        Operation.Read read =
                new Operation.Read(write.key(), write.level(), Optional.empty(), false, portion, write.deadlineNanos());
        return next.execute(context, read)
                .thenApply(current -> new Result.NotApplied<>(failure.with(new Failure.Current(
                        current instanceof Result.Done<PlainValues>(PlainValues values)
                                ? Optional.of(values)
                                : Optional.empty()))));
    }
}
