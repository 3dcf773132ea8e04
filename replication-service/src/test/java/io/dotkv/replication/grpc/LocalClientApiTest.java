package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.AnswerSink;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.api.Watch;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What the innermost client API ensures for every protocol, on one real node. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LocalClientApiTest {

    private static final RequestContext CONTEXT =
            new RequestContext(Principal.ANONYMOUS, () -> "", "test", "test", TraceContext.NONE);

    @AutoClose
    private final SingleNode node = new SingleNode();

    private <R> Result<R> run(Operation<R> operation) {
        return node.api().execute(CONTEXT, operation).toCompletableFuture().join();
    }

    private static long deadline() {
        return SingleNode.CLOCK.monotonicNanos() + TimeUnit.MINUTES.toNanos(1);
    }

    private void assertInvalid(Operation<?> operation) {
        assertThat(((Result.NotApplied<?>) run(operation)).failure().reason())
                .isEqualTo(Failure.Reason.INVALID_REQUEST);
    }

    private static Transaction.Change put(String key) {
        return new Transaction.Put(Bytes.utf8(key), Bytes.utf8("v"), 0);
    }

    @Test
    void internalRowsCannotBeNamed() {
        Key row = KeySpace.KEYS.row(Bytes.utf8("k"));
        Operation.Read read = new Operation.Read(row, Consistency.ONE, deadline());
        List.of(
                        read,
                        new Operation.ReadContent(read),
                        new Operation.Write(row, Optional.empty(), Optional.empty(), Consistency.ONE, "r", deadline()),
                        new Operation.Scan(row.bytes(), Optional.empty(), 1, Consistency.ONE, deadline()),
                        new Operation.Explain(row),
                        new FeedOperation.ReadAt(row, 1, deadline()),
                        new FeedOperation.Follow(
                                new FeedFilter(FeedFilter.Mode.STATES, Key.RESERVED, false),
                                false,
                                new Watch.FromBeginning(),
                                0,
                                true,
                                new AnswerSink<>(AnswerSpace.UNLIMITED, _ -> CompletableFuture.completedFuture(true))))
                .forEach(this::assertInvalid);
    }

    @Test
    void aTransactionOverTwoGroupsIsRefused() {
        assertInvalid(new StrictOperation.Transact(
                new Transaction(List.of(), List.of(put("a"), put("b"))), List.of(), "", deadline()));
    }

    @Test
    void aFailedConditionShowsOnlyTheKeysThatWereNamed() {
        Bytes own = Bytes.utf8("{t}own");
        run(new StrictOperation.Transact(Transaction.of(put("other{t}")), List.of(), "", deadline()))
                .orElseThrow();
        StrictOperation.Verdict verdict = run(new StrictOperation.Transact(
                        Transaction.of(put("{t}own"), new Transaction.Exists(own)), List.of(own), "", deadline()))
                .orElseThrow();
        assertThat(verdict.status()).isEqualTo(Receipt.Status.CONDITION_FAILED);
        assertThat(verdict.current()).containsExactly(new StrictOperation.Entry(own, Optional.empty()));
    }
}
