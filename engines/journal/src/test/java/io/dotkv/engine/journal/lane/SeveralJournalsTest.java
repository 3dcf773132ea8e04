package io.dotkv.engine.journal.lane;

import static io.dotkv.engine.journal.lane.LaneRig.key;
import static io.dotkv.engine.journal.lane.LaneRig.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.wal.FileJournal;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A folder with a journal for each of three shards, whose process was killed, gets one journal. */
class SeveralJournalsTest {
    private static final int JOURNALS = 3;
    private static final int PARTITIONS = 6;
    private static final int ROWS = 4;

    private static RebuildKeys keys(int partition) {
        return new RebuildKeys(new PartitionId(partition));
    }

    /** Only the journals have the rows. Each batch also deletes the one row of its partition that the data has. */
    private static LaneRig killed(long seed) throws IOException {
        LaneRig rig = new LaneRig(new SeededRandom(seed));
        EncodedBatch encoded = new EncodedBatch();
        for (int number = 0; number < JOURNALS; number++) {
            Disk folder = rig.disk.folder("journal").folder(Integer.toString(number));
            FileJournal journal = FileJournal.open(folder, 1 << 20, new SeededRandom(number), 0, (_, _) -> {});
            encoded.encode(new Engine.Batch());
            byte[] position = Bytes.concat(
                    Ints.toByteArray(JOURNALS), Longs.toByteArray(journal.append(encoded.content(), true)));
            Engine.Batch stored = new Engine.Batch();
            stored.put(RebuildKeys.recordOfEngine(1, number), position);
            for (int each = 0; each < ROWS * PARTITIONS / JOURNALS; each++) {
                int partition = number + each % 2 * JOURNALS;
                stored.put(keys(partition).replica(), new byte[1]);
                stored.put(key(partition, 1, 99), new byte[1]);
                Engine.Batch batch = new Engine.Batch();
                batch.put(key(partition, 1, each), new byte[100]);
                batch.delete(key(partition, 1, 99));
                encoded.encode(batch);
                journal.append(encoded.content(), true);
            }
            rig.stored.write(stored, true);
        }
        rig.disk.restart();
        return rig;
    }

    private static List<Integer> rows(Engine engine) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(
                        each -> LaneRig.walk(engine, key(each, 1), key(each, 2)).size())
                .toList();
    }

    private static List<Integer> withoutVote(Engine engine) {
        return IntStream.range(0, PARTITIONS)
                .filter(each -> engine.get(keys(each).catchingUp()) != null)
                .boxed()
                .toList();
    }

    /** Cuts the first start off at each of its operations, and checks the start after it. */
    private static void afterEachKill(int shards, long memory, Consumer<LaneRig> before, Consumer<Engine> check)
            throws IOException {
        boolean isKilled = true;
        for (int operations = 0; isKilled; operations++) {
            try (LaneRig rig = killed(operations)) {
                before.accept(rig);
                rig.disk.crashAfter(operations);
                try {
                    rig.open(shards, memory);
                    isKilled = false;
                } catch (EngineException crash) {
                    assertThat(rig.disk.isCrashed()).isTrue();
                }
                rig.kill();
                rig.disk.powerLoss();

                Engine engine = rig.open(2, memory);
                check.accept(engine);
                assertThat(rig.disk.paths()).allMatch(path -> path.startsWith("journal/0/"));
                assertThat(rig.stored.get(RebuildKeys.recordOfEngine(1, 1))).isNull();

                write(engine, true, batch -> batch.put(key(1, 2), new byte[1]));
                rig.kill();
                Engine next = rig.open(shards, memory);
                check.accept(next);
                assertThat(next.get(key(1, 2))).isNotNull();
            }
        }
    }

    /** With little memory, checkpoints come in the middle of each journal. */
    @ParameterizedTest
    @CsvSource({"3, 1048576", "1, 16384", "4, 16384"})
    void allRowsStayWheneverTheStartIsKilled(int shards, long memory) throws IOException {
        afterEachKill(shards, memory, _ -> {}, engine -> {
            assertThat(rows(engine)).containsOnly(ROWS);
            assertThat(withoutVote(engine)).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"0, 3", "2, 5"})
    void damageInOneOfThemTakesOnlyTheVotesOfItsPartitions(int journal, int secondPartition) throws IOException {
        Consumer<LaneRig> damageOfThirdBatch = rig -> rig.disk.paths().stream()
                .filter(path -> path.matches("journal/" + journal + "/.*journal"))
                .forEach(path -> rig.disk.flip(path, 3 * Disk.BLOCK_BYTES + 60));

        afterEachKill(2, 1 << 20, damageOfThirdBatch, engine -> {
            assertThat(rows(engine))
                    .isEqualTo(IntStream.range(0, PARTITIONS)
                            .mapToObj(each -> each % JOURNALS == journal ? 1 : ROWS)
                            .toList());
            assertThat(withoutVote(engine)).containsExactly(journal, secondPartition);
        });
    }
}
