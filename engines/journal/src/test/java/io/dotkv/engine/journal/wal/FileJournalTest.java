package io.dotkv.engine.journal.wal;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileJournalTest {
    private static final int SEGMENT_BYTES = 3 * Disk.BLOCK_BYTES;

    private final RandomSource random = new SeededRandom(1);
    private final MemoryDisk disk = new MemoryDisk(random.fork());
    private final List<String> replayed = new ArrayList<>();

    static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(ISO_8859_1));
    }

    static String text(MemorySegment bytes) {
        return new String(bytes.toArray(JAVA_BYTE), ISO_8859_1);
    }

    private FileJournal open(Disk on, long segmentBytes, long from) {
        replayed.clear();
        return FileJournal.open(on, segmentBytes, random, from, (payload, _) -> replayed.add(text(payload)));
    }

    private FileJournal open(long from) {
        return open(disk, SEGMENT_BYTES, from);
    }

    private static long appendSynced(Journal journal, String letters) {
        letters.chars().forEach(letter -> journal.append(bytes(Character.toString(letter)), true));
        return journal.position();
    }

    private List<String> segments() {
        return disk.paths().stream().filter(name -> name.endsWith(".journal")).toList();
    }

    private long bytesOfSegments() {
        return segments().stream().mapToLong(disk::sizeOf).sum();
    }

    @Test
    void aDamagedFrameThatALaterOneVouchesForIsReportedAtEachStart() {
        appendSynced(open(0), "abc");
        disk.powerLoss();
        disk.flip(segments().getFirst(), Disk.BLOCK_BYTES + Frame.HEADER_BYTES);

        open(0).close();
        FileJournal journal = open(0);
        assertThat(replayed).containsExactly("a");
        assertThat(journal.damage()).get().asString().contains("is damaged");
        assertThatThrownBy(() -> appendSynced(journal, "x")).isInstanceOf(EngineException.class);
    }

    private void cutLastSegment(long size) throws IOException {
        try (DiskFile segment = disk.open(segments().getLast())) {
            segment.truncate(size);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aLostTailIsDamageAlsoRightAfterTheLastAppend(int keptBlocks) throws IOException {
        appendSynced(open(0), "abc");
        disk.restart();
        cutLastSegment((long) keptBlocks * Disk.BLOCK_BYTES);

        assertThat(open(0).damage()).get().asString().contains("it was synced up to");
        assertThat(replayed).hasSize(keptBlocks);
    }

    @Test
    void aDamagedPositionOfTheLastAppendSaysNothing() {
        appendSynced(open(0), "abc");
        disk.restart();
        for (int at = 0; at < disk.sizeOf("last-append"); at++) {
            disk.flip("last-append", at);
            assertThat(open(0).damage()).isEmpty();
            disk.flip("last-append", at);
        }
    }

    @Test
    void afterACloseEveryDamagedByteIsReportedOrHarmless() {
        List<String> written = List.of("a", "", "c".repeat(50), "d", "e");
        try (FileJournal journal = open(0)) {
            written.forEach(payload -> journal.append(bytes(payload), payload.length() == 1));
        }
        for (String name : segments()) {
            for (long at = 0; at < disk.sizeOf(name); at += at % Disk.BLOCK_BYTES < 160 ? 1 : 984) {
                disk.flip(name, at);
                try (FileJournal journal = open(0)) {
                    assertThat(replayed).isEqualTo(written.subList(0, replayed.size()));
                    assertThat(journal.damage().isPresent()).isEqualTo(replayed.size() < written.size());
                }
                disk.flip(name, at);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aMissingSegmentIsDamage(int number) throws IOException {
        appendSynced(open(0), "abcdefg");
        disk.restart();
        disk.delete(segments().get(number));

        assertThat(open(0).damage()).isPresent();
        assertThat(replayed).hasSize(3 * number);
    }

    @Test
    void aJournalThatEndsBeforeThePositionOrBeginsBehindItIsDamage() {
        assertThat(open(40).damage()).get().asString().contains("ends before position 40");
        FileJournal journal = open(0);
        journal.release(appendSynced(journal, "abcdefg"));
        long end = appendSynced(journal, "hij");
        disk.powerLoss();

        assertThat(open(end + 40).damage()).isPresent();
        assertThat(open(0).damage()).isPresent();
        assertThat(open(end).damage()).isEmpty();
    }

    @Test
    void releasedFilesAreUsedAgainAndWhatTheyHeldIsNotReplayed() {
        FileJournal journal = open(0);
        long released = 0;
        for (int round = 0; round < 50; round++) {
            released = appendSynced(journal, "old");
            journal.release(released);
        }
        appendSynced(journal, "n");
        disk.powerLoss();

        assertThat(bytesOfSegments()).isEqualTo(2 * SEGMENT_BYTES);
        assertThat(open(released).damage()).isEmpty();
        assertThat(replayed).containsExactly("n");
    }

    @Test
    void theFileOfALargeFrameIsNotKept() {
        FileJournal journal = open(0);
        journal.append(bytes("x".repeat(10 * SEGMENT_BYTES)), true);
        journal.release(appendSynced(journal, "a"));

        assertThat(bytesOfSegments()).isEqualTo(Disk.BLOCK_BYTES);
    }

    @Test
    void aSyncedAppendWritesItsFrameAndItsPositionAndFilesGrowWithTheirUse() {
        FileJournal journal = open(disk, 32 << 20, 0);
        assertThat(disk.operations()).isZero();
        appendSynced(journal, "a");
        long before = disk.operations();
        appendSynced(journal, "b".repeat(20));

        assertThat(disk.operations() - before).isEqualTo(2 * 20);
        assertThat(disk.usedBytes()).isBetween(22L * Disk.BLOCK_BYTES, 42L * Disk.BLOCK_BYTES);
    }

    @Test
    void unsyncedFramesShareABlockUntilItIsSynced() {
        FileJournal journal = open(0);
        journal.append(bytes("a"), false);
        assertThat(journal.append(bytes("b"), false)).isEqualTo(80);
        journal.sync();
        assertThat(journal.append(bytes("c"), false)).isEqualTo(Disk.BLOCK_BYTES + 40);
    }

    @Test
    void aFullDiskFailsAllLaterWritesAndStillOpens() {
        FileJournal journal = open(0);
        appendSynced(journal, "abc");
        disk.limitTo(disk.usedBytes());
        assertThatThrownBy(() -> appendSynced(journal, "d")).hasMessageContaining("No space left on device");
        disk.limitTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> journal.append(bytes("e"), false)).hasMessageContaining("No space left on device");
        assertThatThrownBy(journal::sync).isInstanceOf(EngineException.class);
        journal.close();
        disk.limitTo(0);

        assertThat(open(0).damage()).isEmpty();
        assertThat(replayed).containsExactly("a", "b", "c");
    }

    @Test
    void realFilesKeepAllWhileAnotherThreadSyncs(@TempDir Path folder) {
        List<String> written = new ArrayList<>();
        try (SystemDisk real = SystemDisk.lock(folder);
                FileJournal journal = open(real, 64 * 1024, 0)) {
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Void> syncs = CompletableFuture.runAsync(() -> {
                while (!isDone.get()) {
                    journal.sync();
                    LockSupport.parkNanos(100_000);
                }
            });
            try {
                for (int i = 0; i < 120; i++) {
                    written.add((i + ",").repeat(i == 60 ? 200_000 : random.nextInt(900)));
                    journal.append(bytes(written.getLast()), i % 10 > 6);
                }
            } finally {
                isDone.set(true);
            }
            syncs.join();
        }
        try (SystemDisk real = SystemDisk.lock(folder);
                FileJournal journal = open(real, SEGMENT_BYTES, 0)) {
            assertThat(journal.damage()).isEmpty();
            assertThat(replayed).isEqualTo(written);
        }
    }
}
