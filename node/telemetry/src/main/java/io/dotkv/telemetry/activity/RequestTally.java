package io.dotkv.telemetry.activity;

import com.google.common.primitives.Ints;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.RequestCounts;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.CountCopies;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.api.StrictOperation;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts the reads and writes of clients and their durations, even if metrics are switched off. Any thread. */
public final class RequestTally {
    private static final int[] BOUNDS = {
        100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, 1_000_000, 2_000_000,
        5_000_000
    };

    static final List<Integer> BOUNDS_MICROS = List.copyOf(Ints.asList(BOUNDS));

    private final Clock clock;
    private final long startNanos;
    private final LongAdder reads = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final LongAdder[] buckets =
            Stream.generate(LongAdder::new).limit(BOUNDS.length + 1).toArray(LongAdder[]::new);

    private final StrictWrites strictWrites = new StrictWrites();
    private final SpanTally spans;

    public RequestTally(Clock clock) {
        this.spans = new SpanTally(clock);
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
    }

    /**
     * Wraps an API to count its requests. A batch is not counted, so the caller must split it into its single
     * operations first.
     */
    public ClientApi counted(ClientApi next) {
        return new ClientApi() {
            @Override
            public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                if (!counts(operation)) {
                    return next.execute(context, operation);
                }
                long beginNanos = clock.monotonicNanos();
                CompletionStage<Result<R>> running = next.execute(context, operation);
                var _ = running.thenAccept(result -> ended(operation, result, beginNanos));
                return running;
            }
        };
    }

    /**
     * Whether an operation is counted. Operations that the console sends without a user's action are left out, so that
     * an idle cluster looks idle.
     */
    private static boolean counts(Operation<?> operation) {
        return switch (operation) {
            case Operation.Write _, Operation.Read _, RunCommands _, Operation.ReadContent _, Operation.Scan _ -> true;
            case LockOperation.ListLocks _, FeedOperation.ListGroups _, FeedOperation.Follow _ -> false;
            case ListFewKeys _, StrictOperation<?> _, LockOperation<?> _, FeedOperation<?> _, Operation.Invalid<?> _ ->
                true;
            case Operation.Explain _,
                    Operation.Session _,
                    Operation.Authorize _,
                    CommitCommands _,
                    SpillCommands _,
                    CountCopies _ -> false;
            case BatchOperation<?> _, AdminOperation<?> _, BackupOperation<?> _ -> false;
        };
    }

    private static boolean isWrite(Operation<?> operation) {
        return switch (operation) {
            case Operation.Write _, FeedOperation.Commit _ -> true;
            case Operation.Read _, LockOperation.GetHolders _ -> false;
            case StrictOperation.Transact transact -> !transact.transaction().isRead();
            default -> operation.access().stream().map(Access::role).anyMatch(Access.Role::writes);
        };
    }

    private void ended(Operation<?> operation, Result<?> result, long beginNanos) {
        int requests = 1;
        if (operation instanceof RunCommands run) {
            // Commands without a result have not begun. They are counted when they are sent again.
            List<?> results = result instanceof Result.Done<?>(List<?> parts) ? parts : List.of(result);
            requests = results.size();
            for (int index = 0; index < requests; index++) {
                count(RunCommands.accessOf(run.requests().get(index)).role().writes(), results.get(index));
            }
        } else {
            count(isWrite(operation), result);
        }
        if (!operation.lasts()) {
            long micros = TimeUnit.NANOSECONDS.toMicros(clock.monotonicNanos() - beginNanos);
            int found = Arrays.binarySearch(BOUNDS, Ints.saturatedCast(micros));
            buckets[found < 0 ? -found - 1 : found].add(requests);
        }
    }

    private void count(boolean isWrite, Object result) {
        if (result instanceof Result.Failed<?> repeated && repeated.failure().detail() instanceof Failure.NeedsRoom) {
            return;
        }
        (isWrite ? writes : reads).increment();
        if (result instanceof Result.Failed<?> failed && failed.failure().reason() != Failure.Reason.CONDITION_FAILED) {
            failures.increment();
        }
    }

    public RequestCounts counts() {
        RequestCounts.Builder counts = RequestCounts.newBuilder()
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos))
                .setFailures(failures.sum())
                .setReads(reads.sum())
                .setWrites(writes.sum());
        for (LongAdder bucket : buckets) {
            counts.addLatencyCounts(bucket.sum());
        }
        return counts.build();
    }

    public SpanTally spans() {
        return spans;
    }

    public StrictWrites strictWrites() {
        return strictWrites;
    }
}
