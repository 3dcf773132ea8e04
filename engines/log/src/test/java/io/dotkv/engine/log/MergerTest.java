package io.dotkv.engine.log;

import static io.dotkv.engine.log.LogRig.contentOf;
import static io.dotkv.engine.log.LogRig.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Ints;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MergerTest {
    private static final int KEYS = 1000;
    private static final int VALUE_BYTES = 500;
    private static final long LIVE_BYTES = KEYS * VALUE_BYTES;

    private final SeededRandom random = new SeededRandom(1);
    private final LogRig rig = new LogRig(random);

    MergerTest() {
        rig.settings = new LogSettings(20_000, 512, 4000, 100, 50_000);
    }

    private static byte[] key(int number) {
        return Ints.toByteArray(number);
    }

    private Engine filled() {
        Engine engine = rig.open();
        for (int first = 0; first < KEYS; first += 50) {
            put(engine, first, 50);
        }
        return engine;
    }

    private static void put(Engine engine, int first, int count) {
        write(engine, batch -> {
            for (int number = first; number < first + count; number++) {
                batch.put(key(number), new byte[VALUE_BYTES]);
            }
        });
    }

    @Test
    void writersKeepTheDiskUnderTwiceTheDataWithoutABackgroundAlsoWhenFewKeysAreWritten() {
        Engine engine = filled();
        for (int round = 0; round < 100; round++) {
            put(engine, round < 50 ? 0 : random.nextInt(KEYS - 50), 50);
            assertThat(engine.diskBytes()).isLessThan(2 * LIVE_BYTES);
        }
        assertThat(rig.disk.usedBytes()).isBetween(LIVE_BYTES, 2 * LIVE_BYTES);
    }

    @Test
    void anIdleEngineGivesBackTheSpaceOfDeletedKeys() {
        Engine engine = filled();
        write(engine, batch -> batch.deleteRange(key(10), key(KEYS)));
        rig.idle();
        assertThat(rig.disk.usedBytes()).isLessThan(LIVE_BYTES / 20);
        engine.close();
        assertThat(contentOf(rig.open())).hasSize(10);
    }

    @Test
    void aFewDeletesAreMergedOnlyWhenThatIsAskedFor() {
        Engine engine = filled();
        write(engine, batch -> batch.deleteRange(key(900), key(KEYS)));
        rig.idle();
        assertThat(rig.files(Segment.name(1))).isNotEmpty();
        long before = rig.disk.usedBytes();
        engine.reclaim(key(900), key(KEYS));
        rig.idle();
        assertThat(rig.disk.usedBytes()).isLessThan(before - 80 * VALUE_BYTES);
    }

    @Test
    void aSnapshotAndACursorReadSegmentsThatWereMergedSince() {
        Engine engine = filled();
        List<String> before = contentOf(engine);
        Engine.Snapshot snapshot = engine.snapshot();
        try (Cursor cursor = snapshot.scan(key(0), key(KEYS))) {
            write(engine, batch -> batch.deleteRange(key(0), key(KEYS)));
            rig.idle();
            assertThat(rig.files(Segment.name(1))).isEmpty();
            assertThat(contentOf(snapshot)).isEqualTo(before);
            snapshot.close();
            assertThat(cursor.next()).isTrue();
            assertThat(cursor.value()).hasSize(VALUE_BYTES);
        }
    }

    @Test
    void aGetFindsItsKeyWhileSegmentsComeAndGo() {
        Engine engine = rig.open();
        put(engine, 0, 20);
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            for (int number = 0; !isDone.get(); number++) {
                assertThat(engine.get(key(number % 20))).hasSize(VALUE_BYTES);
            }
        });
        for (int round = 0; round < 200; round++) {
            put(engine, 0, 10);
        }
        isDone.set(true);
        reader.join();
        assertThat(engine.isDamaged()).isFalse();
    }

    @Test
    void aNearlyFullDiskIsARefusalFromWhichDeletesLeadOut() {
        rig.disk.limitTo(LIVE_BYTES);
        Engine engine = rig.open();
        int keys = 0;
        for (; engine.whyFull() == null; keys += 20) {
            put(engine, keys, 20);
        }
        assertThat(engine.whyFull()).contains("the disk is nearly full", "delete keys");
        int all = keys;
        write(engine, batch -> batch.deleteRange(key(all - all / 8), key(all)));
        rig.idle();
        assertThat(engine.whyFull()).isNull();
        assertThat(contentOf(engine)).hasSize(all - all / 8);
    }

    @Test
    void mergingWaitsWhileTheDiskIsFullOfSegmentsThatASnapshotKeeps() {
        Engine engine = filled();
        Engine.Snapshot snapshot = engine.snapshot();
        write(engine, batch -> batch.deleteRange(key(KEYS / 2), key(KEYS)));
        rig.disk.limitTo(rig.disk.usedBytes() + 80_000);
        rig.idle();
        assertThat(rig.files(Segment.name(1))).isEmpty();
        assertThat(rig.files(Segment.name(3))).isNotEmpty();
        snapshot.close();
        assertThat(engine.whyFull()).isNotNull();
        rig.idle();
        assertThat(engine.whyFull()).isNull();
    }

    @Test
    void aFullDiskIsMergedWithRoomForOneCopyOfTheOldestSegment() {
        Engine engine = rig.open();
        put(engine, 0, KEYS);
        write(engine, batch -> batch.deleteRange(key(KEYS - KEYS / 5), key(KEYS)));
        rig.disk.limitTo(rig.disk.usedBytes() + LIVE_BYTES);
        assertThat(engine.whyFull()).isNotNull();
        rig.idle();
        assertThat(rig.files(Segment.name(1))).isEmpty();
        assertThat(contentOf(engine)).hasSize(KEYS - KEYS / 5);
    }

    @Test
    void aFullIndexHoldsUpMergingOnlyWhenHalfOfItsReserveIsUsed() {
        AtomicLong usedBytes = new AtomicLong(1050);
        rig.index = () -> new ForwardingEngine(new HeapEngine()) {
            @Override
            public String whyFull() {
                return "full";
            }

            @Override
            public Room room() {
                return new Room(usedBytes.get(), 1000, 100);
            }
        };
        Engine engine = filled();
        put(engine, 1, KEYS - 1);
        rig.idle();
        assertThat(engine.diskBytes()).isGreaterThan(2 * LIVE_BYTES);
        usedBytes.decrementAndGet();
        for (int round = 0; round < 30; round++) {
            put(engine, 1, 50);
        }
        assertThat(engine.diskBytes()).isLessThan(2 * LIVE_BYTES);
    }

    @Test
    void segmentsStayFewHoweverTheLogGrowsAndHoweverOftenItStarts() {
        rig.settings = new LogSettings(100, 30, 4000, 100, 0);
        for (int start = 0; start < 30; start++) {
            try (Engine engine = rig.open()) {
                put(engine, 20 * start, 10);
                put(engine, 20 * start + 10, 10);
                rig.idle();
                assertThat(rig.files(Segment.SUFFIX)).hasSizeLessThanOrEqualTo(11);
            }
        }
    }
}
