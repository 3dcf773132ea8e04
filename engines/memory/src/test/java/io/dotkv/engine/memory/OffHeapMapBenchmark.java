package io.dotkv.engine.memory;

import io.dotkv.storage.api.engine.Engine;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The bytes that a key takes, and gets beside a writer against gets alone. Run by hand. Times are CPU time of the
 * thread. With a number as its argument it loads so many million keys with values of 10 bytes, as the log engine's
 * index has.
 */
final class OffHeapMapBenchmark {
    private static final int KEY_BYTES = 19;
    private static final int PARTITIONS = 256;
    private static final int KEYS_IN_A_BATCH = 100_000;
    private static final int ROUNDS = 7;

    private OffHeapMapBenchmark() {}

    public static void main(String[] arguments) {
        if (arguments.length > 0) {
            int keys = Integer.parseInt(arguments[0]) * 1_000_000;
            load(keys, 10, 1).close();
            load(keys, 10, keys / KEYS_IN_A_BATCH).close();
            return;
        }
        load(300_000, 1024, 30).close();
        try (OffHeapMap map = load(1_000_000, 100, 100)) {
            double[] ratios = new double[ROUNDS];
            for (int round = 0; round < ROUNDS; round++) {
                double alone = getsPerSecond(map, 1_000_000);
                AtomicBoolean isDone = new AtomicBoolean();
                CompletableFuture<Double> writer = CompletableFuture.supplyAsync(() -> overwrite(map, isDone));
                double beside = getsPerSecond(map, 1_000_000);
                isDone.set(true);
                ratios[round] = beside / alone;
                System.out.printf(
                        "gets a second: %.0f alone, %.0f beside %.0f puts a second%n", alone, beside, writer.join());
            }
            Arrays.sort(ratios);
            System.out.printf(
                    "gets beside a writer against gets alone: %.2f (%.2f to %.2f)%n",
                    ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]);
        }
    }

    private static OffHeapMap load(int keys, int valueBytes, int batches) {
        OffHeapMap map = new OffHeapMap(8L << 30, 0, 1);
        double start = cpuSeconds();
        for (int batch = 0; batch < batches; batch++) {
            write(map, keys, valueBytes, batch, batches);
        }
        double bytes = (double) map.takenBytes() / keys;
        System.out.printf(
                "%d keys with values of %d bytes in %d sorted batches: %.1f s, %.1f bytes a key, %.1f beyond key and value%n",
                keys, valueBytes, batches, cpuSeconds() - start, bytes, bytes - KEY_BYTES - valueBytes);
        return map;
    }

    /** One key at a random place of each stretch, so that the batches interleave and together have every key. */
    private static void write(OffHeapMap map, int keys, int valueBytes, int batch, int batches) {
        byte[] value = new byte[valueBytes];
        map.write(
                Engine.Batch.sorted(changes -> {
                    SplittableRandom shifts = new SplittableRandom(1);
                    for (int first = 0; first < keys; first += batches) {
                        changes.put(key(first + (batch + shifts.nextInt(batches)) % batches, keys), value);
                    }
                }),
                false);
    }

    private static double overwrite(OffHeapMap map, AtomicBoolean isDone) {
        double start = cpuSeconds();
        int batches = 0;
        while (!isDone.get()) {
            write(map, 1_000_000, 100, batches++ % 100, 100);
        }
        return batches * 10_000 / (cpuSeconds() - start);
    }

    private static double getsPerSecond(OffHeapMap map, int keys) {
        SplittableRandom random = new SplittableRandom(1);
        double start = cpuSeconds();
        for (int count = 0; count < 500_000; count++) {
            if (map.get(key(random.nextInt(keys), keys)) == null) {
                throw new AssertionError("a key is missing");
            }
        }
        return 500_000 / (cpuSeconds() - start);
    }

    /** The key of a row, with twelve digits. They ascend with the number. */
    private static byte[] key(int number, int keys) {
        int perPartition = keys / PARTITIONS + 1;
        byte[] key = ByteBuffer.allocate(KEY_BYTES)
                .putShort((short) (number / perPartition))
                .put((byte) 1)
                .putInt(0x75736572)
                .array();
        long digits = (long) (number % perPartition) * PARTITIONS + number / perPartition;
        for (int index = KEY_BYTES - 1; index >= 7; index--, digits /= 10) {
            key[index] = (byte) ('0' + digits % 10);
        }
        return key;
    }

    private static double cpuSeconds() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
    }
}
