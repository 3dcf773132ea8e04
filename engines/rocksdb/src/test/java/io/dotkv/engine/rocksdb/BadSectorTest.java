package io.dotkv.engine.rocksdb;

import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.putting;
import static io.dotkv.storage.StorageRig.reading;
import static io.dotkv.storage.StorageRig.refusal;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** A read that the system refuses is damage, like a wrong checksum. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class BadSectorTest {
    private static final List<String> KEYS = Stream.iterate(0, number -> number + 1)
            .map(number -> "key " + number)
            .filter(key -> new Partitioning(StorageRig.PARTITIONS)
                            .partitionOf(Key.of(key))
                            .number()
                    == 2)
            .limit(5)
            .sorted()
            .toList();

    /** No start reads the block of this row. */
    private static final String CART = KEYS.get(2);

    private static final List<byte[]> RECORDS = List.of(
            RebuildKeys.recordOfStorage(),
            RebuildKeys.recordOfEngine(1, 0),
            RebuildKeys.recordOfEngine(1, 1),
            RebuildKeys.recordOfEngine(2, 0));

    private final Path directory;

    @AutoClose
    private final StorageRig ann;

    BadSectorTest(@TempDir Path folder) {
        directory = folder.resolve("engine");
        ann = new StorageRig(folder, 1);
    }

    /** Returns the row that is unreadable then. */
    private Row startWithBadSectors() throws IOException {
        ann.start();
        KEYS.forEach(key -> ann.put(key, "x".repeat(10_000)));
        Row row = ann.row(CART);
        ann.close();
        // A start writes what it finds in the log to a file.
        ann.start();
        BadSectors.inOldestTable(directory);
        return row;
    }

    @Test
    void aPutOfAnUnreadableKeyIsRefusedUntilTheRowIsMendedAndTheNodeGoesOn() throws IOException {
        Row ofOthers = startWithBadSectors();

        ann.assertRefuses(putting(CART, "pears"), Refusal.Reason.DAMAGED);

        assertThat(refusal(ann.storage().call(reading(CART))).reason()).isEqualTo(Refusal.Reason.DAMAGED);
        assertThat(done(ann.storage().call(new Requests.Damaged()))).containsExactly(Key.of(CART));
        assertThat(done(ann.storage().call(new Requests.Mend(1, Key.of(CART), ofOthers, false, soon()))))
                .isEqualTo(RowRepair.REPLACED);
        ann.put(CART, "pears");
        assertThat(ann.values(CART)).containsExactly("pears");
        assertThat(ann.fatal).isEmpty();
    }

    @Test
    void aScrubFindsItAndTheNextStartIsTold() throws IOException {
        startWithBadSectors();
        Requests.Digest digest =
                new Requests.Digest(1, new PartitionId(2), DotSet.EMPTY, Bytes.EMPTY, List.of(), 1000, 0, soon());

        assertThat(refusal(ann.storage().call(digest)).reason()).isEqualTo(Refusal.Reason.DAMAGED);

        assertThat(ann.engine().isDamaged()).isTrue();
        assertThat(DamageMark.of(directory).isSet()).isTrue();
    }

    @Test
    void aRetryWhoseRecordIsUnreadableIsRefusedAndTheNodeGoesOn() throws IOException {
        startWithBadSectors();
        ann.engine().beforeRead(() -> {
            throw new DamagedDataException("a bad sector", new IOException());
        });

        ann.assertRefuses(putting(CART, "pears", Optional.empty(), "request"), Refusal.Reason.DAMAGED);

        assertThat(ann.fatal).isEmpty();
    }

    @Test
    void aRebuildLeavesOutTheUnreadablePartitionAndCopiesTheOthers() throws IOException, RocksDBException {
        EngineSettings settings = EngineSettings.in(directory);
        EngineKeys bad = new EngineKeys(new PartitionId(0));
        EngineKeys good = new EngineKeys(new PartitionId(1));
        for (EngineKeys keys : List.of(bad, good)) {
            try (Engine engine = RocksEngine.open(settings)) {
                Engine.Batch batch = new Engine.Batch();
                batch.put(keys.replica(), new byte[1]);
                batch.put(keys.row(Key.of(CART)), new byte[1]);
                engine.write(batch, true);
            }
        }

        try (RocksResources resources = RocksResources.of(settings);
                RocksDB from = RocksDB.openReadOnly(resources.options(), directory.toString())) {
            BadSectors.inOldestTable(directory);
            new RocksRebuild(resources.options(), directory).copyFrom(from);
        }

        try (Engine rebuilt = RocksEngine.open(EngineSettings.in(directory.resolveSibling("engine.rebuilt")))) {
            assertThat(rebuilt.get(bad.row(Key.of(CART)))).isNull();
            assertThat(rebuilt.get(bad.catchingUp())).isEqualTo(RebuildKeys.leftOut());
            assertThat(rebuilt.get(good.row(Key.of(CART)))).isNotNull();
        }
    }

    /** The block may have held terms or batches too, so the storage must not keep its votes. */
    @Test
    void anUnreadableBlockOfOlderRecordsCostsOnlyTheIdOfTheStorage() throws IOException, RocksDBException {
        assertThat(recordsAfterARebuild(RECORDS)).isEqualTo(RECORDS.subList(1, RECORDS.size()));
    }

    @Test
    void anUnreadableRecordCostsThoseOfItsPartAndTheIdOfTheStorage() throws IOException, RocksDBException {
        assertThat(recordsAfterARebuild(List.of(RECORDS.get(0), RECORDS.get(1), RECORDS.get(3))))
                .containsExactly(RECORDS.get(3));
    }

    /** All records are in a table file that is unreadable, and some also in a newer one. */
    private List<byte[]> recordsAfterARebuild(List<byte[]> newer) throws IOException, RocksDBException {
        EngineSettings settings = EngineSettings.in(directory);
        for (List<byte[]> keys : List.of(RECORDS, newer)) {
            try (Engine engine = RocksEngine.open(settings)) {
                Engine.Batch batch = new Engine.Batch();
                keys.forEach(key -> batch.put(key, new byte[1]));
                engine.write(batch, true);
            }
        }
        try (RocksResources resources = RocksResources.of(settings);
                RocksDB from = RocksDB.openReadOnly(resources.options(), directory.toString())) {
            BadSectors.inOldestTable(directory);
            new RocksRebuild(resources.options(), directory).copyFrom(from);
        }
        try (Engine rebuilt = RocksEngine.open(EngineSettings.in(directory.resolveSibling("engine.rebuilt")))) {
            return RECORDS.stream().filter(key -> rebuilt.get(key) != null).toList();
        }
    }

    /** RocksDB takes no write after a failed compaction, and cannot be resumed. */
    @Test
    void aCompactionThatMeetsItFirstEndsTheWritesUntilTheNextStart() throws IOException, RocksDBException {
        EngineSettings settings = EngineSettings.in(directory);
        byte[] place = new EngineKeys(new PartitionId(0)).row(Key.of(CART));
        Engine.Batch batch = new Engine.Batch();
        batch.put(place, new byte[1]);
        // Tables that do not overlap would be moved unread.
        batch.put(new EngineKeys(new PartitionId(0)).replica(), new byte[1]);
        for (int table = 0; table < 2; table++) {
            try (Engine engine = RocksEngine.open(settings)) {
                engine.write(batch, true);
            }
        }
        RocksResources resources = RocksResources.of(settings);
        RocksDB db = RocksDB.open(resources.options(), directory.toString());
        try (Engine engine = new RocksEngine(resources, db, directory)) {
            BadSectors.inOldestTable(directory);
            assertThatThrownBy(db::compactRange).isInstanceOf(RocksDBException.class);

            assertThatThrownBy(() -> engine.write(batch, true)).isInstanceOf(DamagedDataException.class);
            assertThat(DamageMark.of(directory).isSet()).isTrue();
        }

        try (Engine rebuilt = RocksEngine.open(settings)) {
            assertThat(rebuilt.isDamaged()).isFalse();
            assertThat(rebuilt.get(place)).isNotNull();
            rebuilt.write(batch, true);
        }
    }

    @Test
    void failuresOfWritesAndOfOpeningAreNoDamage() {
        assertThat(List.of(
                        "While appending to file: 000012.log: Input/output error",
                        "While fdatasync: 000012.log: Input/output error",
                        "While open a file for random read: 000009.sst: Too many open files"))
                .noneMatch(words -> RocksFailures.isDamage(
                        new RocksDBException(new Status(Status.Code.IOError, Status.SubCode.None, words))));
    }
}
