package io.dotkv.replication.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.Mutation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class BatchingApiTest implements ClientApi {

    private static final RequestContext CONTEXT =
            new RequestContext(Principal.ANONYMOUS, () -> "", "test", "test", TraceContext.NONE);

    private final ByteBudget room = new ByteBudget(1 << 20);
    private final ClientApi api = new BatchingApi(this, room);
    private final List<CompletableFuture<Result<Object>>> started = new ArrayList<>();

    @Override
    @SuppressWarnings("unchecked")
    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
        started.add(new CompletableFuture<>());
        return (CompletionStage<Result<R>>) (Object) started.getLast();
    }

    @Test
    void resultsHaveTheOrderOfTheRequest() {
        var batch = start(3, 1);
        for (int index : new int[] {2, 0, 1}) {
            assertThat(batch).isNotDone();
            end(index, "c" + index);
        }
        assertThat(batch.join().orElseThrow())
                .extracting(result -> result.orElseThrow().context().text())
                .containsExactly("c0", "c1", "c2");
        assertThat(room.heldBytes()).isZero();
    }

    @Test
    void aCancelledBatchCancelsWhatIsInFlightAndBeginsNothingMore() {
        var batch = start(1000, 1);
        assertThat(started).hasSize(128);
        end(0, "c");
        batch.cancel(false);
        assertThat(started)
                .hasSize(129)
                .filteredOn(CompletableFuture::isCancelled)
                .hasSize(128);
        assertThat(room.heldBytes()).isZero();
    }

    @Test
    void largeRequestsAreLimitedByTheirBytes() {
        var _ = start(10, 1 << 20);
        assertThat(((Result.NotApplied<?>) start(1, 1 << 20).join()).failure().message())
                .contains("nothing was done");
        assertThat(started).hasSize(2);
    }

    @Test
    void theKeysAndContextsOfGetsTakeRoom() {
        Optional<ContextToken> session = Optional.of(new ContextToken("c".repeat(10_000)));
        Operation<PlainValues> get = new Operation.Read(Key.of("k".repeat(1000)), Consistency.ONE, session, false, 0);
        var _ = api.execute(CONTEXT, new BatchOperation.GetMany(Collections.nCopies(10, get), Portion.USUAL_BYTES));
        assertThat(room.heldBytes()).isGreaterThan(110_000);
    }

    @Test
    void aBatchThatAsksForMoreThanFitsIsNotCalledOverloaded() {
        Operation<PlainValues> get = new Operation.Read(Key.of("k"), Consistency.ONE, 0);
        var batch = api.execute(CONTEXT, new BatchOperation.GetMany(List.of(get, get), 10_000));
        ContextToken large = new ContextToken("c".repeat(20_000));
        started.get(0).complete(new Result.NotApplied<>(new Failure(Failure.Reason.OVERLOADED, "No room.")));
        started.get(1).complete(new Result.Done<>(new PlainValues(List.of(), List.of(), large, List.of(), List.of())));

        assertThat(batch.toCompletableFuture().join().orElseThrow())
                .extracting(result -> ((Result.Failed<?>) result).failure().reason())
                .containsOnly(Failure.Reason.ANSWER_TOO_LARGE);
    }

    @Test
    void theSetsOfACombinationTakeRoomByTheirKeys() {
        var read = new Operation.ReadContent(new Operation.Read(Key.of("k".repeat(44)), Consistency.ONE, 0));
        var sets = Collections.nCopies(100, new BatchOperation.Operand(read, false));
        var _ = api.execute(CONTEXT, new BatchOperation.CombineSets(BatchOperation.Combination.UNION, sets));
        assertThat(room.heldBytes()).isBetween(4_400L, 50_000L);
    }

    @Test
    void aFullAnswerStopsFurtherWritesAndReportsAllThatBegan() {
        var batch = start(1000, 1);
        for (int index = 0; index < started.size(); index++) {
            end(index, "c".repeat(16 << 10));
        }
        List<Result<AppliedWrite>> results = batch.join().orElseThrow();
        assertThat(started.size() * (16L << 10))
                .as("leaves room in 4 MiB for the other results")
                .isLessThan(3600 << 10);
        assertThat(results).filteredOn(Result.Done.class::isInstance).hasSameSizeAs(started);
        assertThat(results.get(999)).isInstanceOf(Result.NotApplied.class);
    }

    @Test
    void aPutWhoseConditionFailsGetsTheCurrentValues() {
        Mutation<ContextToken> ifAbsent = new Mutation.Replace<>(
                Optional.of(Bytes.EMPTY), Optional.empty(), 0, new Mutation.Expected(true, false, false));
        var put = api.execute(CONTEXT, new Operation.Write(Key.of("k"), ifAbsent, Consistency.ONE, "r", 0));
        Failure unmet = new Failure(Failure.Reason.CONDITION_FAILED, "It has a value.");
        PlainValues current = new PlainValues(List.of(), List.of(), ContextToken.NONE, List.of(), List.of());
        started.get(0).complete(new Result.NotApplied<>(unmet));
        started.get(1).complete(new Result.Done<>(current));
        assertThat(put)
                .isCompletedWithValue(new Result.NotApplied<>(unmet.with(new Failure.Current(Optional.of(current)))));
    }

    private void end(int index, String context) {
        started.get(index)
                .complete(new Result.Done<>(
                        new AppliedWrite(new ContextToken(context), 0, List.of(), Optional.empty(), List.of())));
    }

    private CompletableFuture<Result<List<Result<AppliedWrite>>>> start(int count, int valueBytes) {
        Operation<AppliedWrite> put = new Operation.Write(
                Key.of("k"), Optional.of(Bytes.wrap(new byte[valueBytes])), Optional.empty(), Consistency.ONE, "r", 0);
        return api.execute(CONTEXT, new BatchOperation.WriteMany(Collections.nCopies(count, put)))
                .toCompletableFuture();
    }
}
