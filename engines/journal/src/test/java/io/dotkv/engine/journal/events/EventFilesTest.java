package io.dotkv.engine.journal.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.simulated.HeapEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventFilesTest extends EngineContract {
    private static final byte[] VALUE = {7};

    private final EventRig rig = new EventRig(new SeededRandom(1), EventSettings.tiny());

    @Override
    protected Engine open() {
        return EventFiles.open(new HeapEngine(), rig.disk, EventSettings.tiny());
    }

    private static byte[] name(int generation, long number) {
        return EventRig.key(0, EventRig.NAME, generation, number);
    }

    private static byte[] log(int partition, long counter) {
        return EventRig.key(partition, EventRig.LOG, 1, counter);
    }

    @Test
    void mergesWaitWhileTheDiskIsNearlyFullAndWritesGoOn() {
        writeNames(0, 100, Integer.MAX_VALUE);
        int usual = rig.disk.paths().size();

        writeNames(100, 200, 600);
        int crowded = rig.disk.paths().size();
        writeNames(200, 400, Integer.MAX_VALUE);

        assertThat(crowded)
                .isGreaterThan(usual + 30)
                .isGreaterThan(rig.disk.paths().size() + 20);
        assertThat(EventRig.entries(rig.files())).hasSize(400);
    }

    private void writeNames(int from, int to, long freeBytes) {
        for (int number = from; number < to; number++) {
            byte[] name = name(1, number);
            rig.disk.limitTo(rig.disk.usedBytes() + freeBytes);
            rig.write(changes -> changes.put(name, VALUE));
        }
    }

    @Test
    void theKindsAreThoseOfTheReplica() {
        EngineKeys keys = new EngineKeys(new PartitionId(3));

        assertThat(EventKind.ofAll(keys.logsStart(), keys.logsEnd())).isEqualTo(EventKind.LOG);
        assertThat(EventKind.ofAll(keys.write(0), keys.write(9))).isEqualTo(EventKind.NAMES);
        assertThat(EventKind.NAMES.groupBytes(99)).isEqualTo(keys.write(1).length);
        assertThat(EventKind.isAnyWithin(keys.clock(), keys.generation())).isFalse();
    }

    @Test
    void theEngineBehindGetsNeitherEventsNorTheirRangesAndASortedBatchStaysSorted() {
        List<String> seen = new ArrayList<>();
        Engine behind = new ForwardingEngine(new HeapEngine()) {
            @Override
            public void write(Batch batch, boolean sync) {
                if (batch.isSorted()) {
                    batch.applyTo(recording(seen));
                }
                super.write(batch, sync);
            }
        };
        try (Engine engine = EventFiles.open(behind, rig.disk, EventSettings.tiny())) {
            Engine.Batch batch = Engine.Batch.sorted(to -> {
                to.deleteRange(log(0, 0), log(0, 5));
                to.put(new byte[] {0, 0, 1}, VALUE);
                to.put(log(0, 6), VALUE);
                to.delete(name(1, 1));
                to.put(RebuildKeys.recordOfEngine(1, 0), VALUE);
                to.put(RebuildKeys.recordOfEngine(3, 0), VALUE);
            });
            engine.write(batch, true);
        }

        assertThat(seen).containsExactly("000001", "ffffff0100", "ffffff0200", "ffffff0300");
    }

    private static Engine.Changes recording(List<String> seen) {
        return new Engine.Changes() {
            @Override
            public void put(byte[] key, byte[] value) {
                seen.add(HexFormat.of().formatHex(key));
            }

            @Override
            public void delete(byte[] key) {
                seen.add("deletion");
            }

            @Override
            public void deleteRange(byte[] from, byte[] to) {
                seen.add("range");
            }
        };
    }

    @Test
    void readersSeeEventsExactlyWhenTheEngineBehindShowsTheRowsOfTheirBatch() {
        AtomicReference<Runnable> look = new AtomicReference<>(() -> {});
        Engine behind = new ForwardingEngine(new HeapEngine()) {
            @Override
            public void write(Batch batch, boolean sync) {
                look.get().run();
                super.write(batch, sync);
                look.get().run();
            }
        };
        Engine engine = EventFiles.open(behind, rig.disk, EventSettings.tiny());
        List<String> seen = new ArrayList<>();
        look.set(() -> seen.add(all(engine).size() + " keys, "
                + EventRig.entries(engine, log(0, 0), log(0, 9)).size() + " logged, "
                + (engine.get(name(1, 1)) == null ? "unnamed" : "named")));

        write(engine, batch -> Stream.of(key("row"), log(0, 1), name(1, 1)).forEach(key -> batch.put(key, VALUE)));

        assertThat(seen).containsExactly("0 keys, 0 logged, unnamed", "3 keys, 1 logged, named");
    }

    @Test
    void anAbsentNameIsSeldomLookedForInAFile() {
        for (int batch = 0; batch < 20; batch++) {
            int first = batch * 100;
            rig.write(to -> IntStream.range(first, first + 100).forEach(each -> to.put(name(1, each), VALUE)));
        }

        assertThat(IntStream.range(2000, 4000).filter(each -> rig.files().getCached(name(1, each)) != null))
                .hasSizeLessThan(60);
    }

    @Test
    void oldLogRecordsKeepNoNamesAndFilesAndManifestStaySmall() {
        rig.write(to -> to.put(log(1, 1), VALUE));
        long mostBytes = 0;
        for (int batch = 1; batch <= 600; batch++) {
            int counter = batch;
            int generation = 1 + batch / 50;
            rig.write(to -> {
                to.deleteRange(name(0, 0), name(generation - 1, 0));
                to.deleteRange(log(0, counter - 1), log(0, counter));
                to.put(log(0, counter), VALUE);
                to.put(log(2, 2L * counter), VALUE);
                to.deleteRange(log(2, 2L * counter - 2), log(2, 2L * counter - 1));
                to.put(name(generation, counter * 7919L % 601), VALUE);
            });
            mostBytes = Math.max(mostBytes, rig.disk.usedBytes());
            assertThat(rig.disk.paths()).hasSizeLessThan(32);
            assertThat(rig.behind.get(EventManifest.key())).hasSizeLessThan(2000);
        }
        rig.write(to -> to.deleteRange(name(0, 0), name(99, 0)));

        assertThat(mostBytes).isLessThan(8000);
        assertThat(rig.disk.usedBytes()).isLessThan(1500);
        assertThat(rig.open().get(log(1, 1))).isEqualTo(VALUE);
    }

    @Test
    void aSnapshotReadsFilesThatAreDeletedAndFiltersBeyondTheShareAreMapped(@TempDir Path folder) {
        try (SystemDisk disk = SystemDisk.lock(folder);
                Engine engine = EventFiles.open(new HeapEngine(), disk, EventSettings.of(10_000))) {
            for (int generation : List.of(1, 2)) {
                write(engine, to -> IntStream.range(0, 2000).forEach(each -> to.put(name(generation, each), VALUE)));
            }
            try (Engine.Snapshot snapshot = engine.snapshot()) {
                write(engine, batch -> batch.deleteRange(name(0, 0), name(3, 0)));

                assertThat(folder).isDirectoryNotContaining("glob:**.events");
                assertThat(IntStream.range(0, 4000))
                        .allMatch(each -> snapshot.get(name(1 + each % 2, each / 2)) != null);
            }
        }
    }

    @Test
    void aReaderFindsEveryLiveNameWhileRunsAreMergedAndFiltersFreed() {
        Engine engine = EventFiles.open(new HeapEngine(), rig.disk, new EventSettings(20_000, 512, 2, 4000, 8));
        AtomicBoolean isDone = new AtomicBoolean();
        write(engine, batch -> batch.put(name(99, 0), VALUE));
        Runnable reads = () -> {
            do {
                assertThat(engine.get(name(99, 0))).isEqualTo(VALUE);
                assertThat(engine.get(name(99, -1))).isNull();
                assertThat(EventRig.entries(engine, name(99, 0), name(99, 1))).hasSize(1);
            } while (!isDone.get());
        };
        CompletableFuture<Void> reader = CompletableFuture.runAsync(reads, task -> new Thread(task).start());

        for (int round = 1; round <= 30; round++) {
            int first = round * 1200;
            write(engine, batch -> {
                batch.deleteRange(name(99, 1), name(99, Math.max(1, first - 6000)));
                IntStream.range(first, first + 1200).forEach(each -> batch.put(name(99, each), VALUE));
            });
        }
        isDone.set(true);

        reader.join();
        engine.close();
    }

    @Test
    void behindAnEngineInMemoryOnlyTheCloseSyncsAndItTellsWhenThatFails() {
        HeapEngine behind = new HeapEngine();
        try (Engine engine = EventFiles.open(behind, rig.disk, EventSettings.tiny())) {
            write(engine, true, batch -> batch.put(log(0, 1), VALUE));
        }
        rig.disk.powerLoss();
        Engine again = EventFiles.open(behind, rig.disk, EventSettings.tiny());
        assertThat(again.get(log(0, 1))).isEqualTo(VALUE);
        rig.disk.failAfter(0);

        assertThatThrownBy(again::close).isInstanceOf(EngineException.class);
    }

    @Test
    void afterAFailedWriteAndAfterTheCloseWritesAreRefused() {
        Engine engine = rig.files();
        rig.disk.limitTo(0);

        assertThatThrownBy(() -> write(engine, batch -> batch.put(log(0, 1), VALUE)))
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("No space left");
        assertThatThrownBy(() -> write(engine, batch -> batch.put(key("row"), VALUE)))
                .hasMessageContaining("an earlier write has failed");
        assertThat(all(engine)).isEmpty();
        engine.close();
        assertThatThrownBy(() -> engine.get(name(1, 1))).hasMessageContaining("closed");
    }
}
