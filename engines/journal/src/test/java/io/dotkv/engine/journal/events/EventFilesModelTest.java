package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Random batches, snapshots, starts and crashes, against the engine on the heap. */
class EventFilesModelTest {
    private static final byte[] KINDS = {EventRig.ROW, EventRig.LOG, EventRig.LOG, EventRig.NAME, EventRig.NAME, 11};

    @Test
    void itHoldsWhatASortedMapHoldsAndACrashLeavesAPrefixWithAllThatWasSynced() {
        Seeds.run(12, random -> {
            Model model = new Model(random);
            for (int step = 0; step < 120; step++) {
                model.step();
            }
            model.rig.files().close();
        });
    }

    private record Held(Engine.Snapshot snapshot, Engine.Snapshot expected) {}

    private static final class Model {
        private final RandomSource random;
        private final EventRig rig;
        private final int numbers;
        private final List<Held> snapshots = new ArrayList<>();

        /** What a crash may leave, from the last synced state on. */
        private final List<Engine.Snapshot> possible = new ArrayList<>();

        private HeapEngine expected = new HeapEngine();

        Model(RandomSource random) {
            this.random = random;
            this.numbers = 4 << random.nextInt(6);
            int blockBytes = 1 << random.nextInt(9);
            int fullEntries = 8 << random.nextInt(7);
            this.rig = new EventRig(
                    random, new EventSettings(256, blockBytes, 2 + random.nextInt(3), fullEntries, random.nextInt(20)));
            possible.add(expected.snapshot());
        }

        void step() {
            switch (random.nextInt(30)) {
                case 0 -> {
                    closeSnapshots();
                    rig.open();
                }
                case 1, 2 -> crash();
                case 3, 4, 5 -> snapshots.add(new Held(rig.files().snapshot(), expected.snapshot()));
                default -> write();
            }
            compare(rig.files(), expected);
            if (!snapshots.isEmpty()) {
                Held held = snapshots.get(random.nextInt(snapshots.size()));
                compare(held.snapshot, held.expected);
            }
        }

        private void closeSnapshots() {
            snapshots.forEach(held -> held.snapshot.close());
            snapshots.clear();
        }

        private void write() {
            Engine.Batch batch = random.nextInt(2) == 0 ? sorted() : unsorted();
            boolean sync = random.nextInt(2) == 0;
            expected.write(batch, false);
            possible.add(expected.snapshot());
            rig.files().write(batch, sync);
            if (sync) {
                possible.subList(0, possible.size() - 1).clear();
            }
        }

        private void crash() {
            closeSnapshots();
            rig.files();
            rig.disk.crashAfter(random.nextInt(40));
            try {
                for (int batch = 0; batch < 3; batch++) {
                    write();
                }
            } catch (EngineException e) {
                assertThat(rig.disk.isCrashed()).isTrue();
            }
            if (random.nextInt(2) == 0) {
                restartAndCrashAgain();
            }
            rig.losePower();
            List<String> found = EventRig.entries(rig.open());
            Engine.Snapshot same = possible.stream()
                    .filter(state -> EventRig.entries(state).equals(found))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no prefix of the history: " + found));
            assertThat(rig.files().isDamaged()).isFalse();
            continueFrom(same);
        }

        private void restartAndCrashAgain() {
            rig.disk.restart();
            rig.disk.crashAfter(random.nextInt(6));
            try {
                rig.open();
            } catch (EngineException e) {
                assertThat(rig.disk.isCrashed()).isTrue();
            }
        }

        private void continueFrom(Engine.Snapshot state) {
            Engine.Batch all = new Engine.Batch();
            try (Cursor cursor = state.scan(EventRig.FIRST, EventRig.END)) {
                while (cursor.next()) {
                    all.put(cursor.key(), cursor.value());
                }
            }
            expected = new HeapEngine();
            expected.write(all, true);
            possible.clear();
            possible.add(state);
        }

        private Engine.Batch unsorted() {
            Engine.Batch batch = new Engine.Batch();
            for (int left = random.nextInt(1 << random.nextInt(7)); left >= 0; left--) {
                switch (random.nextInt(20)) {
                    case 0 -> deleteRange(batch);
                    case 1, 2, 3 -> batch.delete(key());
                    default -> batch.put(key(), value());
                }
            }
            return batch;
        }

        private Engine.Batch sorted() {
            Engine.Batch changes = new Engine.Batch();
            for (int left = random.nextInt(3); left > 0; left--) {
                deleteRange(changes);
            }
            Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
            IntStream.range(0, random.nextInt(1 << random.nextInt(8))).forEach(_ -> keys.add(key()));
            for (byte[] key : keys) {
                if (random.nextInt(8) == 0) {
                    changes.delete(key);
                } else {
                    changes.put(key, value());
                }
            }
            return Engine.Batch.sorted(changes::applyTo);
        }

        private void deleteRange(Engine.Batch batch) {
            byte[] one = key();
            byte[] other = random.nextInt(12) == 0 ? key() : near(one);
            boolean ascends = compareUnsigned(one, other) <= 0;
            batch.deleteRange(ascends ? one : other, ascends ? other : one);
        }

        private byte[] key() {
            byte kind = KINDS[random.nextInt(KINDS.length)];
            byte[] key = EventRig.key(random.nextInt(2), kind, random.nextInt(2), random.nextInt(numbers));
            return random.nextInt(12) == 0 ? Arrays.copyOf(key, 1 + random.nextInt(key.length + 1)) : key;
        }

        private byte[] near(byte[] key) {
            byte[] other = key.clone();
            other[other.length - 1] = (byte) random.nextInt(numbers + 1);
            return other;
        }

        private byte[] value() {
            byte[] value = new byte[random.nextInt(30) == 0 ? 200 : random.nextInt(4)];
            Arrays.fill(value, (byte) random.nextInt(256));
            return value;
        }

        private void compare(View view, View wanted) {
            for (int probe = 0; probe < 8; probe++) {
                byte[] key = key();
                assertThat(view.get(key)).isEqualTo(wanted.get(key));
            }
            byte[] from = random.nextInt(4) == 0 ? EventRig.FIRST : key();
            byte[] to = random.nextInt(4) == 0 ? EventRig.END : random.nextInt(2) == 0 ? key() : near(key());
            to = from.length > 0 && random.nextInt(3) == 0 ? near(from) : to;
            assertThat(EventRig.entries(view, from, to)).isEqualTo(EventRig.entries(wanted, from, to));
            try (Cursor cursor = view.scan(from, to);
                    Cursor plain = wanted.scan(from, to)) {
                compareMoves(cursor, plain, from);
            }
        }

        private void compareMoves(Cursor cursor, Cursor plain, byte[] from) {
            for (int move = 0; move < 3; move++) {
                byte[] key = key();
                byte[] target = compareUnsigned(key, from) < 0 ? from : key;
                Predicate<Cursor> jump = random.nextInt(3) == 0 ? it -> it.seekBefore(key) : it -> it.seek(target);
                assertThat(twoFrom(cursor, jump)).isEqualTo(twoFrom(plain, jump));
            }
        }

        private static String twoFrom(Cursor cursor, Predicate<Cursor> jump) {
            return !jump.test(cursor) ? "" : EventRig.entry(cursor) + (cursor.next() ? EventRig.entry(cursor) : "");
        }
    }
}
