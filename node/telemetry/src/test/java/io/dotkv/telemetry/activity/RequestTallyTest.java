package io.dotkv.telemetry.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.node.v1.RequestCounts;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RequestTallyTest {
    private static final Bytes NAME = Bytes.utf8("k");
    private static final Operation<?> GET = new Operation.Read(new Key(NAME), Consistency.ONE, 0);
    private static final Operation<?> DELETE =
            new Operation.Write(new Key(NAME), Optional.empty(), Optional.empty(), Consistency.ONE, "r", 0);
    private static final Result<?> DONE = new Result.Done<>(true);

    private final SteppedClock clock = new SteppedClock();
    private final RequestTally tally = new RequestTally(clock);

    private void run(Operation<?> operation, long micros, Result<?> result) {
        ClientApi layer = new ClientApi() {
            @Override
            @SuppressWarnings("unchecked") // Nobody reads the value.
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> asked) {
                clock.nanos += micros * 1_000;
                return CompletableFuture.completedFuture((Result<R>) result);
            }
        };
        var _ = tally.counted(layer)
                .execute(new RequestContext(Principal.ANONYMOUS, () -> "", "", "", TraceContext.NONE), operation);
    }

    private static Result<?> failed(Failure.Reason reason) {
        return new Result.NotApplied<>(new Failure(reason, "No."));
    }

    @Test
    void aTimeFallsIntoTheFirstBucketThatReachesIt() {
        List.of(0L, 100L, 101L, 5_000_000L, 3_000_000_000L).forEach(micros -> run(GET, micros, DONE));
        assertThat(tally.counts().getLatencyCountsList())
                .containsExactly(2L, 1L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 1L, 1L)
                .hasSize(RequestTally.BOUNDS_MICROS.size() + 1);
        assertThat(tally.counts().getUptimeMillis()).isEqualTo(3_005_000);
    }

    @Test
    void aConditionThatDoesNotHoldIsNoFailure() {
        run(DELETE, 1, failed(Failure.Reason.CONDITION_FAILED));
        run(DELETE, 1, failed(Failure.Reason.TOO_FEW_REPLICAS));
        run(GET, 1, failed(Failure.Reason.DEADLINE));
        assertThat(tally.counts())
                .extracting(RequestCounts::getReads, RequestCounts::getWrites, RequestCounts::getFailures)
                .containsExactly(1L, 2L, 2L);
    }

    @Test
    void anOperationCountsByWhatItDoesAndAWaitIsNotTimed() {
        run(new StrictOperation.Transact(Transaction.READ, List.of(NAME), "", 0), 1, DONE);
        run(new LockOperation.GetHolders(NAME, 0), 1, DONE);
        run(new FeedOperation.Commit(NAME, "", 0), 1, DONE);
        run(new LockOperation.Lock(new LockOperation.Claim(NAME, 1, "lease", ""), 0, 0), 9_000_000, DONE);
        assertThat(tally.counts())
                .extracting(RequestCounts::getReads, RequestCounts::getWrites)
                .containsExactly(2L, 2L);
        assertThat(tally.counts().getLatencyCountsList()).startsWith(3L).endsWith(0L);
    }

    @Test
    void whatAConsolePollsDoesNotCount() {
        ListRequest page = new ListRequest(Bytes.EMPTY, "", 1, 0);
        List.of(
                        new LockOperation.ListLocks(page),
                        new FeedOperation.ListGroups(page),
                        new Operation.Explain(new Key(NAME)))
                .forEach(operation -> run(operation, 0, failed(Failure.Reason.DEADLINE)));
        assertThat(tally.counts()).isEqualTo(new RequestTally(clock).counts());
    }
}
