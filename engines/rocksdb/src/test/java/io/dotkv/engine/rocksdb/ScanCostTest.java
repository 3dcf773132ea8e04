package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.EngineStack;
import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.engine.journal.events.EventSettings;
import io.dotkv.engine.journal.lane.JournalPorts;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowTally;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfContext;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Counts the work of RocksDB for scans of 256 partitions, and what deletes leave. The storage runs on the thread of the
 * test.
 */
@Tag("integration")
class ScanCostTest {
    private static final boolean IS_FULL = "full".equals(System.getProperty("dotkv.figures"));
    private static final int PARTITIONS = 256;
    private static final long MILLI = 1_000_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedTime time = new SimulatedTime(1);
    private final RocksDB db;
    private final PerfContext work;
    private final LocalStorage storage;
    private int scans;

    private final RocksEngine rocks;

    @AutoClose
    private final Engine engine;

    ScanCostTest(@TempDir Path folder) throws RocksDBException {
        RocksLibrary.load(folder.resolve("native"));
        EngineSettings settings = IS_FULL
                ? EngineSettings.in(folder.resolve("engine"))
                : new EngineSettings(folder.resolve("engine"), 1 << 20, 4 << 20, EngineSettings.Compression.LZ4);
        RocksResources resources = RocksResources.of(settings);
        db = RocksDB.open(resources.options(), settings.directory().toString());
        rocks = new RocksEngine(resources, db, settings.directory());
        JournalPorts ports = new JournalPorts(new MemoryDisk(new SeededRandom(1)), time, time, new SeededRandom(1));
        engine = EngineStack.open(rocks, ports, 2, settings.memtableBytes(), EventSettings.of(1 << 20));
        work = db.getPerfContext();
        storage = new LocalStorage(
                engine,
                new MemoryIdentityStore(),
                StorageRig.settings(StorageSettings.Durability.PERIODIC),
                new StoragePorts(
                        time,
                        new SeededRandom(1),
                        "boot",
                        new ScheduledWorkers(time.process(), ScheduledWorkers.Pace.of(MILLI, MILLI)),
                        failure -> {}));
        done(storage.call(new Requests.Assume(new Assignment(
                "c".repeat(32),
                new NodeId("n1"),
                1,
                1,
                0,
                1,
                PARTITIONS,
                StorageRig.held(PARTITIONS, 1, List.of()),
                List.of(),
                Retirements.NONE))));
    }

    private <T> T done(CompletionStage<Outcome<T>> answer) {
        time.runFor(10 * MILLI);
        return StorageRig.done(answer);
    }

    /** Writes rows through the engine into RocksDB; with a length of 0, deletes them. */
    private void write(String prefix, int keys, int valueBytes) {
        for (int number = 0; number < keys; number++) {
            Key key = Key.of(prefix + number);
            byte[] place = new EngineKeys(new Partitioning(PARTITIONS).partitionOf(key)).row(key);
            byte[] value = new byte[valueBytes];
            random.nextBytes(value);
            Leaf leaf = new Leaf(new Dot(new Actor(2, 1), 1), Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.wrap(value));
            Engine.Batch batch = new Engine.Batch();
            if (valueBytes == 0) {
                batch.delete(place);
            } else {
                batch.put(place, Encoding.encodeRow(new Row(List.of(leaf), DotSet.EMPTY)));
            }
            engine.write(batch, false);
        }
        // The deletion of a range of several partitions follows a checkpoint.
        Engine.Batch ofAll = new Engine.Batch();
        ofAll.deleteRange(new byte[] {100}, new byte[] {101});
        engine.write(ofAll, false);
    }

