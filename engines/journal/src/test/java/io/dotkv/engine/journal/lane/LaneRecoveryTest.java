package io.dotkv.engine.journal.lane;

import static io.dotkv.engine.journal.lane.LaneRig.all;
import static io.dotkv.engine.journal.lane.LaneRig.key;
import static io.dotkv.engine.journal.lane.LaneRig.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** Four replicas in two lanes, with ten rows each that only the journal has, when the process is killed. */
class LaneRecoveryTest {
    private static final long MEMORY = 8 << 20;
    private static final int LOG_RECORDS = 2;

    @AutoClose
    private final LaneRig rig = killed();

    private static LaneRig killed() {
        LaneRig rig = new LaneRig(new SeededRandom(1));
        Engine engine = rig.open(2, MEMORY);
        write(
                engine,
                true,
                batch -> partitions().forEach(each -> batch.put(keys(each).replica(), new byte[1])));
        for (int number = 0; number < 40; number++) {
            byte[] row = key(number % 4, 1, number / 4);
            write(engine, true, batch -> batch.put(row, new byte[100]));
        }
        rig.kill();
        return rig;
    }

    private static IntStream partitions() {
        return IntStream.range(0, 4);
    }

    private static RebuildKeys keys(int partition) {
        return new RebuildKeys(new PartitionId(partition));
    }

    private static List<Integer> withoutVote(Engine engine) {
        return partitions()
                .filter(each -> engine.get(keys(each).catchingUp()) != null)
                .boxed()
                .toList();
    }

    private static List<Integer> rows(Engine engine) {
        return partitions()
                .mapToObj(
                        each -> LaneRig.walk(engine, key(each, 1), key(each, 2)).size())
                .toList();
    }

    /** In the 18th batch: the first block has the empty one with which a journal begins. */
    private static void damage(LaneRig rig) {
        String segment = rig.disk.paths().stream()
                .filter(path -> path.startsWith("journal/0/") && rig.disk.sizeOf(path) > 20 * Disk.BLOCK_BYTES)
                .findFirst()
                .orElseThrow();
        rig.disk.flip(segment, 18 * Disk.BLOCK_BYTES + 60);
    }

    @Test
    void theJournalIsReplayedWithAnyNumberOfLanes() {
        assertThat(rows(rig.stored)).containsOnly(0);
        for (int lanes : List.of(2, 3, 1)) {
            Engine engine = rig.open(lanes, MEMORY);
            assertThat(rows(engine)).containsOnly(10);
            assertThat(withoutVote(engine)).isEmpty();
            rig.kill();
        }
    }

    @Test
    void damageInTheJournalLeavesAPrefixAndTakesAllVotesAlsoWhenAStartIsKilled() {
        boolean isKilled = true;
        for (int operations = 0; isKilled; operations++) {
            try (LaneRig damaged = killed()) {
                damage(damaged);
                damaged.disk.crashAfter(operations);
                try {
                    damaged.open(2, MEMORY);
                    isKilled = false;
                } catch (EngineException crash) {
                    assertThat(damaged.disk.isCrashed()).isTrue();
                }
                damaged.kill();
                damaged.disk.powerLoss();

                Engine engine = damaged.open(2, MEMORY);
                assertThat(rows(engine)).containsExactly(5, 4, 4, 4);
                assertThat(withoutVote(engine)).containsExactly(0, 1, 2, 3);
            }
        }
    }

    @Test
    void aDamagedJournalIsCopiedBeforeItIsReplacedAndASoundOneIsNot() {
        damage(rig);
        List<String> segments = segments();

        rig.open(2, MEMORY);
        rig.kill();
        rig.open(1, MEMORY);

        assertThat(rig.copies).hasSize(1);
        assertThat(rig.copies.getFirst()).containsAll(segments);
    }

    @Test
    void aDiskWithoutRoomForACopyOfADamagedJournalStillOpens() {
        damage(rig);
        rig.disk.limitTo(rig.disk.usedBytes() * 3 / 2);

        Engine engine = rig.open(2, MEMORY);

        assertThat(rig.copies).isEmpty();
        assertThat(rows(engine)).containsExactly(5, 4, 4, 4);
        assertThat(withoutVote(engine)).containsExactly(0, 1, 2, 3);
    }

    private List<String> segments() {
        return rig.disk.paths().stream()
                .filter(path -> path.matches("journal/0/.*journal"))
                .toList();
    }

