package io.dotkv.engine.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.engine.journal.events.EventSettings;
import io.dotkv.engine.journal.lane.JournalPorts;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.CrashingEngine;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Bounds what the journal and the event files add to the costs of {@code RequestCostTest}, at one node. */
class StackCostTest {
    private static final int BATCH_PUTS = 20;
    private static final int BATCHES = 1000;
    private static final int KEYS = 100;
    private static final byte[] ROW = new byte[1066];
    private static final byte[] RECORD = new byte[36];

    private final SimulatedTime time = new SimulatedTime(1);
    private final MemoryDisk disk = new MemoryDisk(new SeededRandom(1));
    private final SplittableRandom random = new SplittableRandom(1);
    private final CrashingEngine stored = new CrashingEngine();
    private long counter;
    private long readsBehind;
    private long writesBehind;

    private final Engine counting = new ForwardingEngine(stored) {
        @Override
        public byte @Nullable [] get(byte[] key) {
            readsBehind++;
            return super.get(key);
        }

        @Override
        public void write(Batch batch, boolean sync) {
            writesBehind++;
            super.write(batch, sync);
        }
    };

    @Test
    void aBatchOfPutsIsAboutTwoOperationsOfTheDiskAndReadsNothingBehind() {
        JournalPorts ports = new JournalPorts(disk, time, time, new SeededRandom(1));
        try (Engine engine = EngineStack.open(counting, ports, 1, 8 << 20, EventSettings.of(1 << 20))) {
            put(engine);
            long operations = disk.operations();
            readsBehind = 0;
            writesBehind = 0;

            put(engine);

            double perBatch = (double) (disk.operations() - operations) / BATCHES;
            System.out.println("operations of the disk for a batch: " + perBatch + ", checkpoints: " + writesBehind);
            // The frame, and its position, which stays in the cache of the system.
            assertThat(perBatch).isBetween(2.0, 2.2);
            assertThat(readsBehind).isZero();
            assertThat(writesBehind).isBetween(1L, 8L);
        }
    }

    /** A put looks for its request id, and writes a row, a log record and the id. */
    private void put(Engine engine) {
        for (int batches = 0; batches < BATCHES; batches++) {
            Engine.Batch batch = new Engine.Batch();
            for (int puts = 0; puts < BATCH_PUTS; puts++) {
                byte[] name = key(10, random.nextLong());
                assertThat(engine.get(name)).isNull();
                batch.put(key(1, random.nextInt(KEYS)), ROW);
                batch.put(key(2, ++counter), RECORD);
                batch.put(name, RECORD);
            }
            engine.write(batch, true);
            time.runFor(1);
        }
    }

    private static byte[] key(int kind, long number) {
        return ByteBuffer.allocate(19).put(2, (byte) kind).putLong(11, number).array();
    }
}