    /**
     * Returns the number of rows. Each scan has another end behind all keys, so it finds no bookmark of an earlier one.
     */
    private int scan(String prefix, int limit, boolean isReverse) {
        ScanRange range = new ScanRange(Bytes.EMPTY, Bytes.utf8("~" + scans++), isReverse);
        Bytes after = Bytes.EMPTY;
        for (int rows = 0; ; ) {
            RowPage page = done(storage.call(
                    new Requests.Scan(0, after, Bytes.utf8(prefix), limit, Set.of(), deadlineNanos(), range)));
            rows += page.rows().size();
            if (page.last()) {
                return rows;
            }
            after = page.rows().getLast().key().bytes();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScanSkipsNoDeletedKeysOfOtherPrefixes(boolean isReverse) {
        int deleted = IS_FULL ? 150_000 : 5_000;
        write("m/", 1, 10);
        for (String prefix : List.of("a/", "z/")) {
            write(prefix, deleted / 2, 10);
            write(prefix, deleted / 2, 0);
        }
        work.reset();

        assertThat(scan("m/", 100, isReverse)).isOne();

        long skipped = work.getInternalDeleteSkippedCount();
        System.out.printf(Locale.ROOT, "%,d deletes: a scan of another prefix skips %,d%n", deleted, skipped);
        assertThat(skipped).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScanOfAllKeysSkipsNoRowsOfADeletedCollection(boolean isReverse) {
        Key owner = Key.of("set");
        ElementRows set = new ElementRows(owner, Kind.SET);
        EngineKeys keys = new EngineKeys(new Partitioning(PARTITIONS).partitionOf(owner));
        Engine.Batch sweep = new Engine.Batch();
        IntStream.range(0, 1_000).forEach(member -> sweep.delete(keys.row(set.element(Bytes.utf8("m" + member)))));
        engine.write(sweep, false);
        write("m/", 1, 10);
        work.reset();

        RowPage page = done(storage.call(new Requests.Scan(
                0,
                Bytes.EMPTY,
                Bytes.EMPTY,
                100,
                Set.of(),
                deadlineNanos(),
                new ScanRange(Bytes.EMPTY, Bytes.EMPTY, isReverse))));

        assertThat(page.rows()).hasSize(1);
        assertThat(done(storage.call(new Requests.Describe())).keysEstimate()).isOne();
        assertThat(work.getInternalDeleteSkippedCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScanOfLargeValuesReadsEachAFewTimes(boolean isReverse) throws RocksDBException {
        int valueBytes = IS_FULL ? 1 << 20 : 32 << 10;
        write("large/", 600, valueBytes);
        if (!IS_FULL) {
            db.compactRange();
        }
        work.reset();

        assertThat(scan("", 2, isReverse)).isEqualTo(600);

        double reads = (work.getBlockReadByte() + work.getBlobReadByte()) / 600.0 / valueBytes;
        System.out.printf(Locale.ROOT, "values of %,d bytes: a scan reads each %.1f times%n", valueBytes, reads);
        assertThat(reads).isLessThan(6);
    }

    private long seeksOfFirstPage(String prefix, int limit) {
        work.reset();
        done(storage.call(new Requests.Scan(
                0, Bytes.EMPTY, Bytes.utf8(prefix), limit, Set.of(), deadlineNanos(), ScanRange.ALL)));
        return work.getSeekOnMemtableCount();
    }

    /** Any partition can have the first key, so only an earlier scan can tell where there is none. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5_000})
    void aSmallScanSeeksInEachPartitionUnlessItIsRepeated(int keys) {
        write("queue/", keys, 10);

        long first = seeksOfFirstPage("queue/", 10);
        long repeated = seeksOfFirstPage("queue/", 10);

        System.out.printf(Locale.ROOT, "10 of %,d keys: %d seeks, and %d when repeated%n", keys, first, repeated);
        assertThat(first).isLessThanOrEqualTo(PARTITIONS + 10);
        assertThat(repeated).isBetween(1L, 20L);
    }

    @Test
    void aPageFromOnePartitionNeedsFewSeeksThere() {
        Leaf leaf = new Leaf(new Dot(new Actor(2, 1), 1), Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.utf8("v"));
        Engine.Batch batch = new Engine.Batch();
        IntStream.range(0, 300)
                .forEach(number -> batch.put(rowAt(number), Encoding.encodeRow(new Row(List.of(leaf), DotSet.EMPTY))));
        engine.write(batch, false);
        checkpoint();

        assertThat(seeksOfFirstPage("0", 200)).isLessThanOrEqualTo(PARTITIONS + 10);
        assertThat(scan("0", 200, true)).isEqualTo(300);
    }

    private RowPage walk(ScanMode mode, String prefix, int limit) {
        work.reset();
        return done(storage.call(new Requests.Scan(
                0, Bytes.EMPTY, Bytes.utf8(prefix), limit, Set.of(), deadlineNanos(), ScanRange.ALL, false, mode)));
    }

    @Test
    void aWalkSeeksOnlyWhereItsRowsAreAndGivesNoValues() {
        write("k", 5_000, 10);

        RowPage page = walk(ScanMode.WALK, "k", 5);

        assertThat(work.getSeekOnMemtableCount()).isOne();
        assertThat(page.rows())
                .hasSize(5)
                .allMatch(row -> Leaf.sizeBytes(row.row().leaves()) == 0);
    }

    @Test
    void aRepeatedWalkSkipsEmptyPartitions() {
        write("k", 3, 10);
        walk(ScanMode.WALK, "k", 10);

        assertThat(walk(ScanMode.WALK, "k", 10).rows()).hasSize(3);
        assertThat(work.getSeekOnMemtableCount()).isBetween(1L, 3L);
    }

    @Test
    void aTallyDiffersIfARowWasWrittenByAnotherEvent() {
        List<RowTally> tallies = new ArrayList<>();
        for (int counter = 1; counter <= 2; counter++) {
            Leaf leaf = new Leaf(new Dot(new Actor(2, 1), counter), Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.EMPTY);
            Engine.Batch batch = new Engine.Batch();
            batch.put(rowAt(0), Encoding.encodeRow(new Row(List.of(leaf), DotSet.EMPTY)));
            engine.write(batch, false);
            tallies.addAll(walk(ScanMode.COUNT, "0", 10).tallies().values());
        }

        assertThat(tallies).doesNotHaveDuplicates().extracting(RowTally::keys).containsExactly(1, 1);
    }

    private long tombstonesSkippedBy(String prefix) {
        work.reset();
        assertThat(scan(prefix, 100, false)).isZero();
        return work.getInternalDeleteSkippedCount();
    }

    private static byte[] rowAt(int number) {
        return new EngineKeys(new PartitionId(0)).row(Key.of(String.format(Locale.ROOT, "%05d", number)));
    }

    private void change(int from, int to, boolean isDelete) {
        Engine.Batch batch = new Engine.Batch();
        for (int number = from; number < to; number++) {
            if (isDelete) {
                batch.delete(rowAt(number));
            } else {
                batch.put(rowAt(number), new byte[1]);
            }
        }
        engine.write(batch, false);
    }

    private void checkpoint() {
        write("", 0, 0);
    }

    /** What a cursor over all rows says at each of them, and at the end. */
    private List<Long> passedOnTheWay(boolean isReverse) {
        List<Long> passed = new ArrayList<>();
        byte[] at = rowAt(99_999);
        try (Cursor cursor = engine.scan(rowAt(0), at)) {
            for (boolean isAtKey = true; isAtKey; at = isAtKey ? cursor.key() : at) {
                isAtKey = isReverse ? cursor.seekBefore(at) : cursor.next();
                passed.add(cursor.passed());
            }
        }
        return passed;
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aCursorTellsWhereItHasPassedDeletedKeys(boolean areInFiles, boolean isReverse) {
        change(0, 1_004, false);
        checkpoint();
        change(2, 1_002, true);
        if (areInFiles) {
            checkpoint();
        }

        assertThat(passedOnTheWay(isReverse).stream().map(count -> Math.round(count / 1_000.0)))
                .containsExactly(0L, 0L, 1L, 0L, 0L);
    }

    @Test
    void deletedKeysOfFilesCountAtEachKeyOfAMemtableThatLiesAmongThem() {
        change(0, 1_002, false);
        checkpoint();
        change(0, 1_000, true);
        checkpoint();
        change(500, 502, false);

        assertThat(passedOnTheWay(false)).containsExactly(1_000L, 1_000L, 1_000L, 0L, 0L);
    }

    @Test
    void manyDeletesAreCompactedWithoutFurtherWrites() {
        write("gone/", 5_000, 200);
        write("gone/", 5_000, 0);
        assertThat(tombstonesSkippedBy("gone/")).isEqualTo(5_000);

        rocks.compactWhatIsDue();

        assertThat(tombstonesSkippedBy("gone/")).isZero();
        assertThat(bytesOfRocksDb()).isLessThan(100_000);
    }

    @Test
    void aFewDeletesAreCompactedOnceScansHaveSpentAsMuchOnThem() {
        write("kept/", 25_000, 1);
        write("queue/", 1_100, 0);
        rocks.compactWhatIsDue();
        for (int scan = 0; scan < 30; scan++) {
            assertThat(tombstonesSkippedBy("queue/")).isEqualTo(1_100);
        }

        rocks.compactWhatIsDue();

        assertThat(tombstonesSkippedBy("queue/")).isZero();
    }

    @Test
    void theSpaceOfAFewLargeValuesComesBack() {
        write("large/", 20, 256 << 10);
        for (int number = 0; number < 20; number++) {
            StorageRig.Told told = new StorageRig.Told();
            storage.mutate(
                    new Requests.Mutate(
                            1, Key.of("large/" + number), Optional.empty(), Optional.empty(), "", deadlineNanos()),
                    told);
            done(told.ended);
        }
        time.runFor(5_000 * MILLI);

        rocks.compactWhatIsDue();

        assertThat(bytesOfRocksDb()).isLessThan(100_000);
    }

    private long bytesOfRocksDb() {
        return rocks.statistics().stream()
                .filter(statistic -> List.of(
                                "dotkv.engine.memtable.size", "dotkv.engine.level.size", "dotkv.engine.blob.size")
                        .contains(statistic.name()))
                .flatMap(statistic -> statistic.values().stream())
                .mapToLong(Double::longValue)
                .sum();
    }

    private long deadlineNanos() {
        return time.monotonicNanos() + 1000 * MILLI;
    }
}
