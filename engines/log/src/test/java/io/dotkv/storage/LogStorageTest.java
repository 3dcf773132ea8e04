package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.keyIn;
import static io.dotkv.storage.StorageRig.reading;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.log.LogProvider;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The storage layer on the real files of the log engine, behind its journal. */
@Tag("integration")
class LogStorageTest {
    private static final String CART = keyIn(2);
    private static final String VALUE = "apples and pears";

    private final Path place;

    @AutoClose
    private final StorageRig ann;

    @AutoClose
    private final StorageRig ben;

    @AutoClose
    private final StorageRig cyd;

    LogStorageTest(@TempDir Path folder) {
        place = folder.resolve("ann/engine");
        ann = new StorageRig(folder.resolve("ann"), 1).on("log");
        ben = new StorageRig(folder.resolve("ben"), 2).on("log");
        cyd = new StorageRig(folder.resolve("cyd"), 3).on("log");
        List.of(ann, ben, cyd).forEach(StorageRig::start);
        for (Delta delta : List.of(ann.put(CART, VALUE), ann.put(keyIn(1), "plums"))) {
            ben.apply(delta);
            cyd.apply(delta);
        }
    }

    private void startWithADamagedCart() throws IOException {
        ann.close();
        ann.flipBitIn(VALUE.getBytes(StandardCharsets.UTF_8));
        ann.start();
        assertRefused(ann.storage().call(reading(CART)), Refusal.Reason.DAMAGED);
    }

    private void assertCatchesUp() {
        ann.pull(ben);
        ann.pull(cyd);
        assertThat(ann.restart().notVoting()).isEmpty();
        assertThat(ann.values(CART)).containsExactly(VALUE);
        assertThat(ann.values(keyIn(1))).containsExactly("plums");
        assertThat(ann.fatal).isEmpty();
    }

    @Test
    void aDamagedRowThatWasMendedCostsNothingAtTheNextStart() throws IOException {
        startWithADamagedCart();
        Requests.Mend mend = new Requests.Mend(1, Key.of(CART), ben.row(CART), false, soon());
        assertThat(done(ann.storage().call(mend))).isEqualTo(RowRepair.REPLACED);
        assertThat(ann.restart().notVoting()).isEmpty();
        assertThat(ann.values(CART)).containsExactly(VALUE);
        assertThat(ann.engine().isDamaged()).isFalse();
    }

    @Test
    void thePartitionOfARowThatWasNotMendedIsFetchedFromPeersAndTheFilesAreKept() throws IOException {
        startWithADamagedCart();
        assertThat(ann.restart().notVoting()).containsExactly(new PartitionId(2));
        assertThat(place.resolveSibling("engine.damaged-1/manifest")).exists();
        assertCatchesUp();
    }

    @Test
    void afterTheLossOfASegmentAndItsHintsNoClockIsAheadOfItsRows() throws IOException {
        ann.restart();
        ben.apply(ann.put(keyIn(2) + " later", "figs"));
        ann.close();
        Files.delete(place.resolve("000000000001.segment"));
        Files.delete(place.resolve("000000000001.hints"));
        assertThat(ann.start().notVoting()).hasSize(StorageRig.PARTITIONS);
        assertThat(done(ann.storage().call(new Requests.Clocks(Set.of()))))
                .extracting(PartitionClock::clock)
                .containsOnly(DotSet.EMPTY);
        assertCatchesUp();
    }

    @Test
    void aCopyOpensAsTheDataWasAndTheFolderIsRefusedToASecondUser() {
        assertThat(ann.engine().keepCopy(CopyReason.OUTDATED)).contains("engine-of-the-past until somebody deletes it");
        ann.put(keyIn(3), "figs");
        assertThat(ann.engine().keepCopy(CopyReason.OUTDATED)).endsWith("already");
        try (Engine copy = new LogProvider()
                .openExisting(place.resolveSibling("engine-of-the-past"))
                .orElseThrow()) {
            assertThat(copy.get(new EngineKeys(new PartitionId(2)).row(Key.of(CART))))
                    .isNotNull();
            assertThat(copy.get(new EngineKeys(new PartitionId(3)).row(Key.of(keyIn(3)))))
                    .isNull();
        }
        assertThatThrownBy(() -> new LogProvider().open(EngineSettings.in(place)))
                .hasMessageContaining("another process uses it");
        assertCatchesUp();
    }
}
