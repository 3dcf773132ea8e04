package io.dotkv.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.simulated.HeapEngine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The map against the tree on the heap, with enough keys to split and merge its indexes and to compact its slabs. */
class OffHeapMapModelTest {
    private static final byte[] FIRST = {};
    private static final byte[] LAST = {-1, -1};
    private static final int KEYS = 24_000;
    private static final List<String> PREFIXES = List.of("", "a", "a\0\0\0\0\0", "a-long-prefix/", "\u00ff");

    private record Both(Engine.Snapshot actual, Engine.Snapshot expected) {}

    @Test
    void itAndItsSnapshotsHoldWhatTheTreeHolds() {
        Seeds.run(1, random -> {
            try (OffHeapMap map = new OffHeapMap(1L << 30, 0, random.nextLong())) {
                Engine tree = new HeapEngine();
                List<Both> snapshots = new ArrayList<>();
                for (int round = 0; round < 50; round++) {
                    change(map, tree, random);
                    if (random.nextInt(4) == 0) {
                        snapshots.add(new Both(map.snapshot(), tree.snapshot()));
                    }
                    compare(map, tree, random);
                    snapshots.forEach(both -> compare(both.actual, both.expected, random));
                    if (!snapshots.isEmpty() && random.nextInt(3) == 0) {
                        snapshots
                                .remove(random.nextInt(snapshots.size()))
                                .actual
                                .close();
                    }
                }
                snapshots.forEach(both -> both.actual.close());
                compareAll(map, tree);

                Engine.Batch all = new Engine.Batch();
                all.deleteRange(FIRST, LAST);
                map.write(all, false);
                assertThat(map.keyCount()).isZero();
                assertThat(map.usedBytes()).as("what has leaked").isLessThan(8 * Pages.BYTES);
            }
        });
    }

    @Test
    void keysInAscendingOrderMayBeDeletedAndPutAgainWhileMoreCome() {
        List<byte[]> keys = IntStream.range(0, KEYS)
                .mapToObj(OffHeapMapModelTest::key)
                .sorted(Arrays::compareUnsigned)
                .toList();
        Seeds.run(3, random -> {
            try (OffHeapMap map = new OffHeapMap(1L << 30, 0, random.nextLong())) {
                Engine tree = new HeapEngine();
                for (int end = 600; end < KEYS; end += random.nextInt(600)) {
                    Engine.Batch batch = new Engine.Batch();
                    byte[] value = {(byte) end};
                    keys.subList(end - random.nextInt(600), end).forEach(key -> batch.put(key, value));
                    if (random.nextInt(3) == 0) {
                        batch.deleteRange(keys.get(end - random.nextInt(600)), LAST);
                    }
                    map.write(batch, false);
                    tree.write(batch, false);
                    compare(map, tree, random);
                }
                compareAll(map, tree);
            }
        });
    }

    private static void change(Engine map, Engine tree, RandomSource random) {
        Engine.Batch batch = new Engine.Batch();
        int size = List.of(0, 9, 70, 300, 2100, 5000).get(random.nextInt(6));
        int deletesInTen = random.nextInt(4) == 0 ? 9 : 1;
        int among = random.nextInt(5) == 0 ? 50 : KEYS;
        for (int count = random.nextInt(size > 300 ? 400 : 5000); count > 0; count--) {
            byte[] key = key(random.nextInt(among));
            byte[] end = key(random.nextInt(among));
            if (random.nextInt(20_000) == 0 && Arrays.compareUnsigned(key, end) < 0) {
                batch.deleteRange(key, end);
            } else if (random.nextInt(10) < deletesInTen) {
                batch.delete(key);
            } else {
                byte[] value = new byte[size + random.nextInt(3)];
                for (int index = 0; index < value.length; index += 1 + index / 4) {
                    value[index] = (byte) random.nextInt(256);
                }
                batch.put(key, value);
            }
        }
        if (random.nextInt(5) == 0) {
            batch.put(new byte[Records.MAX_KEY_BYTES + 1], FIRST);
            assertThatThrownBy(() -> map.write(batch, false)).isInstanceOf(EngineException.class);
        } else {
            map.write(batch, false);
            tree.write(batch, false);
        }
    }

