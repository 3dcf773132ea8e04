package io.dotkv.engine.log;

import static io.dotkv.engine.log.LogRig.contentOf;
import static io.dotkv.engine.log.LogRig.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogDamageTest {
    private static final byte[] CART = row(1, 0);
    private static final byte[] NEWER = "the newer value".getBytes(StandardCharsets.UTF_8);

    private final LogRig rig = new LogRig(new SeededRandom(1));

    LogDamageTest() {
        rig.settings = new LogSettings(1 << 20, 512, 300, 5, 0);
    }

    private static byte[] row(int partition, int key) {
        return new byte[] {0, (byte) partition, 1, (byte) key};
    }

    /** Segment 1 has three partitions, segment 2 a newer cart and a delete, and segment 3 is open. */
    private Engine filled() {
        try (Engine engine = rig.open()) {
            write(engine, batch -> {
                for (int key = 0; key < 30; key++) {
                    batch.put(row(key % 3, key / 3), new byte[20]);
                }
                batch.put(RebuildKeys.recordOfStorage(), new byte[1]);
            });
        }
        try (Engine engine = rig.open()) {
            write(engine, batch -> {
                batch.put(CART, NEWER);
                batch.put(row(1, 1), new byte[2]);
                batch.delete(row(2, 0));
            });
        }
        return rig.open();
    }

    private void damage(byte[] value, long segment) throws IOException {
        try (DiskFile file = rig.disk.open(Segment.name(segment))) {
            byte[] bytes = new byte[(int) file.size()];
            file.read(0, MemorySegment.ofArray(bytes));
            rig.disk.flip(Segment.name(segment), Bytes.indexOf(bytes, value));
        }
    }

    private void assertLeftOut(Engine engine, int... partitions) {
        for (int partition : partitions) {
            RebuildKeys keys = new RebuildKeys(new PartitionId(partition));
            assertThat(contentOf(engine))
                    .filteredOn(entry -> entry.startsWith("000" + partition))
                    .hasSize(1);
            assertThat(engine.get(keys.catchingUp())).isEqualTo(RebuildKeys.leftOut());
        }
        assertThat(rig.copies).containsExactly(CopyReason.DAMAGED);
        assertThat(engine.isDamaged()).isFalse();
    }

    private void assertOnlyTheCartsPartitionIsLeftOut(Engine engine) {
        assertLeftOut(engine, 1);
        assertThat(contentOf(engine)).hasSize(10 + 1 + 9 + 1);
    }

    private void assertAllIsLeftOut(Engine engine) {
        assertLeftOut(engine, 0, 1, 2);
        assertThat(contentOf(engine)).hasSize(3);
    }

    @Test
    void aBadRecordConcernsItsKeyAloneAndOverwritingMendsIt() throws IOException {
        Engine engine = filled();
        damage(NEWER, 2);
        assertThat(Engine.isNotCached(engine.getCached(CART))).isTrue();
        assertThatThrownBy(() -> engine.get(CART)).isInstanceOf(DamagedDataException.class);
        assertThat(engine.get(row(1, 1))).hasSize(2);
        assertThat(engine.isDamaged()).isTrue();
        write(engine, batch -> batch.put(CART, NEWER));
        List<String> mended = contentOf(engine);
        engine.close();
        Engine again = rig.open();
        assertThat(contentOf(again)).isEqualTo(mended);
        assertThat(again.isDamaged()).isFalse();
    }

    @Test
    void theNextStartLeavesOutThePartitionOfARecordThatWasNotMendedWhereverItCrashes() throws IOException {
        Engine engine = filled();
        damage(NEWER, 2);
        assertThatThrownBy(() -> contentOf(engine)).isInstanceOf(DamagedDataException.class);
        assertOnlyTheCartsPartitionIsLeftOut(openThroughCrashes());
    }

    /** Cuts off one start after the other, each a little later. */
    private Engine openThroughCrashes() {
        for (int operations = 0; ; operations++) {
            rig.disk.powerLoss();
            rig.disk.crashAfter(operations);
            try {
                Engine engine = rig.open();
                rig.disk.crashAfter(Integer.MAX_VALUE);
                rig.copies.subList(1, rig.copies.size()).clear();
                return engine;
            } catch (RuntimeException e) {
                assertThat(rig.disk.isCrashed()).as("%s", e).isTrue();
            }
        }
    }

    @Test
    void anUnreadableRecordOfAnEngineCostsOnlyThoseOfItsPartAndTheIdOfTheStorage() throws IOException {
        Engine engine = filled();
        write(engine, batch -> {
            batch.put(RebuildKeys.recordOfEngine(1, 0), new byte[1]);
            batch.put(RebuildKeys.recordOfEngine(1, 1), NEWER);
            batch.put(RebuildKeys.recordOfEngine(2, 0), new byte[1]);
        });
        damage(NEWER, 3);
        assertThatThrownBy(() -> contentOf(engine)).isInstanceOf(DamagedDataException.class);
        engine.close();

        assertThat(contentOf(rig.open()))
                .filteredOn(entry -> entry.startsWith("ffffff"))
                .singleElement()
                .asString()
                .startsWith("ffffff0200=");
    }

    @Test
    void mergingCarriesDamageOnAndMovesWhatLiesBehindIt() throws IOException {
        Engine engine = filled();
        damage(NEWER, 2);
        for (int round = 0; round < 2; round++) {
            write(engine, batch -> batch.put(row(0, 0), new byte[1 << 20]));
            write(engine, batch -> batch.put(row(0, 0), new byte[20]));
            rig.idle();
        }
        assertThat(rig.files(Segment.name(2))).isEmpty();
        assertThat(engine.isDamaged()).isTrue();
        assertThatThrownBy(() -> engine.get(CART)).isInstanceOf(DamagedDataException.class);
        assertThat(engine.get(row(1, 1))).hasSize(2);
        engine.close();
        assertOnlyTheCartsPartitionIsLeftOut(rig.open());
    }

    @Test
    void aMissingSegmentWhoseHintsAreThereCostsThePartitionsOfItsValues() throws IOException {
        filled().close();
        rig.disk.delete(Segment.name(2));
        assertOnlyTheCartsPartitionIsLeftOut(rig.open());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aSegmentThatIsMissingWithItsHintsCostsEverything(int number) throws IOException {
        filled().close();
        rig.disk.delete(Segment.name(number));
        rig.disk.delete(Segment.hintsName(number));
        rig.disk.sync();
        assertAllIsLeftOut(openThroughCrashes());
    }

    @Test
    void aDamagedSegmentWithoutHintsCostsEverything() throws IOException {
        filled().close();
        damage(NEWER, 2);
        rig.disk.delete(Segment.hintsName(2));
        assertAllIsLeftOut(rig.open());
    }

    @Test
    void damageInWhatWasSyncedLastIsNotTakenForATornEnd() throws IOException {
        write(filled(), batch -> batch.put(row(0, 0), NEWER));
        rig.disk.restart();
        damage(NEWER, 3);
        assertAllIsLeftOut(rig.open());
    }

    @Test
    void aHintFileOrAManifestThatIsDamagedAnywhereOrMissingIsMadeAnew() throws IOException {
        Engine engine = filled();
        List<String> content = contentOf(engine);
        engine.close();
        for (String name : List.of(Segment.hintsName(2), Manifest.NAME)) {
            for (long position = 0; position < rig.disk.sizeOf(name); position += 3) {
                rig.disk.flip(name, position);
                try (Engine again = rig.open()) {
                    assertThat(contentOf(again)).isEqualTo(content);
                }
            }
            rig.disk.delete(name);
            try (Engine again = rig.open()) {
                assertThat(contentOf(again)).isEqualTo(content);
                assertThat(rig.disk.sizeOf(name)).isGreaterThan(FileHeader.BYTES);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"manifest", "000000000001.hints"})
    void aFileOfAnotherFormatIsRefused(String name) throws IOException {
        filled().close();
        ByteWriter header = new ByteWriter(FileHeader.BYTES);
        header.writeInt(2);
        header.writeLong(1);
        header.writeChecksum();
        try (DiskFile file = rig.disk.open(name)) {
            file.write(0, MemorySegment.ofArray(header.toByteArray()));
        }
        assertThatThrownBy(rig::open).hasMessageContaining("have format 2, and this version reads format 1");
    }
}
