package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.engine.journal.table.EncodedBatch;
import io.dotkv.engine.journal.wal.FileJournal;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the journal into the lanes, from the position in the engine behind.
 *
 * <p>Without a position, journals mean nothing: they are deleted, and a new one is made before its position is stored.
 * So a damaged journal, or the {@linkplain JournalPosition several} of an older folder, are replaced in one atomic
 * step: when all that can be replayed is in the engine behind, the position is deleted. A start that is killed at any
 * point is repeated or finished.
 */
final class LaneRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LaneRecovery.class);

    private final Engine behind;
    private final JournalPorts ports;
    private final MemtableBudget budget;
    private final Checkpoints checkpoints;
    private final Lanes lanes;
    private final EncodedBatch batch = new EncodedBatch();
    private final Map<Integer, Boolean> leftOut = new HashMap<>();

    LaneRecovery(Engine behind, JournalPorts ports, MemtableBudget budget, Checkpoints checkpoints, Lanes lanes) {
        this.behind = behind;
        this.ports = ports;
        this.budget = budget;
        this.checkpoints = checkpoints;
        this.lanes = lanes;
    }

    /** Leaves the lanes with all that was written, and with a journal to go on in. */
    void open() throws IOException {
        int count =
                JournalPosition.find(behind, 0).map(JournalPosition::journals).orElse(0);
        BitSet damaged = new BitSet();
        for (int number = 0; number < count; number++) {
            FileJournal journal = replay(number);
            Optional<String> damage = journal.damage();
            if (count == 1 && damage.isEmpty()) {
                lanes.continueIn(journal);
                return;
            }
            journal.close();
            if (damage.isPresent()) {
                damaged.set(number);
                LOG.error(
                        "Acknowledged writes may be missing: {}. {} start without a vote, and catch up from other "
                                + "nodes.",
                        damage.get(),
                        count == 1
                                ? "All partitions"
                                : "The partitions whose number is " + number + " modulo " + count);
            }
            if (number + 1 < count) {
                lanes.flush();
            }
        }
        if (!damaged.isEmpty()) {
            LOG.warn("A damaged journal is replaced; {}.", keepCopy(count));
        }
        if (count > 0) {
            end(count, damaged);
        }
        begin();
    }

    /**
     * The frames behind the damage may be all that is left of some writes. But a copy must not take the room that the
     * start needs: the replayed rows go to the engine behind, and can be as large as the journals.
     */
    private String keepCopy(int count) throws IOException {
        long journalBytes = 0;
        for (int number = 0; number < count; number++) {
            Disk folder = folderOf(number);
            for (String name : folder.list()) {
                try (DiskFile file = folder.open(name)) {
                    journalBytes += file.size();
                }
            }
        }
        return ports.disk().freeBytes() < 2 * journalBytes + budget.usualOpenBytes()
                ? "no copy is kept, because the disk has too little room"
                : behind.keepCopy(CopyReason.DAMAGED);
    }

    private FileJournal replay(int number) throws IOException {
        JournalPosition stored =
                JournalPosition.find(behind, number).orElseThrow(() -> JournalPosition.unusable(number));
        lanes.startAt(stored);
        return FileJournal.open(
                folderOf(number), segmentBytes(), ports.random().fork(), stored.position(), (payload, end) -> {
                    batch.load(payload);
                    batch.dropPartitions(partition -> leftOut.computeIfAbsent(partition, this::isLeftOut));
                    lanes.replay(batch, end);
                    batch.clear();
                });
    }

    /**
     * The journal has the newest clock of a partition whose rows are lost, and under it they would pass for deleted. A
     * new replica ends this state only after a checkpoint has passed all that.
     */
    private boolean isLeftOut(int partition) {
        RebuildKeys keys = new RebuildKeys(new PartitionId(partition));
        return behind.get(keys.replica()) == null
                && Arrays.equals(behind.get(keys.catchingUp()), RebuildKeys.leftOut());
    }

    private void end(int count, BitSet damaged) {
        lanes.flush();
        List<byte[]> marks = damaged.isEmpty() ? List.of() : missingMarks(count, damaged);
        writeBehind(changes -> {
            marks.forEach(key -> changes.put(key, RebuildKeys.lostJournal()));
            changes.delete(JournalPosition.keyOf(0));
        });
    }

    /**
     * In order, the keys of the marks for the replicas of these journals that are not known to lack writes yet. It asks
     * for each possible partition, because a scan would also read rows and events, which may be damaged too.
     */
    private List<byte[]> missingMarks(int count, BitSet damaged) {
        return IntStream.range(0, PartitionId.MAX_PARTITIONS)
                .filter(partition -> damaged.get(partition % count))
                .mapToObj(partition -> new RebuildKeys(new PartitionId(partition)))
                .filter(keys -> behind.get(keys.replica()) != null && !isKnownToLackWrites(keys))
                .map(RebuildKeys::catchingUp)
                .toList();
    }

    private boolean isKnownToLackWrites(RebuildKeys keys) {
        byte[] mark = behind.get(keys.catchingUp());
        return mark != null && !Arrays.equals(mark, RebuildKeys.lostPower());
    }

    /** The positions of the further journals stay until here, so that a start that is repeated finds their files. */
    private void begin() throws IOException {
        deleteFilesOf(0);
        List<byte[]> further = new ArrayList<>();
        for (int number = 1;
                number < JournalPosition.MAX_JOURNALS && behind.get(JournalPosition.keyOf(number)) != null;
                number++) {
            deleteFilesOf(number);
            further.add(JournalPosition.keyOf(number));
        }
        FileJournal journal =
                FileJournal.open(folderOf(0), segmentBytes(), ports.random().fork(), 0, (_, _) -> {});
        // An empty batch, so that the position is not 0 and a journal that is missing can be told from a new one.
        batch.encode(new Engine.Batch());
        JournalPosition first = new JournalPosition(0, 1, journal.append(batch.content(), true));
        lanes.startAt(first);
        lanes.continueIn(journal);
        writeBehind(changes -> {
            first.addTo(changes);
            further.forEach(changes::delete);
        });
    }

    private void writeBehind(Consumer<Engine.Changes> sorted) {
        checkpoints.inTurn(() -> behind.write(Engine.Batch.sorted(sorted), true));
    }

    private void deleteFilesOf(int journal) throws IOException {
        Disk folder = folderOf(journal);
        for (String name : folder.list()) {
            folder.delete(name);
        }
        folder.sync();
    }

    private Disk folderOf(int journal) throws IOException {
        return ports.disk().folder(JournaledEngine.FOLDER).folder(Integer.toString(journal));
    }

    /** A checkpoint frees a few, and the journal keeps that many for reuse. */
    private long segmentBytes() {
        return Math.max(Disk.BLOCK_BYTES, budget.usualOpenBytes() / 2);
    }
}
