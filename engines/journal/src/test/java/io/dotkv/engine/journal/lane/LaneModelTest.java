package io.dotkv.engine.journal.lane;

import static io.dotkv.engine.journal.lane.LaneRig.all;
import static io.dotkv.engine.journal.lane.LaneRig.entry;
import static io.dotkv.engine.journal.lane.LaneRig.key;
import static io.dotkv.engine.journal.lane.LaneRig.walk;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Holds the engine equal to a sorted map, with checkpoints and crashes at any point. */
class LaneModelTest {
    private static final int PARTITIONS = 3;

    private record Pair(Engine.Snapshot actual, Engine.Snapshot expected) {}

    @Test
    void getsCursorsAndOldSnapshotsShowWhatASortedMapShows() {
        Seeds.run(Soak.size(12, 2_000), random -> {
            try (LaneRig rig = new LaneRig(random)) {
                Engine engine = rig.open(1 + random.nextInt(3), 8192 << random.nextInt(4));
                Engine model = new HeapEngine();
                List<Pair> snapshots = new ArrayList<>(List.of(new Pair(engine.snapshot(), model.snapshot())));
                for (int step = 0; step < 150; step++) {
                    Engine.Batch batch = draw(random, random.nextInt(PARTITIONS), random.nextInt(5) == 0);
                    engine.write(batch, false);
                    model.write(batch, false);
                    if (random.nextInt(8) == 0) {
                        rig.time.runFor(1);
                    }
                    if (random.nextInt(10) == 0) {
                        snapshots.add(new Pair(engine.snapshot(), model.snapshot()));
                    }
                    if (snapshots.size() > 3) {
                        snapshots.remove(random.nextInt(4)).actual.close();
                    }
                    Pair old = snapshots.get(random.nextInt(snapshots.size()));
                    compare(random, old.actual, old.expected);
                    compare(random, engine, model);
                }
                snapshots.forEach(pair -> pair.actual.close());
                engine.close();
                assertThat(all(rig.stored)).isEqualTo(all(model));
            }
        });
    }

