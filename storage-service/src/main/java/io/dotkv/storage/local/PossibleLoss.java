package io.dotkv.storage.local;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why acknowledged writes may be missing in a storage, and stores the reasons for data that no other node has.
 *
 * <p>{@link #sentence} from any thread; the rest one call after the other.
 */
final class PossibleLoss {
    private static final Logger LOG = LoggerFactory.getLogger(PossibleLoss.class);

    private final boolean inMemory;
    private volatile String sentence = "";
    private int incomplete;

    PossibleLoss(Engine engine) {
        this.inMemory = !engine.isDurable();
    }

    /** What was found at a start. */
    enum Cause {
        EMPTY("The disk of node %s is empty, and the node had data before"),
        FILES_LOST("The engine's files of node %s are missing, but its identity file is there"),
        OLDER_FILES("The engine's files of node %s are older than its identity file: they were restored from a copy"),
        COPY(
                "The data of node %s is a copy. If it was copied while the node was stopped, and is the newest there is, start the"
                        + " node once with --accept-copy"),
        OLDER("The data of node %s was restored from an older copy"),
        POWER_LOST("The machine of node %s went down, and it acknowledges writes before they are on disk"),
        UNFINISHED("An earlier start of node %s found that writes may be missing, and ended before it could "
                + "record that");

        private final String words;

        Cause(String words) {
            this.words = words;
        }

        private String words(boolean inMemory, Assignment assignment) {
            return String.format(
                    Locale.ROOT,
                    this == EMPTY && inMemory
                            ? "Node %s keeps its data in memory, and the data of its last process is lost"
                            : words,
                    assignment.node());
        }
    }

    /** Why acknowledged writes may be lost, as a sentence; empty when there is no reason to think so. Any thread. */
    String sentence() {
        return sentence;
    }

    /** Writes may be missing here, in all partitions. */
    void found(Cause cause, Assignment assignment) {
        String words = cause.words(inMemory, assignment);
        if (!assignment.hasDonors()) {
            lost(words
                    + ". Acknowledged writes may be missing, and no other node has them. The node "
                    + "continues with the data that it has.");
        } else if (cause == Cause.EMPTY) {
            LOG.info("{}. Its partitions are fetched from other nodes, and vote when they have caught up.", words);
        } else {
            LOG.warn("{}. Acknowledged writes may be missing, so its partitions catch up before they vote.", words);
        }
    }

    /** A partition was left out when damaged files were rebuilt. */
    void leftOut(PartitionId partition, Assignment assignment) {
        if (!assignment.hasDonors()) {
            lost("Partition " + partition
                    + " lost data, because a part of the files was unreadable, and no other node has a "
                    + "copy. The readable part is in the old files, beside the data.");
        } else {
            LOG.warn("Partition {} was left out of the rebuilt files and is fetched from other nodes.", partition);
        }
    }

    /** The journal of a partition was damaged or missing, which the engine has logged. */
    void lostJournal(Assignment assignment) {
        if (!assignment.hasDonors() && sentence.isEmpty()) {
            lost("A journal of node " + assignment.node() + " was damaged or missing. Acknowledged writes may be "
                    + "missing, and no other node has them. The node continues with the data that it has.");
        }
    }

    /** Tells when replicas vote that had too few donors, once all are done. */
    void look(StorageState state) {
        int present = 0;
        for (Replica replica : state.held()) {
            if (!replica.reading().voting()) {
                return;
            }
            present += replica.catchUp().isIncomplete() ? 1 : 0;
        }
        if (present > incomplete) {
            incomplete = present;
            lost(String.format(
                    Locale.ROOT,
                    "%d partitions of node %s lost data when so many of their other replicas did that no majority was whole. They have"
                            + " what all replicas had together, and vote; acknowledged writes may be missing.",
                    present,
                    state.assignment().node()));
        }
    }

    private void lost(String words) {
        LOG.warn("{}", words);
        sentence = words;
    }
}
