package io.dotkv.engine.rocksdb;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * The CPU time of puts and gets in the engine of a node of 1 GiB: 100,000 keys of 1 KiB, of which the lower ones are
 * used more, in synced batches of 20. A put reads its row, and writes that and a log record.
 */
public final class RocksProviderBenchmark {
    private static final int KEYS = 100_000;
    private static final int OPERATIONS = 150_000;
    private static final int BATCH = 20;

    private final SplittableRandom random = new SplittableRandom(1);
    private final byte[][] rows = new byte[KEYS][];
    private final byte[][] values = new byte[1024][1066];
    private final Engine engine;
    private long counter;

    private RocksProviderBenchmark(Engine engine) {
        this.engine = engine;
        for (int key = 0; key < KEYS; key++) {
            rows[key] = keysOf(key).row(Key.of("user" + key));
            random.nextBytes(values[key % values.length]);
        }
    }

    public static void main(String[] arguments) throws IOException {
        Path folder = Files.createTempDirectory("engine");
        EngineSettings settings =
                new EngineSettings(folder.resolve("engine"), 187 << 20, 85 << 20, EngineSettings.Compression.LZ4);
        try (Engine engine = new RocksProvider().open(settings)) {
            RocksProviderBenchmark benchmark = new RocksProviderBenchmark(engine);
            for (int round = 0; round < 4; round++) {
                measure("put", benchmark::put);
                measure("get", benchmark::get);
            }
            engine.statistics().forEach(each -> System.out.println(each.name() + " " + each.values()));
        } finally {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private static EngineKeys keysOf(int key) {
        return new EngineKeys(new PartitionId(key % 256));
    }

    /** Each key once, and then by Zipf's law. */
    private int nextKey() {
        return counter < KEYS ? (int) counter : (int) Math.pow(KEYS, random.nextDouble()) - 1;
    }

    private void put() {
        for (int done = 0; done < OPERATIONS; done += BATCH) {
            Engine.Batch batch = new Engine.Batch();
            for (int put = 0; put < BATCH; put++) {
                int key = nextKey();
                read(rows[key]);
                batch.put(rows[key], values[random.nextInt(values.length)]);
                batch.put(keysOf(key).log(new Actor(1, 1), ++counter), rows[key]);
            }
            engine.write(batch, true);
        }
    }

    private void get() {
        for (int done = 0; done < OPERATIONS; done++) {
            read(rows[nextKey()]);
        }
    }

    private void read(byte[] row) {
        if (Engine.isNotCached(engine.getCached(row))) {
            var _ = engine.get(row);
        }
    }

    private static void measure(String what, Runnable work) {
        long thread = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        long process = processNanos();
        work.run();
        System.out.printf(
                Locale.ROOT,
                "%s: %.1f µs in the caller, %.1f in the process%n",
                what,
                (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - thread) / 1e3 / OPERATIONS,
                (processNanos() - process) / 1e3 / OPERATIONS);
    }

    private static long processNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }
}
