package io.dotkv.telemetry.metrics;

import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Measures the operations of clients, by whatever protocol they came. Failures are counted as clients receive them, so
 * outside of the wrapper that takes batches apart. Times are those of single keys, so inside of it.
 */
public final class OperationMetrics {

    private final boolean isExported;
    private final Consumer<Failure.Reason> failures;
    private final DoubleHistogram duration;
    private final Map<Series, Attributes> labels = new ConcurrentHashMap<>();
    private final DoubleHistogram lockWaits;
    private final LongAdder lockWaiters = new LongAdder();

    private record Series(String operation, Consistency level, String outcome) {

        Attributes labels() {
            return Metrics.labels(
                    Metrics.label("operation", operation),
                    Metrics.label("level", level),
                    Metrics.label("outcome", outcome));
        }
    }

    /** @param isExported whether anybody reads the metrics; if not, nothing is wrapped */
    OperationMetrics(Metrics metrics, boolean isExported) {
        this.isExported = isExported;
        failures = metrics.counter(
                "dotkv.request.failures",
                "",
                "Failures that clients received.",
                "reason",
                EnumSet.complementOf(EnumSet.of(Failure.Reason.DENIED)).toArray(Failure.Reason[]::new));
        duration = metrics.histogram(
                "dotkv.request.duration",
                "s",
                "Time to coordinate an operation, also one in a pipeline or batch.",
                Metrics.SECONDS);
        lockWaits = metrics.histogram(
                "dotkv.lock.wait", "s", "Time for which a call has asked for a lock.", Metrics.SECONDS);
        metrics.gauge("dotkv.lock.waiters", "", "Calls that ask for a lock at this node.", lockWaiters::doubleValue);
    }

    /** Counts the failures of operations, and of the parts of batches. */
    public ClientApi counted(ClientApi next) {
        return observed(next, _ -> this::count);
    }

    /** Measures the time of operations on keys, and of the waits for locks. */
    public ClientApi timed(ClientApi next, UnaryOperator<Consistency> levels) {
        return observed(next, operation -> time(operation, levels));
    }

    /** Counts a failure that a client receives. The answer to a put whose condition does not hold is none. */
    public void failed(Failure failure) {
        if (!(failure.detail() instanceof Failure.Current)) {
            failures.accept(failure.reason());
        }
    }

    /** Is told how an operation has ended; without a result, it was cancelled. */
    private interface Ending {
        void of(@Nullable Result<?> result);
    }

    /** @param observer sees an operation begin, and returns who is told of its end */
    private ClientApi observed(ClientApi next, Function<Operation<?>, @Nullable Ending> observer) {
        return !isExported
                ? next
                : new ClientApi() {
                    @Override
                    public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                        Ending ending = observer.apply(operation);
                        CompletionStage<Result<R>> running = next.execute(context, operation);
                        if (ending != null) {
                            var _ = running.whenComplete((result, error) -> ending.of(result));
                        }
                        return running;
                    }
                };
    }

    private void count(@Nullable Object result) {
        if (result instanceof Result.Failed<?> failed) {
            failed(failed.failure());
        } else if (result instanceof Result.Done<?>(List<?> parts)) {
            parts.forEach(this::count);
        }
    }

    private @Nullable Ending time(Operation<?> operation, UnaryOperator<Consistency> levels) {
        return switch (operation) {
            case Operation.Write write -> time(write.verb(), levels.apply(write.level()));
            case Operation.Read read -> time("get", levels.apply(read.level()));
            case Operation.ReadContent(Operation.Read read, var _, var _) -> time("read", levels.apply(read.level()));
            case Operation.Scan scan -> time("scan", levels.apply(scan.level()));
            case RunCommands commands -> {
                Ending timed = time("commands", levels.apply(commands.level()));
                yield result -> timed.of(RunCommands.summaryOf(result));
            }
            case CommitCommands commit -> time("commands", levels.apply(commit.level()));
            case LockOperation.Lock lock -> waitFor(lock);
            default -> null;
        };
    }

    private Ending time(String name, Consistency level) {
        long startNanos = System.nanoTime();
        return result -> {
            String outcome = switch (result) {
                case Result.Done<?> _ -> "ok";
                case Result.NotApplied<?> _ -> "failed";
                case Result.Unknown<?> _ -> "unknown";
                case null -> "cancelled";
            };
            duration.record(
                    Metrics.secondsSince(startNanos),
                    labels.computeIfAbsent(new Series(name, level, outcome), Series::labels));
        };
    }

    @SuppressWarnings("unchecked") // A lock has its holders as its value.
    private Ending waitFor(LockOperation.Lock lock) {
        long startNanos = System.nanoTime();
        lockWaiters.increment();
        return result -> {
            String outcome = switch (result) {
                case Result.Done<?>(var holders) ->
                    lock.acquiredIn((List<LockOperation.Holder>) holders).isPresent() ? "acquired" : "held";
                case Result.Failed<?> _ -> "failed";
                case null -> "cancelled";
            };
            lockWaiters.decrement();
            lockWaits.record(Metrics.secondsSince(startNanos), Metrics.label("outcome", outcome));
        };
    }
}