    private static void compare(RandomSource random, View actual, View expected) {
        int partition = random.nextInt(PARTITIONS);
        byte[] probe = keyIn(random, partition);
        assertThat(actual.get(probe)).isEqualTo(expected.get(probe));
        byte[] from = keyIn(random, partition);
        byte[] to = keyIn(random, partition + random.nextInt(4) / 2);
        assertThat(walk(actual, from, to)).isEqualTo(walk(expected, from, to));
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return;
        }
        try (Cursor cursor = actual.scan(from, to);
                Cursor plain = expected.scan(from, to)) {
            for (int move = 0; move < 4; move++) {
                byte[] target = keyIn(random, partition);
                boolean isBack = random.nextInt(2) == 0 || Arrays.compareUnsigned(target, from) < 0;
                boolean isAtKey = isBack ? plain.seekBefore(target) : plain.seek(target);
                assertThat(isBack ? cursor.seekBefore(target) : cursor.seek(target))
                        .isEqualTo(isAtKey);
                for (int step = 0; step < 2 && isAtKey; step++) {
                    assertThat(entry(cursor)).isEqualTo(entry(plain));
                    isAtKey = plain.next();
                    assertThat(cursor.next()).isEqualTo(isAtKey);
                }
            }
        }
    }

    /** A crash may come in a start too, and each start has its own number of lanes. */
    @Test
    void aCrashLeavesAPrefixOfTheBatchesOfAllLanesWithAllUpToTheLastSyncedOne() {
        Seeds.run(Soak.size(25, 5_000), random -> {
            try (LaneRig rig = new LaneRig(random)) {
                List<Engine.Snapshot> possible = new ArrayList<>(List.of(new HeapEngine().snapshot()));
                for (int life = 0; life < 6; life++) {
                    rig.disk.crashAfter(random.nextInt(random.nextInt(2) == 0 ? 40 : 200));
                    try {
                        Engine engine = rig.open(1 + random.nextInt(5) / 2, 16 << 10);
                        checkPrefix(engine, possible);
                        writeUntilCrash(random, rig, engine, possible);
                    } catch (EngineException e) {
                        assertThat(rig.disk.isCrashed())
                                .as("crashed before %s", e)
                                .isTrue();
                    }
                    rig.kill();
                    if (random.nextInt(2) == 0) {
                        rig.disk.powerLoss();
                    }
                }
                checkPrefix(rig.open(2, 16 << 10), possible);
            }
        });
    }

    @Test
    void aBatchThatLingersIsReadAtOnceAndReachesTheJournalWithTheNextSync() {
        try (LaneRig rig = new LaneRig(new SeededRandom(1))) {
            Engine engine = rig.open(1, 1 << 20);
            for (int number = 0; number < 2; number++) {
                engine.sync();
                Engine.Batch batch = new Engine.Batch();
                batch.put(key(0, 1, number), new byte[1]);
                batch.letLinger();
                engine.write(batch, false);
            }
            List<String> written = all(engine);

            rig.disk.crashAfter(0);
            assertThatThrownBy(rig.disk::sync).isInstanceOf(IOException.class);
            rig.kill();

            assertThat(written).hasSize(2);
            assertThat(all(rig.open(1, 1 << 20))).containsExactly(written.getFirst());
        }
    }

    private static void checkPrefix(Engine engine, List<Engine.Snapshot> possible) {
        assertThat(possible.stream().map(LaneRig::all)).contains(all(engine));
    }

    /** Leaves in the list the states that a crash may leave. */
    private static void writeUntilCrash(
            RandomSource random, LaneRig rig, Engine engine, List<Engine.Snapshot> possible) {
        Engine model = new HeapEngine();
        LaneRig.write(model, false, found -> {
            try (Cursor cursor = engine.scan(key(0, 0), key(PARTITIONS, 0))) {
                while (cursor.next()) {
                    found.put(cursor.key(), cursor.value());
                }
            }
        });
        possible.clear();
        possible.add(model.snapshot());
        for (int step = 0; step < 100; step++) {
            int partition = random.nextInt(PARTITIONS);
            Engine.Batch batch = draw(random, partition, random.nextInt(5) == 0);
            batch.put(key(partition, 7 + Math.min(1, random.nextInt(30))), new byte[1]);
            model.write(batch, false);
            possible.add(model.snapshot());
            boolean sync = random.nextInt(3) == 0;
            engine.write(batch, sync);
            if (!sync && random.nextInt(20) == 0) {
                engine.sync();
                sync = true;
            }
            if (sync) {
                possible.subList(0, possible.size() - 1).clear();
            }
            rig.time.runFor(random.nextInt(4) == 0 ? 1 : 0);
        }
    }

    private static Engine.Batch draw(RandomSource random, int partition, boolean spansPartitions) {
        Engine.Batch batch = new Engine.Batch();
        if (random.nextInt(3) == 0) {
            batch.letLinger();
        }
        for (int change = random.nextInt(8); change >= 0; change--) {
            byte[] key = keyIn(random, spansPartitions ? random.nextInt(PARTITIONS) : partition);
            byte[] end = keyIn(random, spansPartitions && random.nextInt(4) == 0 ? random.nextInt(PARTITIONS) : key[1]);
            int choice = random.nextInt(12);
            if (choice < 3) {
                batch.delete(key);
            } else if (choice == 3 && Arrays.compareUnsigned(key, end) <= 0) {
                batch.deleteRange(key, end);
            } else {
                byte[] value = new byte[random.nextInt(random.nextInt(400) == 0 ? 300_000 : 100)];
                for (int index = 0; index < value.length; index += 1 + index / 4) {
                    value[index] = (byte) random.nextInt(256);
                }
                batch.put(key, value);
            }
        }
        return batch;
    }

    /** Some are longer than a word, and equal in the first. */
    private static byte[] keyIn(RandomSource random, int partition) {
        int[] rest = new int[random.nextInt(4) == 0 ? 7 : random.nextInt(3)];
        for (int index = Math.max(0, rest.length - 2); index < rest.length; index++) {
            rest[index] = random.nextInt(3) - 1;
        }
        return key(partition, 1 + random.nextInt(3), rest);
    }
}
