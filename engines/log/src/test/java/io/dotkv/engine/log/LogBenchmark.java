package io.dotkv.engine.log;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.engine.memory.OffHeapMap;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.Engine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ForkJoinPool;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * What the log engine costs by itself, on real files, in CPU time of one thread that also merges. Keys have 19 bytes,
 * as that of a row whose key has 16, and values 100. Run by hand. Arguments: how often all keys are overwritten (5),
 * and the numbers of keys (1000000 10000000).
 */
final class LogBenchmark {
    private static final int KEY_BYTES = 19;
    private static final byte[] PREFIX = {0, 0, 1, 'u', 's', 'e', 'r'};
    private static final byte[] VALUE = new byte[100];
    private static final int BATCH_KEYS = 100_000;
    private static final int GETS = 1_000_000;

    private final SeededRandom random = new SeededRandom(1);
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final SystemDisk disk;
    private final int keys;

    private LogBenchmark(SystemDisk disk, int keys) {
        this.disk = disk;
        this.keys = keys;
    }

    public static void main(String[] arguments) throws IOException {
        String[] given = arguments.length > 1 ? arguments : new String[] {"5", "1000000", "10000000"};
        for (String keys : Arrays.copyOfRange(given, 1, given.length)) {
            Path folder = Files.createTempDirectory("log-benchmark");
            try (SystemDisk disk = SystemDisk.lock(folder)) {
                new LogBenchmark(disk, Integer.parseInt(keys)).run(Integer.parseInt(given[0]));
            } finally {
                MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        }
    }

    private void run(int overwrites) {
        OffHeapMap index = newIndex();
        try (Engine engine = open(index)) {
            int[] next = {0};
            put(engine, "new keys", () -> next[0]++);
            report("index when filled: %.1f bytes a key", (double) index.takenBytes() / keys);
            for (int round = 1; round <= overwrites; round++) {
                put(engine, "uniform overwrites " + round, () -> random.nextInt(keys));
            }
            report("index after that: %.1f bytes a key", (double) index.takenBytes() / keys);
        }
        OffHeapMap loaded = newIndex();
        long wall = System.nanoTime();
        try (Engine engine = open(loaded)) {
            report(
                    "start: %.2f s, %.1f bytes a key",
                    (System.nanoTime() - wall) / 1e9, (double) loaded.takenBytes() / keys);
            for (int round = 0; round < 2; round++) {
                report("uniform gets: %.2f us cached, %.2f us by get", get(engine, true), get(engine, false));
            }
        }
    }

    private static OffHeapMap newIndex() {
        return new OffHeapMap(4L << 30, 0, 1);
    }

    private Engine open(Engine index) {
        background.clear();
        return LogEngine.open(
                new LogPorts(disk, index, background::add, LogPorts.Copies.NONE, 1),
                LogSettings.of(512),
                ForkJoinPool.commonPool());
    }

    /** As many puts as there are keys, in batches as the journal makes them. */
    private void put(Engine engine, String what, IntSupplier numbers) {
        long nanos = 0;
        long puts = 0;
        long mostBytes = 0;
        for (int drawn = 0; drawn < keys; drawn += BATCH_KEYS) {
            long[] ranks = IntStream.generate(numbers)
                    .limit(Math.min(BATCH_KEYS, keys - drawn))
                    .mapToLong(LogBenchmark::rank)
                    .sorted()
                    .distinct()
                    .toArray();
            long before = cpuNanos();
            engine.write(Engine.Batch.sorted(to -> Arrays.stream(ranks).forEach(it -> to.put(key(it), VALUE))), true);
            mostBytes = Math.max(mostBytes, engine.diskBytes());
            while (!background.isEmpty()) {
                background.remove().run();
            }
            nanos += cpuNanos() - before;
            puts += ranks.length;
        }
        double live = (double) keys * (KEY_BYTES + VALUE.length);
        report(
                "%s: %.2f us a put; disk %.2f times keys and values, at most %.2f",
                what, nanos / 1e3 / puts, engine.diskBytes() / live, mostBytes / live);
    }

    private double get(Engine engine, boolean isCached) {
        long before = cpuNanos();
        for (int get = 0; get < GETS; get++) {
            byte[] key = key(rank(random.nextInt(keys)));
            byte[] value = isCached ? engine.getCached(key) : Engine.NOT_CACHED;
            if (!Arrays.equals(Engine.isNotCached(value) ? engine.get(key) : value, VALUE)) {
                throw new IllegalStateException("a value is wrong");
            }
        }
        return (cpuNanos() - before) / 1e3 / GETS;
    }

    /** One of 256 partitions, and the number. Such ranks have the order of their keys. */
    private static long rank(int number) {
        return (number * 0x9e3779b97f4a7c15L) >>> 56 << Integer.SIZE | number;
    }

    /** The partition, the kind of a row, and a key such as {@code user000000012345}. */
    private static byte[] key(long rank) {
        byte[] key = Arrays.copyOf(PREFIX, KEY_BYTES);
        key[1] = (byte) (rank >>> Integer.SIZE);
        for (int at = KEY_BYTES - 1, rest = (int) rank; at >= PREFIX.length; at--, rest /= 10) {
            key[at] = (byte) ('0' + rest % 10);
        }
        return key;
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void report(String format, Object... figures) {
        System.out.println(keys + " keys, " + format.formatted(figures));
    }
}
