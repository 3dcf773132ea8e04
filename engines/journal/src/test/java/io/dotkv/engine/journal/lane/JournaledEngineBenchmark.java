package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * The CPU time of the memtables for a put, which is a row of 1 KiB, a log record and a request id: to look for two of
 * them, to write them, and to hand them to an engine that drops them. There is no journal.
 */
public final class JournaledEngineBenchmark {
    private static final int PUTS = 400_000;
    private static final int BATCH = 20;

    private JournaledEngineBenchmark() {}

    public static void main(String[] arguments) {
        SimulatedTime time = new SimulatedTime(1);
        JournalPorts ports = new JournalPorts(new MemoryDisk(new SeededRandom(1)), time, time, new SeededRandom(1));
        Engine dropping = new ForwardingEngine(new HeapEngine()) {
            @Override
            public void write(Batch batch, boolean sync) {
                batch.applyTo(new Changes() {
                    @Override
                    public void put(byte[] key, byte[] value) {}

                    @Override
                    public void delete(byte[] key) {}

                    @Override
                    public void deleteRange(byte[] from, byte[] to) {}
                });
            }
        };
        try (Engine engine = JournaledEngine.open(dropping, ports, 1, 85 << 20)) {
            for (int round = 0; round < 5; round++) {
                measure(engine, time, round);
            }
        }
    }

    private static void measure(Engine engine, SimulatedTime time, int round) {
        SplittableRandom random = new SplittableRandom(round);
        byte[] row = new byte[1066];
        byte[] record = new byte[36];
        long[] nanos = new long[3];
        for (int done = 0; done < PUTS; done += 50 * BATCH) {
            byte[][] keys = new byte[3 * 50 * BATCH][];
            for (int put = 0; put < keys.length; put += 3) {
                int key = random.nextInt(100_000);
                keys[put] = key(key % 256, 1, key);
                keys[put + 1] = key(key % 256, 2, (long) round * PUTS + done + put / 3);
                keys[put + 2] = key(key % 256, 10, random.nextLong());
            }
            nanos[0] += cpuNanos(() -> {
                for (int put = 0; put < keys.length; put += 3) {
                    var _ = engine.get(keys[put]);
                    var _ = engine.get(keys[put + 2]);
                }
            });
            nanos[1] += cpuNanos(() -> {
                for (int first = 0; first < keys.length; first += 3 * BATCH) {
                    Engine.Batch batch = new Engine.Batch();
                    for (int entry = 0; entry < 3 * BATCH; entry++) {
                        batch.put(keys[first + entry], entry % 3 == 0 ? row : record);
                    }
                    engine.write(batch, true);
                }
            });
            nanos[2] += cpuNanos(() -> time.runFor(1));
        }
        System.out.printf(
                Locale.ROOT,
                "ns for a put: two gets %d, write %d, checkpoint %d%n",
                nanos[0] / PUTS,
                nanos[1] / PUTS,
                nanos[2] / PUTS);
    }

    private static byte[] key(int partition, int kind, long number) {
        return ByteBuffer.allocate(20)
                .putShort((short) partition)
                .put((byte) kind)
                .putLong(12, number)
                .array();
    }

    private static long cpuNanos(Runnable work) {
        long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        work.run();
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start;
    }
}
