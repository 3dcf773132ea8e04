package io.dotkv.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.EngineException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OffHeapMapTest extends EngineContract {
    private static final int MIB = 1 << 20;
    private static final byte[] FIRST = {};
    private static final byte[] LAST = {-1};

    private final List<OffHeapMap> opened = new ArrayList<>();

    @Override
    protected OffHeapMap open() {
        return open(128 * MIB, 0);
    }

    private OffHeapMap open(long limitBytes, long reserveBytes) {
        opened.add(new OffHeapMap(limitBytes, reserveBytes, 1));
        return opened.getLast();
    }

    @AfterEach
    void closeAll() {
        opened.forEach(OffHeapMap::close);
    }

    @Test
    void anEmptyMapHasTakenNoMemory() {
        OffHeapMap map = open();
        write(map, batch -> {
            batch.delete(key("a"));
            batch.deleteRange(FIRST, LAST);
        });
        assertThat(map.get(key("a"))).isNull();
        assertThat(all(map)).isEmpty();
        assertThat(map.takenBytes()).isZero();
    }

    @Test
    void theLargestValueComesBackAndItsMemoryServesSmallOnes() {
        OffHeapMap map = open();
        byte[] large = new byte[20 * MIB];
        new Random(1).nextBytes(large);
        write(map, batch -> batch.put(key("a"), large));
        assertThat(ByteBuffer.wrap(map.get(key("a"))).mismatch(ByteBuffer.wrap(large)))
                .isEqualTo(-1);
        long taken = map.takenBytes();

        write(map, batch -> batch.delete(key("a")));
        put(map, 0, 18_000, 1, 1000);

        assertThat(map.takenBytes()).isEqualTo(taken).isLessThan(22 * MIB);
    }

    @Test
    void memoryBetweenSmallValuesServesLargerOnes() {
        for (int valueBytes : List.of(500, 2100)) {
            OffHeapMap map = open();
            int count = 8 * MIB / valueBytes;
            put(map, 0, count, 1, valueBytes);
            long taken = map.takenBytes();

            write(map, batch -> {
                for (int number = 0; number < count; number += 2) {
                    batch.delete(numbered(number));
                }
            });
            for (int part = 0; part < 30; part++) {
                put(map, count + 100 * part, count + 100 * part + 100, 1, 1200);
            }

            assertThat(map.takenBytes()).isLessThan(taken + taken / 16);
            for (int number = 1; number < count; number += 2) {
                assertThat(map.get(numbered(number))).startsWith(numbered(number));
            }
        }
    }

    @Test
    void aKeyTakesAtMost64BytesBeyondItsOwnAndItsValues() {
        for (int valueBytes : List.of(10, 1024)) {
            OffHeapMap map = open();
            int count = 20_000;
            for (int part = 0; part < 4; part++) {
                put(map, part, count, 4, valueBytes);
            }
            assertThat(map.keyCount()).isEqualTo(count);
            assertThat(map.usedBytes() / count - Long.BYTES - valueBytes).isBetween(0L, 64L);
            assertThat(map.bytesWithin(FIRST, LAST)).isEqualTo((long) count * (Long.BYTES + valueBytes));
        }
    }

    @Test
    void theIndexesShrinkWhenKeysGo() {
        OffHeapMap map = open();
        put(map, 0, 40_000, 1, Long.BYTES);
        long used = map.usedBytes();

        write(map, batch -> batch.deleteRange(numbered(1), LAST));

        assertThat(map.keyCount()).isOne();
        assertThat(map.usedBytes()).isLessThan(used / 3);
    }

    @Test
    void aFullMapTakesBatchesFromItsReserveAndHasRoomAgainWhenNoSnapshotKeepsWhatWasDeleted() {
        OffHeapMap map = open(4 * MIB, 2 * MIB);
        put(map, 0, 1000, 1, 1000);
        assertThat(map.whyFull()).isNull();
        put(map, 1000, 3000, 1, 1000);
        assertThat(map.whyFull()).contains("MiB of memory");

        try (Engine.Snapshot snapshot = map.snapshot()) {
            write(map, batch -> batch.deleteRange(numbered(1000), LAST));
            assertThat(map.whyFull()).isNotNull();
            assertThat(snapshot.get(numbered(2000))).isNotNull();
        }
        assertThat(map.whyFull()).isNull();
    }

    @Test
    void aBatchBeyondTheLimitChangesNothing() {
        OffHeapMap map = open(2 * MIB, MIB);
        put(map, 0, 100, 1, 100);
        List<String> before = all(map);

        assertThatThrownBy(() -> put(map, 0, 3000, 1, 1000))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("2 MiB");

        assertThat(all(map)).isEqualTo(before);
        assertThat(map.whyFull()).isNull();
    }

    @Test
    void readersDoNotWaitForABatchAndDoNotSeeIt() {
        Engine map = filled("a");
        map.write(
                Engine.Batch.sorted(changes -> {
                    changes.deleteRange(FIRST, LAST);
                    for (int number = 0; number < 10_000; number++) {
                        changes.put(numbered(number), FIRST);
                    }
                    assertThat(CompletableFuture.supplyAsync(() -> all(map)).join())
                            .containsExactly("a=a");
                }),
                false);
        assertThat(all(map)).hasSize(10_000);
    }

    @Test
    void whatIsClosedRefusesToBeRead() {
        Engine map = filled("a", "b");
        Engine.Snapshot closed = map.snapshot();
        Cursor outliving = closed.scan(FIRST, LAST);
        closed.close();
        closed.close();
        write(map, batch -> batch.deleteRange(FIRST, LAST));
        assertThatThrownBy(() -> closed.get(key("a"))).hasMessage("the snapshot is closed");
        assertThat(outliving.next()).isTrue();
        assertThat(outliving.value()).isEqualTo(value("a"));
        Engine.Snapshot open = map.snapshot();

        map.close();

        for (Runnable call : List.<Runnable>of(
                () -> map.get(key("a")),
                () -> open.get(key("a")),
                outliving::value,
                outliving::next,
                () -> map.write(new Engine.Batch(), false))) {
            assertThatThrownBy(call::run).isInstanceOf(EngineException.class).hasMessage("the engine is closed");
        }
    }

    private static void put(Engine map, int from, int to, int step, int valueBytes) {
        map.write(
                Engine.Batch.sorted(changes -> {
                    for (int number = from; number < to; number += step) {
                        changes.put(
                                numbered(number),
                                ByteBuffer.allocate(valueBytes).putLong(number).array());
                    }
                }),
                false);
    }

    private static byte[] numbered(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
