package io.dotkv.storage.grpc;

import com.sun.management.ThreadMXBean;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;

/**
 * What an apply and a read of 1 KiB cost over loopback, at both ends together: CPU time of the threads, and bytes
 * allocated. The storage answers at once. Run by hand; arguments: calls in flight (64), rounds (10).
 */
final class ExchangeBenchmark {
    private static final int CALLS_PER_ROUND = 100_000;
    private static final long TIMEOUT_NANOS = 600_000_000_000L;
    private static final String REQUEST_ID = "0f8fad5b-d9cb-469f-a165-70867728950e";
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static final Delta PUT = MultiValueRegister.replaceCovered(
            Key.of("user000000012345"),
            new Dot(new Actor(1, 1), 50_001),
            HybridTime.ofMillis(1_800_000_000_000L),
            Bytes.wrap(new byte[1024]),
            new VersionVector(DotSet.upTo(new Actor(1, 1), 50_000)
                    .union(DotSet.upTo(new Actor(2, 1), 50_000))
                    .union(DotSet.upTo(new Actor(3, 1), 50_000))));

    private static final Row ROW = new Row(PUT.leaves(), PUT.context());

    private record Kind(String name, LongFunction<StorageCall<?>> byDeadline) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("apply", deadline -> new Requests.Apply(7, PUT, REQUEST_ID, deadline)),
            new Kind("read", deadline -> new Requests.Read(7, PUT.key(), deadline)),
            new Kind("read of a held value", deadline -> new Requests.Read(7, PUT.key(), deadline, ROW)));

    private ExchangeBenchmark() {}

    public static void main(String[] arguments) throws Exception {
        int inFlight = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 64;
        int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 10;
        try (Loopback both = new Loopback(new InlineStorage())) {
            for (int round = 0; round < rounds; round++) {
                for (Kind kind : KINDS) {
                    long cpuBefore = cpuNanos();
                    long bytesBefore = THREADS.getTotalThreadAllocatedBytes();
                    new Round(both.remote, kind).run(inFlight);
                    System.out.printf(
                            "%s: %.2f us, %d bytes.  ",
                            kind.name(),
                            (cpuNanos() - cpuBefore) / 1000.0 / CALLS_PER_ROUND,
                            (THREADS.getTotalThreadAllocatedBytes() - bytesBefore) / CALLS_PER_ROUND);
                }
                System.out.println();
            }
        }
        System.exit(0);
    }

    private static long cpuNanos() {
        return Arrays.stream(THREADS.getThreadCpuTime(THREADS.getAllThreadIds()))
                .sum();
    }

    /** Each answer makes the next call. */
    private static final class Round implements BiConsumer<Outcome<?>, Throwable> {
        private final RemoteStorage remote;
        private final Kind kind;
        private final long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        private final AtomicInteger left = new AtomicInteger(CALLS_PER_ROUND);
        private final CompletableFuture<Boolean> over = new CompletableFuture<>();
        private int inFlight;

        Round(RemoteStorage remote, Kind kind) {
            this.remote = remote;
            this.kind = kind;
        }

        void run(int calls) {
            inFlight = calls;
            for (int call = 0; call < calls; call++) {
                call();
            }
            over.join();
        }

        private void call() {
            var _ = remote.call(kind.byDeadline().apply(deadlineNanos)).whenComplete(this);
        }

        @Override
        public void accept(Outcome<?> outcome, Throwable failure) {
            int unanswered = left.decrementAndGet();
            if (!(outcome instanceof Outcome.Done)) {
                over.completeExceptionally(new IllegalStateException("" + outcome, failure));
            } else if (unanswered >= inFlight) {
                call();
            } else if (unanswered == 0) {
                over.complete(true);
            }
        }
    }

    private static final class InlineStorage extends ScriptedStorage {
        private final CompletionStage<Outcome<Confirmation>> applied =
                CompletableFuture.completedFuture(Outcome.done(new Confirmation(7, 1)));
        private final CompletionStage<Outcome<Row>> row = CompletableFuture.completedFuture(Outcome.done(ROW));

        @Override
        CompletionStage<Outcome<Confirmation>> apply(Requests.Apply request) {
            return applied;
        }

        @Override
        CompletionStage<Outcome<Row>> read(Requests.Read request) {
            return row;
        }
    }
}
