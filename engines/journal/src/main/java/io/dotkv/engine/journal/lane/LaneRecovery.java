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
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the lanes, and replays their journals from the positions in the engine behind.
 *
 * <p>Without positions, journals mean nothing: they are deleted, and new ones are made before their positions are
 * stored. So a change of the number of lanes, or damage, ends in one atomic step: when all that can be replayed is in
 * the engine behind, the positions are deleted. A start that is killed at any point is repeated or finished.
 */
final class LaneRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LaneRecovery.class);

    private final Engine behind;
    private final JournalPorts ports;
    private final MemtableBudget budget;
    private final Checkpoints checkpoints;
    private final List<Lane> lanes = new ArrayList<>();
    private final EncodedBatch batch = new EncodedBatch();
    private final Map<Integer, Boolean> leftOut = new HashMap<>();

    LaneRecovery(Engine behind, JournalPorts ports, MemtableBudget budget, Checkpoints checkpoints) {
        this.behind = behind;
        this.ports = ports;
        this.budget = budget;
        this.checkpoints = checkpoints;
    }

    /** So many lanes, with all that was written. */
    List<Lane> open(int count) throws IOException {
        try {
            if (!behind.isDurable()) {
                addLanes(count);
            } else if (!recover(count)) {
                begin(count);
            }
            return List.copyOf(lanes);
        } catch (IOException | RuntimeException e) {
            checkpoints.close();
            lanes.forEach(Lane::close);
            throw e;
        }
    }

    private void addLanes(int count) {
        for (int number = 0; number < count; number++) {
            lanes.add(new Lane(number, count, budget, checkpoints));
        }
    }

    /** Returns whether the lanes go on; if not, there are no lanes and no positions. */
    private boolean recover(int wanted) throws IOException {
        int count = LanePosition.find(behind, 0).map(LanePosition::lanes).orElse(0);
        addLanes(count);
        BitSet damaged = new BitSet();
        for (int number = 0; number < count; number++) {
            Optional<String> damage = replay(number);
            if (damage.isPresent()) {
                damaged.set(number);
                LOG.error(
                        "Acknowledged writes may be missing: {}. The partitions whose number is {} modulo {} start "
                                + "without a vote, and catch up from other nodes.",
                        damage.get(),
                        number,
                        count);
            }
        }
        if (count == wanted && damaged.isEmpty()) {
            return true;
        }
        if (!damaged.isEmpty()) {
            LOG.warn("A damaged journal is replaced; {}.", keepCopy(count));
        }
        if (count > 0) {
            end(damaged);
        }
        return false;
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
        return ports.disk().freeBytes() < 2 * journalBytes + budget.usualTableBytes()
                ? "no copy is kept, because the disk has too little room"
                : behind.keepCopy(CopyReason.DAMAGED);
    }

    /** Returns what is wrong with the journal. */
    private Optional<String> replay(int number) throws IOException {
        Lane lane = lanes.get(number);
        long stored = LanePosition.find(behind, number)
                .orElseThrow(() -> LanePosition.unusable(number))
                .position();
        lane.startAt(stored);
        FileJournal journal = FileJournal.open(
                folderOf(number), segmentBytes(), ports.random().fork(), stored, (payload, end) -> {
                    batch.load(payload);
                    batch.dropPartitions(partition -> leftOut.computeIfAbsent(partition, this::isLeftOut));
                    lane.replay(batch, end);
                });
        if (journal.damage().isPresent()) {
            journal.close();
        } else {
            lane.continueIn(journal);
        }
        return journal.damage();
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

    private void end(BitSet damaged) throws IOException {
        lanes.forEach(Lane::flush);
        int count = lanes.size();
        List<byte[]> marks = damaged.isEmpty() ? List.of() : missingMarks(damaged);
        checkpoints.inTurn(() -> behind.write(
                Engine.Batch.sorted(changes -> {
                    marks.forEach(key -> changes.put(key, RebuildKeys.lostJournal()));
                    for (int number = 0; number < count; number++) {
                        changes.delete(LanePosition.keyOf(number));
                    }
                }),
                true));
        lanes.forEach(Lane::close);
        lanes.clear();
        deleteJournals(count);
    }

    /**
     * In order, the keys of the marks for the replicas of these lanes that are not known to lack writes yet. It asks
     * for each possible partition, because a scan would also read rows and events, which may be damaged too.
     */
    private List<byte[]> missingMarks(BitSet damaged) {
        return IntStream.range(0, PartitionId.MAX_PARTITIONS)
                .filter(partition -> damaged.get(partition % lanes.size()))
                .mapToObj(partition -> new RebuildKeys(new PartitionId(partition)))
                .filter(keys -> behind.get(keys.replica()) != null && !isKnownToLackWrites(keys))
                .map(RebuildKeys::catchingUp)
                .toList();
    }

    private boolean isKnownToLackWrites(RebuildKeys keys) {
        byte[] mark = behind.get(keys.catchingUp());
        return mark != null && !Arrays.equals(mark, RebuildKeys.lostPower());
    }

    private void begin(int count) throws IOException {
        deleteJournals(count);
        addLanes(count);
        // An empty batch, so that no position is 0 and a journal that is missing can be told from a new one.
        batch.encode(new Engine.Batch());
        List<LanePosition> positions = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            FileJournal journal = FileJournal.open(
                    folderOf(number), segmentBytes(), ports.random().fork(), 0, (_, _) -> {});
            lanes.get(number).continueIn(journal);
            long position = journal.append(batch.content(), true);
            lanes.get(number).startAt(position);
            positions.add(new LanePosition(number, count, position));
        }
        checkpoints.inTurn(() ->
                behind.write(Engine.Batch.sorted(changes -> positions.forEach(each -> each.addTo(changes))), true));
    }

    private void deleteJournals(int count) throws IOException {
        for (int number = 0; number < count; number++) {
            Disk folder = folderOf(number);
            for (String name : folder.list()) {
                folder.delete(name);
            }
            folder.sync();
        }
    }

    private Disk folderOf(int lane) throws IOException {
        return ports.disk().folder(JournaledEngine.FOLDER).folder(Integer.toString(lane));
    }

    /** A checkpoint frees a few, and the journal keeps that many for reuse. */
    private long segmentBytes() {
        return Math.max(Disk.BLOCK_BYTES, budget.usualTableBytes() / 2);
    }
}
