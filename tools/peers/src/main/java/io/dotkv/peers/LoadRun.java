package io.dotkv.peers;

import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.HdrHistogram.Histogram;

/**
 * Runs one load as a closed loop: each slot sends its next operation when its last one has ended. A key always goes to
 * the same node. Values are slices of random bytes, so that nothing can compress them. A failed operation counts as an
 * error, and is sent again after a pause.
 *
 * <p>Threading: one thread calls {@link #run}; all state belongs to the event loop.
 */
final class LoadRun {
    private static final int POOL_BYTES = 1 << 22;
    private static final long RETRY_MILLIS = 50;
    private static final long STALL_SECONDS = 20;
    private static final byte[] POOL = new byte[POOL_BYTES];

    static {
        new SplittableRandom(1).nextBytes(POOL);
    }

    private final Load load;
    private final List<Target> nodes;
    private final EventLoop loop;
    private final SplittableRandom random = new SplittableRandom();
    private final IntSupplier keys;
    private final Histogram latencyNanos = new Histogram(TimeUnit.HOURS.toNanos(1), 3);
    private final CountDownLatch slots;
    private long startNanos;
    private long lastNanos;
    private long limitNanos;
    private long errors;
    private String firstError = "no answer";
    private long missing;

    LoadRun(Load load, List<Target> nodes, EventLoop loop) {
        this.load = load;
        this.nodes = nodes;
        this.loop = loop;
        this.keys = Keys.of(load, random);
        this.slots = new CountDownLatch(load.inFlight());
    }

    /** Returns the result as JSON. Operations that a stalled store leaves unanswered are errors. */
    String run() throws InterruptedException, ExecutionException {
        loop.execute(this::start);
        long done = 0;
        while (!slots.await(STALL_SECONDS, TimeUnit.SECONDS)) {
            long before = done;
            done = loop.submit(latencyNanos::getTotalCount).get();
            if (done == before) {
                break;
            }
        }
        return loop.submit(this::finish).get();
    }

    /** Whether the connections are fit for another load. Valid after {@link #run}. */
    boolean wasClean() {
        return errors == 0;
    }

    private void start() {
        startNanos = System.nanoTime();
        lastNanos = startNanos + 1;
        limitNanos = load.spread().equals("each") ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(load.millis());
        for (int slot = 0; slot < load.inFlight(); slot++) {
            new Slot().next(System.nanoTime());
        }
    }

    private String finish() {
        limitNanos = 0;
        errors += slots.getCount();
        return String.format(
                Locale.ROOT,
                "{\"operations\":%d,\"seconds\":%.6f,\"errors\":%d,\"first_error\":%s,\"missing\":%d,"
                        + "\"p50_us\":%.1f,\"p99_us\":%.1f,\"p999_us\":%.1f}",
                latencyNanos.getTotalCount(),
                (lastNanos - startNanos) / 1e9,
                errors,
                quote(errors == 0 ? "" : firstError),
                missing,
                latencyNanos.getValueAtPercentile(50) / 1e3,
                latencyNanos.getValueAtPercentile(99) / 1e3,
                latencyNanos.getValueAtPercentile(99.9) / 1e3);
    }

    /** The printable beginning of a text, as a string of JSON. */
    static String quote(String text) {
        return "\"%.200s\"".formatted(text.replaceAll("([^ -~]|[\"\\\\])+", " "));
    }

    private final class Slot implements Target.Operation {
        private final byte[] key = new byte[Keys.BYTES];
        private final byte[] value = new byte[load.valueBytes()];
        private int number;
        private boolean isGet;
        private long sentNanos;

        void next(long nowNanos) {
            number = keys.getAsInt();
            Keys.write(number, key);
            isGet = random.nextInt(100) < load.readPercent();
            if (!isGet) {
                System.arraycopy(POOL, random.nextInt(POOL_BYTES - value.length), value, 0, value.length);
            }
            sentNanos = nowNanos;
            send(nowNanos);
        }

        private void send(long nowNanos) {
            if (number < 0 || nowNanos - startNanos >= limitNanos) {
                slots.countDown();
            } else {
                nodes.get(number % nodes.size()).send(this);
            }
        }

        @Override
        public boolean isGet() {
            return isGet;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public void stored() {
            end();
        }

        @Override
        public void found(int valueBytes) {
            if (valueBytes != value.length) {
                missing++;
            }
            end();
        }

        private void end() {
            lastNanos = System.nanoTime();
            latencyNanos.recordValue(lastNanos - sentNanos);
            next(lastNanos);
        }

        @Override
        public void failed(String reason) {
            if (errors++ == 0) {
                firstError = reason;
            }
            loop.schedule(() -> send(System.nanoTime()), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
