package io.dotkv.engine.memory;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.Arrays;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Reads beside a writer are linearizable, with the tree on the heap as the specification.
 *
 * <p>The model checker does not see accesses off the heap. It switches threads at the volatile read by which nearly
 * each of them finds its page.
 */
class OffHeapMapLincheckTest {
    private static final boolean IS_FULL = "full".equals(System.getProperty("dotkv.figures"));

    /** In this mode Lincheck first instruments every class that is loaded, which takes long. */
    @Test
    @Tag("soak")
    void underStress() {
        new StressOptions()
                .sequentialSpecification(OnHeap.class)
                .iterations(20)
                .invocationsPerIteration(500)
                .actorsBefore(2)
                .actorsAfter(1)
                .check(OffHeap.class);
    }

    @Test
    void inTheInterleavingsOfTheModelCheckerWhereNoReaderWaits() {
        new ModelCheckingOptions()
                .sequentialSpecification(OnHeap.class)
                .checkObstructionFreedom(true)
                .iterations(IS_FULL ? 20 : 1)
                .invocationsPerIteration(IS_FULL ? 100 : 20)
                .actorsBefore(2)
                .actorsPerThread(2)
                .actorsAfter(0)
                .check(OffHeap.class);
    }

    /** Values are of one size, so that a slot that is freed too early is soon used again. */
    @Param(name = "key", gen = IntGen.class, conf = "1:2")
    @Param(name = "value", gen = IntGen.class, conf = "1:9")
    public abstract static class Operations {
        final Engine map;

        Operations(Engine map) {
            this.map = map;
        }

        @Operation(nonParallelGroup = "writer", blocking = true)
        public void putTwo(@Param(name = "key") int key, @Param(name = "value") int value) {
            Engine.Batch batch = new Engine.Batch();
            batch.put(bytes(key), bytes(value));
            batch.put(bytes(key + 1), bytes(value));
            map.write(batch, false);
        }

        @Operation(nonParallelGroup = "writer", blocking = true)
        public void move(@Param(name = "key") int key, @Param(name = "value") int value) {
            Engine.Batch batch = new Engine.Batch();
            batch.deleteRange(bytes(key), bytes(key + 2));
            batch.put(bytes(3 - key), bytes(value));
            map.write(batch, false);
        }

        @Operation
        public String get(@Param(name = "key") int key) {
            return Arrays.toString(map.get(bytes(key)));
        }

        @Operation
        public String getTwo() {
            try (Engine.Snapshot snapshot = map.snapshot()) {
                return Arrays.toString(snapshot.get(bytes(1))) + Arrays.toString(snapshot.get(bytes(2)));
            }
        }

        @Operation
        public long scan() {
            long digits = 0;
            try (Cursor cursor = map.scan(bytes(0), bytes(9))) {
                while (cursor.next()) {
                    digits = 100 * digits + 10L * cursor.key()[0] + cursor.value()[0];
                }
            }
            return digits;
        }

        private static byte[] bytes(int number) {
            return new byte[] {(byte) number};
        }
    }

    /** What is checked. */
    public static final class OffHeap extends Operations {
        public OffHeap() {
            super(new OffHeapMap(1 << 30, 0, 1));
        }

        /** Lincheck calls it at the end of each run. */
        @Validate
        public void close() {
            map.close();
        }
    }

    /** What is expected. */
    public static final class OnHeap extends Operations {
        public OnHeap() {
            super(new HeapEngine());
        }
    }
}
