package io.dotkv.storage.grpc;

import com.sun.management.OperatingSystemMXBean;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What an apply of 1 KiB costs over loopback: calls per second and CPU of both ends, run by hand. Arguments: calls in
 * flight (64), seconds (5), {@code inline} or {@code shard} (the storage answers on the event loop, or in bursts on a
 * thread of its own).
 */
final class ExchangeBenchmark {
    private static final int PAYLOAD_BYTES = 1024;
    private static final int WARM_UP_SECONDS = 3;

    private final RemoteStorage remote;
    private final AtomicLong done = new AtomicLong();
    private final long[] latencies = new long[1 << 20];
    private final CountDownLatch finished;
    private volatile boolean stop;

    private ExchangeBenchmark(RemoteStorage remote, int inFlight) {
        this.remote = remote;
        finished = new CountDownLatch(inFlight);
    }

    public static void main(String[] arguments) throws Exception {
        int inFlight = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 64;
        int seconds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
        boolean shard = arguments.length > 2 && arguments[2].equals("shard");
        try (Loopback both = new Loopback(shard ? new ShardStorage() : new InlineStorage())) {
            new ExchangeBenchmark(both.remote, inFlight).run(inFlight, seconds);
        }
        System.exit(0);
    }

    private void run(int inFlight, int seconds) throws InterruptedException {
        for (int caller = 0; caller < inFlight; caller++) {
            new Caller().run();
        }
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        for (int second = 0; second < WARM_UP_SECONDS + seconds; second++) {
            long callsBefore = done.get();
            long cpuBefore = system.getProcessCpuTime();
            long before = System.nanoTime();
            Until.pause(Duration.ofSeconds(1));
            long calls = done.get() - callsBefore;
            System.out.printf(
                    "%s%,.0f op/s, %.1f us CPU/op, in flight %d%n",
                    second < WARM_UP_SECONDS ? "(warm-up) " : "",
                    calls * 1e9 / (System.nanoTime() - before),
                    (system.getProcessCpuTime() - cpuBefore) / 1000.0 / calls,
                    inFlight);
        }
        stop = true;
        finished.await();
        long[] sorted = Arrays.copyOf(latencies, (int) Math.min(done.get(), latencies.length));
        Arrays.sort(sorted);
        System.out.printf(
                "p50 %d us, p99 %d us, p99.9 %d us%n",
                sorted[sorted.length / 2] / 1000,
                sorted[(int) (sorted.length * 0.99)] / 1000,
                sorted[(int) (sorted.length * 0.999)] / 1000);
    }

    /** One call after the other. */
    private final class Caller implements Runnable {
        private final Actor actor = new Actor(1, 1);
        private final Bytes payload = Bytes.wrap(new byte[PAYLOAD_BYTES]);
        private long counter;
        private long began;

        @Override
        public void run() {
            counter++;
            began = System.nanoTime();
            Dot dot = new Dot(actor, counter);
            var delta = MultiValueRegister.replaceCovered(
                    Key.of("key-" + counter % 1000),
                    dot,
                    HybridTime.ofMillis(counter),
                    payload,
                    new VersionVector(DotSet.upTo(actor, counter)));
            remote.call(new Requests.Apply(7, delta, "0123456789abcdef", began + 1_000_000_000L))
                    .whenComplete(this::ended);
        }

        private void ended(Outcome<Confirmation> outcome, Throwable failure) {
            if (!(outcome instanceof Outcome.Done)) {
                throw new IllegalStateException("" + outcome, failure);
            }
            latencies[(int) done.getAndIncrement() & (latencies.length - 1)] = System.nanoTime() - began;
            if (stop) {
                finished.countDown();
            } else {
                run();
            }
        }
    }

    private static final class InlineStorage extends ScriptedStorage {
        private final CompletionStage<Outcome<Confirmation>> answer =
                CompletableFuture.completedFuture(Outcome.done(new Confirmation(7, 3)));

        @Override
        public CompletionStage<Outcome<Confirmation>> apply(Requests.Apply request) {
            return answer;
        }
    }

    /** Answers like a shard: everything that waits, one after the other, on one thread. */
    private static final class ShardStorage extends ScriptedStorage {
        private final LinkedBlockingQueue<CompletableFuture<Outcome<Confirmation>>> queue = new LinkedBlockingQueue<>();

        ShardStorage() {
            Thread.ofPlatform().daemon().name("shard").start(this::answer);
        }

        @Override
        public CompletionStage<Outcome<Confirmation>> apply(Requests.Apply request) {
            CompletableFuture<Outcome<Confirmation>> answer = new CompletableFuture<>();
            queue.add(answer);
            return answer;
        }

        private void answer() {
            try {
                while (true) {
                    queue.take().complete(Outcome.done(new Confirmation(7, 3)));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
