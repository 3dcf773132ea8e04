package io.dotkv.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.memory.OffHeapMap;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogEngineTest extends EngineContract {
    private final LogRig rig = new LogRig(new SeededRandom(1));

    private final List<Engine> indexes = new ArrayList<>();
    private long indexBytes = 64 << 20;

    @Override
    protected Engine open() {
        rig.index = () -> {
            indexes.add(new OffHeapMap(indexBytes, indexBytes / 4, 1));
            return indexes.getLast();
        };
        return rig.open();
    }

    @AfterEach
    void freeMemory() {
        indexes.forEach(Engine::close);
    }

    @Test
    void aFullIndexIsARefusalFromWhichDeletesLeadOutAndAStartWithLessMemorySaysWhatItNeeds() {
        indexBytes = 4 << 20;
        rig.settings = LogSettings.of(512);
        Engine engine = open();
        int batches = 0;
        for (; engine.whyFull() == null; batches++) {
            String prefix = batches + " " + "k".repeat(200);
            write(engine, batch -> IntStream.range(0, 500).forEach(n -> batch.put(key(prefix + n), value("v"))));
        }
        assertThat(engine.whyFull()).contains("the index of the log engine is full", "--memory-mib");
        assertThat(engine.isDiskFull()).isFalse();
        rig.disk.limitTo(rig.disk.usedBytes() + (1 << 20));
        assertThat(engine.isDiskFull()).isTrue();
        assertThat(engine.whyFull()).contains("the disk is nearly full", "the index of the log engine is full");
        rig.disk.heal();
        engine.close();

        indexBytes = 2 << 20;
        assertThatThrownBy(this::open)
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("the index of its " + 500 * batches + " keys does not fit")
                .hasMessageContaining("It needs about 4 MiB");

        indexBytes = 4 << 20;
        Engine again = open();
        write(again, batch -> batch.deleteRange(key("1"), key("2")));
        assertThat(again.whyFull()).isNull();
    }

    @Test
    void whatTheSystemHasNotCachedIsLeftToAGet() {
        Engine engine = filled("a");
        rig.disk.setCached(false);
        assertThat(Engine.isNotCached(engine.getCached(key("a")))).isTrue();
        assertThat(engine.getCached(key("b"))).isNull();
        assertThat(engine.get(key("a"))).isEqualTo(value("a"));
    }

    @Test
    void valuesOfEverySizeOutliveARestart() {
        List<Integer> sizes = List.of(0, 1, 127, 128, 247, 248, 16_383, 16_384, 70_000, 300_000);
        try (Engine engine = open()) {
            sizes.forEach(size -> write(engine, batch -> batch.put(key("k" + size), new byte[size])));
        }
        Engine engine = open();
        sizes.forEach(size -> assertThat(engine.get(key("k" + size))).hasSize(size));
    }

    @Test
    void aValueThatIsLargerThanAnyMessageOutlivesACrash() {
        int size = 65 << 20;
        write(open(), batch -> batch.put(key("a"), new byte[size]));
        rig.disk.restart();
        assertThat(open().get(key("a"))).hasSize(size);
    }

    @Test
    void aRecordCanClaimAnyLengthThatFitsIntoAnArray() {
        byte[] gibibyte = {0, 0, 0, 0, RecordKind.PUT.code, 1, -128, -128, -128, -128, 4};
        assertThat(SegmentRecord.lengthAt(gibibyte, 0, gibibyte.length)).isEqualTo(gibibyte.length + 1 + (1 << 30));
        byte[] tooLong = {0, 0, 0, 0, RecordKind.PUT.code, 1, -1, -1, -1, -1, 7};
        assertThat(SegmentRecord.lengthAt(tooLong, 0, tooLong.length)).isZero();
    }

    @Test
    void aLocationIsFoundWhenTheNumbersOfSegmentsHaveOutgrownTwoBytes() {
        Location location = new Location(3 * 65_536 + 1, (1L << 40) - 1, SegmentRecord.MAX_BYTES);
        assertThat(Location.decode(location.encode(), 3 * 65_536 - 9)).isEqualTo(location);
    }

    @Test
    void bytesAreCountedForEachPartition() {
        Engine engine = open();
        write(engine, batch -> {
            for (int key = 0; key < 10; key++) {
                batch.put(new byte[] {0, 1, 1, (byte) key}, new byte[100]);
                batch.put(new byte[] {0, 2, 1, (byte) key}, new byte[1000]);
            }
        });
        assertThat(engine.bytesWithin(new byte[] {0, 1, 0}, new byte[] {0, 1, 9}))
                .isBetween(1000L, 1200L);
        assertThat(engine.bytesWithin(new byte[] {0, 2, 1, 5}, new byte[] {0, 3}))
                .isBetween(5000L, 5200L);
        write(engine, batch -> batch.deleteRange(new byte[] {0, 2}, new byte[] {0, 3}));
        assertThat(engine.bytesWithin(new byte[0], new byte[] {-1, -1, -1})).isBetween(1000L, 1200L);
    }

    @Test
    void afterAFailedWriteItIsReadButNotWritten() {
        Engine engine = filled("a");
        assertThat(engine.hasFailed()).isFalse();
        rig.disk.failAfter(0);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> write(engine, batch -> batch.put(key("b"), value("b"))))
                    .isInstanceOf(EngineException.class)
                    .hasMessage("cannot write in memory:: Input/output error");
        }
        assertThat(engine.hasFailed()).isTrue();
        assertThat(all(engine)).containsExactly("a=a");
    }

    @Test
    void aSortedBatchWhoseKeysDoNotAscendIsRefusedAsAWhole() {
        Engine engine = filled("a");
        Engine.Batch unsorted = Engine.Batch.sorted(to -> {
            to.put(key("c"), value("c"));
            to.put(key("b"), value("b"));
        });
        assertThatThrownBy(() -> engine.write(unsorted, true)).hasMessageContaining("do not ascend");
        engine.close();
        assertThat(all(open())).containsExactly("a=a");
    }

    @Test
    void aClosedEngineRefuses() {
        Engine engine = filled("a");
        engine.close();
        engine.close();
        assertThatThrownBy(() -> engine.get(key("a"))).hasMessageContaining("closed");
        assertThatThrownBy(engine::snapshot).hasMessageContaining("closed");
        assertThatThrownBy(engine::sync).hasMessageContaining("closed");
    }
}
