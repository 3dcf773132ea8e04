package io.dotkv.engine.journal.wal;

import static io.dotkv.engine.journal.wal.FileJournalTest.bytes;
import static io.dotkv.engine.journal.wal.FileJournalTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whichever operation of the disk fails, a prefix stays that has all that was synced, and no damage is reported. */
class JournalCrashTest {
    private static final int STEPS = 30;

    static LongStream seeds() {
        return LongStream.range(0, "full".equals(System.getProperty("dotkv.figures")) ? 100 : 5);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aCrashAtEachOperationLeavesAPrefixWithAllThatWasSynced(long seed) {
        Run whole = new Run(seed, 0);
        whole.live(STEPS);
        for (long operation = 0; operation <= whole.disk.operations(); operation++) {
            Run run = new Run(seed, operation);
            run.crashAfter(operation, STEPS);
            // The next lives are short, so that many end during the recovery.
            for (int life = 0; life < 3; life++) {
                run.crashAfter(run.faults.nextInt(25), 8);
            }
            run.live(0);
        }
    }

    private static final class Run {
        private final RandomSource steps;
        private final RandomSource faults;
        private final MemoryDisk disk;
        private final int syncedOfEight;

        /** What was appended behind the checkpoint, and how many of these must stay. */
        private List<String> appended = new ArrayList<>();

        private final List<Long> positions = new ArrayList<>();
        private int synced;
        private long checkpoint;

        Run(long seed, long variant) {
            steps = new SeededRandom(seed);
            faults = new SeededRandom(seed << 20 | variant);
            disk = new MemoryDisk(faults.fork());
            syncedOfEight = (int) (seed % 5) * 2;
        }

        void crashAfter(long operations, int count) {
            if (faults.nextInt(4) == 0) {
                disk.failAfter(operations);
            } else {
                disk.crashAfter(operations);
            }
            try {
                live(count);
            } catch (EngineException e) {
                assertThat(e).hasMessageContaining("Input/output error");
            }
            if (faults.nextInt(3) == 0) {
                disk.restart();
            } else {
                disk.powerLoss();
            }
        }

        void live(int count) {
            Journal journal = recover();
            for (int step = 0; step < count; step++) {
                switch (steps.nextInt(12)) {
                    case 0 -> sync(journal);
                    case 1, 2 -> checkpoint(journal);
                    default -> append(journal);
                }
            }
        }

        private Journal recover() {
            List<String> replayed = new ArrayList<>();
            positions.clear();
            long segmentBytes = (1L + steps.nextInt(4)) * Disk.BLOCK_BYTES;
            FileJournal journal = FileJournal.open(disk, segmentBytes, faults, checkpoint, (payload, position) -> {
                replayed.add(text(payload));
                positions.add(position);
                synced = Math.max(synced, replayed.size());
            });
            assertThat(journal.damage()).isEmpty();
            assertThat(replayed.size()).isBetween(synced, appended.size());
            assertThat(replayed).isEqualTo(appended.subList(0, replayed.size()));
            appended = replayed;
            return journal;
        }

        /** Few sizes, so that new frames begin where old ones did. */
        private void append(Journal journal) {
            int size = List.of(0, 480, 480, 992, 992, 2016, 4064, 17_001).get(steps.nextInt(8));
            boolean sync = steps.nextInt(8) < syncedOfEight;
            appended.add(Character.toString(1 + faults.nextInt(255)).repeat(size));
            positions.add(journal.append(bytes(appended.getLast()), sync));
            synced = sync ? appended.size() : synced;
        }

        private void sync(Journal journal) {
            journal.sync();
            synced = appended.size();
        }

        private void checkpoint(Journal journal) {
            if (synced > 0) {
                int count = 1 + steps.nextInt(synced);
                checkpoint = positions.get(count - 1);
                positions.subList(0, count).clear();
                appended.subList(0, count).clear();
                synced -= count;
            }
            journal.release(checkpoint);
        }
    }
}