    private static void compare(View actual, View expected, RandomSource random) {
        byte[] from = key(random.nextInt(KEYS));
        byte[] to = random.nextInt(2) == 0 ? LAST : key(random.nextInt(KEYS));
        try (Cursor cursor = actual.scan(from, to);
                Cursor plain = expected.scan(from, to)) {
            boolean mayStep = true;
            for (int step = 0; step < 100; step++) {
                byte[] key = key(random.nextInt(KEYS));
                assertThat(Arrays.equals(actual.get(key), expected.get(key))).isTrue();
                int move = random.nextInt(mayStep ? 10 : 2);
                boolean isAtKey = move(plain, move, Arrays.compareUnsigned(key, from) < 0 ? from : key);
                assertThat(move(cursor, move, key)).isEqualTo(isAtKey);
                assertThat(!isAtKey || isSame(cursor, plain)).isTrue();
                mayStep = isAtKey || move != 0;
            }
        }
    }

    private static boolean move(Cursor cursor, int move, byte[] key) {
        return move == 0 ? cursor.seekBefore(key) : move == 1 ? cursor.seek(key) : cursor.next();
    }

    private static void compareAll(View actual, View expected) {
        try (Cursor cursor = actual.scan(FIRST, LAST);
                Cursor plain = expected.scan(FIRST, LAST)) {
            while (plain.next()) {
                assertThat(cursor.next() && isSame(cursor, plain)).isTrue();
            }
            assertThat(cursor.next()).isFalse();
        }
    }

    private static boolean isSame(Cursor cursor, Cursor plain) {
        return Arrays.equals(cursor.key(), plain.key()) && Arrays.equals(cursor.value(), plain.value());
    }

    private static byte[] key(int number) {
        String text = number == 0 ? "" : PREFIXES.get(number % PREFIXES.size()) + number / PREFIXES.size();
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Each round replaces all keys by others, with values of another size. Key 0 says which round it is. */
    @Test
    void readersSeeWholeRoundsWhileTheIndexesAndSlabsChangeUnderThem() {
        try (OffHeapMap map = new OffHeapMap(1L << 30, 0, 1)) {
            writeRound(map, 0);
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
                RandomSource random = new SeededRandom(1);
                do {
                    readRound(map, random);
                } while (!isDone.get());
            });
            try {
                for (int round = 1; round < 12 * Integer.getInteger("dotkv.seeds", 1); round++) {
                    writeRound(map, round);
                }
            } finally {
                isDone.set(true);
                reader.join();
            }
        }
    }

    private static int keysOf(int round) {
        return round % 3 == 1 ? 8000 : 300;
    }

    private static byte[] keyOf(int round, int index) {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(index * (1 + round % 2))
                .array();
    }

    private static byte[] valueOf(int round) {
        byte[] value = new byte[round % 3 == 2 ? 3000 : 10 + round % 50];
        Arrays.fill(value, (byte) round);
        return ByteBuffer.wrap(value).putInt(round).array();
    }

    private static void writeRound(Engine map, int round) {
        Engine.Batch batch = new Engine.Batch();
        batch.deleteRange(FIRST, LAST);
        byte[] value = valueOf(round);
        for (int index = 0; index < keysOf(round); index++) {
            batch.put(keyOf(round, index), value);
        }
        map.write(batch, false);
    }

    private static void readRound(Engine map, RandomSource random) {
        byte[] newest = Objects.requireNonNull(map.get(keyOf(0, 0)));
        assertThat(Arrays.equals(newest, valueOf(ByteBuffer.wrap(newest).getInt())))
                .isTrue();
        try (Engine.Snapshot snapshot = map.snapshot();
                Cursor cursor = snapshot.scan(FIRST, LAST)) {
            int round = ByteBuffer.wrap(snapshot.get(keyOf(0, 0))).getInt();
            byte[] value = valueOf(round);
            int start = random.nextInt(keysOf(round) - 299);
            boolean isWhole = cursor.seek(keyOf(round, start));
            for (int index = start + 1; index < start + 300; index++) {
                isWhole &= cursor.next()
                        && Arrays.equals(cursor.key(), keyOf(round, index))
                        && Arrays.equals(cursor.value(), value)
                        && Arrays.equals(snapshot.get(cursor.key()), value);
            }
            assertThat(isWhole).as("round %d", round).isTrue();
        }
    }
}
