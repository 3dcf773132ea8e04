package io.dotkv.engine.log;

import static io.dotkv.engine.log.LogRig.contentOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random batches, snapshots, merges and crashes, against the engine on the heap. */
class LogModelTest {
    @Test
    void aLossOfPowerAtAnyOperationLeavesAStateSinceTheLastSync() {
        Seeds.run(1, random -> {
            long seed = random.nextLong();
            History whole = new History(seed, 0);
            whole.run(30);
            assertThat(whole.rig.files(Segment.name(2))).as("merged").isEmpty();
            for (long operation = 0; operation < whole.rig.disk.operations(); operation++) {
                History history = new History(seed, operation);
                history.rig.disk.crashAfter(operation);
                history.run(30);
                history.rig.disk.powerLoss();
                history.run(2);
            }
        });
    }

    @Test
    void killsAndLossesOfPowerMayFollowEachOtherAlsoDuringAStart() {
        Seeds.run(12, random -> {
            History history = new History(random.nextLong(), random.nextLong());
            for (int life = 0; life < 25; life++) {
                history.rig.disk.crashAfter(random.nextInt(random.nextInt(3) == 0 ? 20 : 150));
                history.run(25);
                if (random.nextInt(3) == 0) {
                    history.rig.disk.restart();
                } else {
                    history.rig.disk.powerLoss();
                }
            }
            history.run(1);
        });
    }

    private static final class History {
        final LogRig rig;

        private final RandomSource random;

        /** What a start may find: the state at the last sync, and those after it. */
        private final List<Engine.Snapshot> possible = new ArrayList<>();

        private HeapEngine model = new HeapEngine();
        private @Nullable Held held;

        private record Held(Engine.Snapshot actual, Engine.Snapshot expected) {}

        History(long seed, long seedOfDisk) {
            random = new SeededRandom(seed);
            rig = new LogRig(new SeededRandom(seedOfDisk));
            possible.add(model.snapshot());
        }

        /** Starts the engine, and takes so many steps or ends at a crash. */
        void run(int steps) {
            try {
                Engine engine = start();
                for (int step = 0; step < steps && !rig.disk.isCrashed(); step++) {
                    engine = step(engine);
                }
                assertThat(contentOf(engine)).isEqualTo(contentOf(model));
            } catch (EngineException e) {
                if (!rig.disk.isCrashed()) {
                    throw e;
                }
            }
        }

        private Engine start() {
            held = null;
            Engine engine = rig.open();
            assertThat(rig.copies).isEmpty();
            List<String> found = contentOf(engine);
            Engine.Snapshot state = possible.stream()
                    .filter(any -> contentOf(any).equals(found))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no state since the last sync is " + found));
            model = new HeapEngine();
            LogRig.write(model, batch -> {
                try (var keys = state.scan(new byte[0], SegmentLog.END_OF_KEYS)) {
                    while (keys.next()) {
                        batch.put(keys.key(), keys.value());
                    }
                }
            });
            synced();
            return engine;
        }

        private Engine step(Engine engine) {
            switch (random.nextInt(20)) {
                case 0 -> {
                    engine.sync();
                    synced();
                }
                case 1 -> {
                    engine.close();
                    if (!rig.disk.isCrashed()) {
                        synced();
                    }
                    return start();
                }
                case 2, 3 -> swapSnapshot(engine);
                case 4 -> engine.reclaim(new byte[0], SegmentLog.END_OF_KEYS);
                case 5, 6, 7 -> rig.runBackground(random.nextInt(12));
                default -> write(engine);
            }
            byte[] probe = key();
            assertThat(Arrays.equals(engine.get(probe), model.get(probe))).isTrue();
            return engine;
        }

        private void swapSnapshot(Engine engine) {
            if (held != null) {
                assertThat(contentOf(held.actual)).isEqualTo(contentOf(held.expected));
                held.actual.close();
            }
            held = new Held(engine.snapshot(), model.snapshot());
        }

        private void write(Engine engine) {
            Engine.Batch batch = new Engine.Batch();
            for (int changes = 1 + random.nextInt(12); changes > 0; changes--) {
                byte[] key = key();
                byte[] end = key();
                int kind = random.nextInt(20);
                if (kind < 4) {
                    batch.delete(key);
                } else if (kind == 4 && Arrays.compareUnsigned(key, end) <= 0) {
                    batch.deleteRange(key, end);
                } else {
                    byte[] value = new byte[random.nextInt(random.nextInt(30) == 0 ? 7000 : 300)];
                    Arrays.fill(value, (byte) random.nextInt(256));
                    batch.put(key, value);
                }
            }
            boolean sync = random.nextInt(3) == 0;
            model.write(batch, sync);
            possible.add(model.snapshot());
            engine.write(batch, sync);
            if (sync) {
                synced();
            }
        }

        private void synced() {
            possible.clear();
            possible.add(model.snapshot());
        }

        private byte[] key() {
            byte[] key = new byte[random.nextInt(4)];
            for (int at = 0; at < key.length; at++) {
                key[at] = (byte) (random.nextInt(3) - 1);
            }
            return key;
        }
    }
}
