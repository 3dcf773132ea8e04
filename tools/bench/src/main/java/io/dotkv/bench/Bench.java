package io.dotkv.bench;

import io.dotkv.cli.api.Connection;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a load: writes the keys first where reads need them, warms up, measures, deletes the keys.
 *
 * <p>Threading: one thread runs it; any may cut it short. The keys that were put are noted inside the loop, and read
 * when nothing is in flight.
 */
final class Bench implements AutoCloseable {
    private static final Duration ALL_KEYS_AT_MOST = Duration.ofMinutes(30);

    private final BenchSettings settings;
    private final List<Endpoint> endpoints;
    private final Credentials credentials;
    private final DotKv db;
    private final List<Target> targets;
    private final BitSet written = new BitSet();
    private @Nullable DotKv single;
    private @Nullable ClosedLoop running;
    private @Nullable Bench follower;
    private boolean isCutShort;

    /** A load on these nodes, which get the operations in turn. */
    Bench(BenchSettings settings, List<Endpoint> endpoints, Credentials credentials) {
        this.settings = settings;
        this.endpoints = endpoints;
        this.credentials = credentials;
        this.db = open(settings.path());
        this.targets = targets(db);
    }

    /** The load bounds what is in flight itself. */
    private DotKv open(BenchSettings.Path path) {
        return Connection.open(Connection.to(endpoints, settings.timeout(), credentials)
                .pipelining(path == BenchSettings.Path.STREAM)
                .maxInFlight(Integer.MAX_VALUE)
                .maxPendingBytes(Long.MAX_VALUE));
    }

    /** Puts every key once; answers the reasons of what failed. */
    Map<String, Long> preload(long seed) throws InterruptedException {
        Operations operations = new Operations(settings, seed, written);
        return runAll(IntStream.range(0, settings.keyCount()).mapToObj(operations::put));
    }

    /** Deletes every key that was put; answers the reasons of what failed. */
    Map<String, Long> removeKeys() throws InterruptedException {
        Operations operations = new Operations(settings, 0, new BitSet());
        return runAll(written.stream().mapToObj(operations::delete));
    }

    /** A comparison of batches with single calls. {@link #removeKeys} also deletes its keys. */
    BatchBench batches(int size, long seed) {
        Operations operations = new Operations(settings, seed, written);
        single = open(BenchSettings.Path.UNARY);
        return new BatchBench(settings, size, targets(single), operations, this::isCutShort);
    }

    private List<Target> targets(DotKv client) {
        return endpoints.stream()
                .map(endpoint -> new Target(client.at(endpoint), settings))
                .toList();
    }

    int keysPut() {
        return written.cardinality();
    }

    private Map<String, Long> runAll(Stream<BenchOperation> operations) throws InterruptedException {
        Iterator<BenchOperation> each = operations.iterator();
        ClosedLoop loop = loop(() -> each.hasNext() ? each.next() : null);
        Meter meter = new Meter();
        loop.measure(meter, () -> {});
        loop.start();
        if (!loop.awaitEnd(ALL_KEYS_AT_MOST)) {
            loop.stop();
        }
        return meter.errors();
    }

    /**
     * Tells how it goes while it is measured.
     *
     * @param every how often
     */
    record Progress(Duration every, Consumer<String> taker) {
        static final Progress UNTOLD = new Progress(Duration.ofDays(1), line -> {});
    }

    /** Warms up and measures; the processor time is that of these processes. */
    BenchResult run(long seed, Collection<Long> nodes, Progress progress) throws InterruptedException {
        Operations operations = new Operations(settings, seed, written);
        Countdown countdown = new Countdown(operations);
        ClosedLoop loop = loop(countdown);
        loop.start();
        var _ = loop.awaitEnd(settings.warmUp());
        Meter meter = new Meter();
        List<Long> self = List.of(ProcessHandle.current().pid());
        OptionalDouble clientBefore = ProcessCpu.seconds(self);
        OptionalDouble nodesBefore = ProcessCpu.seconds(nodes);
        loop.measure(meter, () -> countdown.begin(settings.operations()));
        long start = System.nanoTime();
        awaitEnd(loop, meter, progress);
        loop.measure(null, () -> {});
        long nanos = System.nanoTime() - start;
        OptionalDouble client = minus(ProcessCpu.seconds(self), clientBefore);
        OptionalDouble nodesUsed =
                nodes.isEmpty() ? OptionalDouble.empty() : minus(ProcessCpu.seconds(nodes), nodesBefore);
        loop.stop();
        return new BenchResult(meter.reads(), meter.writes(), meter.errors(), nanos, client, nodesUsed);
    }

    private void awaitEnd(ClosedLoop loop, Meter meter, Progress progress) throws InterruptedException {
        long leftNanos = settings.duration().toNanos();
        while (leftNanos > 0) {
            long start = System.nanoTime();
            boolean isOver = loop.awaitEnd(
                    Duration.ofNanos(Math.min(leftNanos, progress.every().toNanos())));
            long nanos = System.nanoTime() - start;
            leftNanos = isOver || isCutShort() ? 0 : leftNanos - nanos;
            loop.measure(meter, () -> progress.taker().accept(meter.latest(nanos / 1e9)));
        }
    }

    /** Ends what runs, and whatever would run after it, before its time: what was measured until now is the result. */
    synchronized void cutShort() {
        isCutShort = true;
        if (running != null) {
            running.cutShort();
        }
        if (follower != null) {
            follower.cutShort();
        }
    }

    /** Another load is cut short with this one. */
    synchronized void cutShortWith(Bench other) {
        follower = other;
        if (isCutShort) {
            other.cutShort();
        }
    }

    synchronized boolean isCutShort() {
        return isCutShort;
    }

    private synchronized ClosedLoop loop(Supplier<@Nullable BenchOperation> operations) {
        ClosedLoop loop = new ClosedLoop(targets, settings.inFlight(), operations);
        running = loop;
        if (isCutShort) {
            loop.cutShort();
        }
        return loop;
    }

    private static OptionalDouble minus(OptionalDouble after, OptionalDouble before) {
        return after.isPresent() && before.isPresent()
                ? OptionalDouble.of(after.getAsDouble() - before.getAsDouble())
                : OptionalDouble.empty();
    }

    @Override
    public void close() {
        db.close();
        if (single != null) {
            single.close();
        }
    }

    /** Operations without end until the measurement begins, and so many from then on. */
    private static final class Countdown implements Supplier<@Nullable BenchOperation> {
        private final Operations operations;
        private final AtomicLong left = new AtomicLong(Long.MAX_VALUE);

        Countdown(Operations operations) {
            this.operations = operations;
        }

        void begin(long count) {
            left.set(count);
        }

        @Override
        public @Nullable BenchOperation get() {
            return left.getAndDecrement() > 0 ? operations.next() : null;
        }
    }
}