    @RepeatedTest(5)
    void aTailThatIsLostWithThePowerASecondLaterTakesAllVotes(RepetitionInfo repetition) throws IOException {
        Engine engine = rig.open(2, MEMORY);
        for (int number = 0; number <= repetition.getCurrentRepetition(); number++) {
            write(engine, true, batch -> batch.put(key(1, 1, 99), new byte[1]));
        }
        rig.time.runFor(LaneRig.SECOND);
        rig.kill();
        rig.disk.powerLoss();
        String newest = segments().getLast().substring("journal/0/".length());
        try (DiskFile segment = rig.disk.folder("journal").folder("0").open(newest)) {
            segment.truncate((long) repetition.getCurrentRepetition() * Disk.BLOCK_BYTES);
        }

        assertThat(withoutVote(rig.open(2, MEMORY))).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aMissingJournalIsReplacedAlsoBesideEventFilesWhoseDamageNobodyHasMet() throws IOException {
        try (LaneRig stack = new LaneRig(new SeededRandom(1))) {
            try (Engine engine = stack.openStack()) {
                write(
                        engine,
                        true,
                        batch -> partitions().forEach(each -> {
                            batch.put(keys(each).replica(), new byte[1]);
                            batch.put(key(each, LOG_RECORDS, 1), new byte[20]);
                        }));
            }
            List<String> events = stack.disk.paths().stream()
                    .filter(path -> path.endsWith(".events"))
                    .toList();
            assertThat(events).isNotEmpty();
            events.forEach(path -> stack.disk.flip(path, 3));
            deleteJournal(stack);

            assertThat(withoutVote(stack.openStack())).containsExactly(0, 1, 2, 3);
        }
    }

    private static void deleteJournal(LaneRig rig) throws IOException {
        Disk folder = rig.disk.folder("journal").folder("0");
        for (String name : folder.list()) {
            folder.delete(name);
        }
    }

    @Test
    void aMissingJournalTakesAllVotesOnce() throws IOException {
        deleteJournal(rig);

        Engine engine = rig.open(2, MEMORY);
        assertThat(rows(engine)).containsOnly(0);
        assertThat(withoutVote(engine)).containsExactly(0, 1, 2, 3);

        write(engine, true, batch -> batch.delete(keys(0).catchingUp()));
        rig.kill();
        assertThat(withoutVote(rig.open(2, MEMORY))).containsExactly(1, 2, 3);
    }

    @Test
    void aMissingJournalOverridesTheMarkOfALossOfPower() throws IOException {
        write(rig.stored, true, batch -> batch.put(keys(0).catchingUp(), RebuildKeys.lostPower()));
        Disk folder = rig.disk.folder("journal").folder("0");
        for (String name : folder.list()) {
            folder.delete(name);
        }

        assertThat(rig.open(2, MEMORY).get(keys(0).catchingUp())).isEqualTo(RebuildKeys.lostJournal());
    }

    @Test
    void dataWithoutAJournalIsWholeAfterALossOfPowerAtAnyPointOfItsFirstStart() {
        boolean isKilled = true;
        for (int operations = 0; isKilled; operations++) {
            try (LaneRig old = new LaneRig(new SeededRandom(operations))) {
                write(
                        old.stored,
                        true,
                        batch -> partitions()
                                .forEach(each -> IntStream.of(1, 2, 7, 10)
                                        .forEach(kind -> batch.put(
                                                kind == 7 ? keys(each).replica() : key(each, kind, new int[20]),
                                                new byte[kind]))));
                List<String> before = all(old.stored);
                old.disk.crashAfter(operations);
                try {
                    old.openStack();
                    isKilled = false;
                } catch (EngineException crash) {
                    assertThat(old.disk.isCrashed()).isTrue();
                }
                old.kill();
                old.disk.powerLoss();

                assertThat(all(old.openStack())).isEqualTo(before).hasSize(16);
            }
        }
    }

    @Test
    void theJournalIsNotReplayedOverDataThatIsGone() {
        write(rig.stored, true, batch -> batch.deleteRange(new byte[0], RebuildKeys.endOfStorage()));
        assertThat(all(rig.open(2, MEMORY))).isEmpty();
    }

    @Test
    void aPartitionThatWasLeftOutGetsNothingOfTheJournalUntilItHasANewReplica() {
        write(rig.stored, true, batch -> {
            batch.deleteRange(keys(1).start(), keys(1).end());
            batch.put(keys(1).catchingUp(), RebuildKeys.leftOut());
        });
        assertThat(rows(rig.open(2, MEMORY))).containsExactly(10, 0, 10, 10);
        rig.kill();

        Engine engine = rig.open(2, MEMORY);
        assertThat(rows(engine)).containsExactly(10, 0, 10, 10);
        write(engine, true, batch -> batch.put(keys(1).replica(), new byte[2]));
        write(engine, true, batch -> batch.put(key(1, 1, 99), new byte[1]));
        rig.kill();
        assertThat(rows(rig.open(2, MEMORY))).containsExactly(10, 1, 10, 10);
    }
}
