package io.dotkv.engine.journal.events;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the event files as the manifest in the engine behind names them, and removes what is damaged. A crash at any
 * point leaves it to the next start to do the same.
 *
 * <p>A partition that has lost log records is left out as a whole and begins as a new replica without a vote: its clock
 * would be behind its rows. A partition that has lost records of request ids forgets all of them, as if they had
 * expired: an older state of a record must not show.
 */
final class EventRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(EventRecovery.class);

    private final Engine behind;
    private final EventFolder folder;
    private final EventWriter writer;
    private final BitSet lostLog = new BitSet();
    private final BitSet lostNames = new BitSet();

    EventRecovery(Engine behind, EventFolder folder, EventWriter writer) {
        this.behind = behind;
        this.folder = folder;
        this.writer = writer;
    }

    void run() throws IOException {
        byte[] stored = behind.get(EventManifest.key());
        EventManifest manifest = stored == null ? null : decode(stored);
        if (manifest != null) {
            writer.continueAfter(manifest);
            // First, since what follows may need their space.
            deleteOrphans(manifest);
            lostLog.or(writer.store(EventKind.LOG).open(manifest.log()));
            lostNames.or(writer.store(EventKind.NAMES).open(manifest.names()));
        } else if (stored != null || !folder.numbers().isEmpty()) {
            // A manifest is durable before the first file is made, so it was lost.
            lostLog.or(EventMigration.partitionsOf(behind));
        }
        if (folder.isDamaged()) {
            verify(EventKind.LOG, lostLog);
            verify(EventKind.NAMES, lostNames);
        }
        Engine.Batch changes = new Engine.Batch();
        boolean hasDropped = dropLeftOut();
        leaveOut(changes);
        forgetNames();
        if (manifest == null || hasDropped || folder.isDamaged()) {
            List<Long> unreadable = filesBut(runs().map(LiveRun::manifestEntry));
            writer.endBatch(behind, changes);
            delete(unreadable);
        }
        folder.clearDamage();
    }

    private static @Nullable EventManifest decode(byte[] stored) {
        try {
            return EventManifest.decode(stored);
        } catch (MalformedException e) {
            LOG.error("The manifest of the event files is corrupt: {}", e.getMessage());
            return null;
        }
    }

    private Stream<LiveRun> runs() {
        return Stream.of(EventKind.values()).flatMap(kind -> writer.store(kind).runs().stream());
    }

    private void deleteOrphans(EventManifest manifest) throws IOException {
        List<Long> orphans = filesBut(Stream.of(EventKind.values()).flatMap(kind -> manifest.of(kind).runs().stream()));
        if (!orphans.isEmpty()) {
            // A killed process may not have synced this manifest, and the one before may name them.
            behind.sync();
            delete(orphans);
        }
    }

    private List<Long> filesBut(Stream<EventManifest.Entry> runs) throws IOException {
        Set<Long> named = new HashSet<>();
        runs.forEach(run -> named.add(run.info().number()));
        return folder.numbers().stream()
                .filter(number -> !named.contains(number))
                .toList();
    }

    private void delete(List<Long> files) throws IOException {
        for (long number : files) {
            folder.delete(number);
        }
    }

    /** Reads all that is not hidden. */
    private void verify(EventKind kind, BitSet lost) {
        EventStore store = writer.store(kind);
        for (LiveRun live : store.runs()) {
            for (RunSection section : live.sections()) {
                try {
                    RunCursor cursor = new RunCursor(live.run(), store.tombstones(), RunSet.after(section.last()));
                    boolean hasEntry = cursor.seek(section.first());
                    while (hasEntry) {
                        hasEntry = cursor.next();
                    }
                } catch (DamagedDataException e) {
                    lost.set(section.partition());
                }
            }
            live.run().file().healed();
        }
    }

    /** Deletes the events of partitions that a rebuild of the engine behind has left out; whether there were any. */
    private boolean dropLeftOut() {
        BitSet partitions = new BitSet();
        runs().forEach(run -> partitions.or(run.manifestEntry().partitions()));
        List<RebuildKeys> leftOut = partitions.stream()
                .mapToObj(EventRecovery::keysOf)
                .filter(this::isLeftOut)
                .toList();
        leftOut.forEach(keys -> writer.deleteRange(keys.start(), keys.end()));
        return !leftOut.isEmpty();
    }

    private boolean isLeftOut(RebuildKeys keys) {
        try {
            return Arrays.equals(behind.get(keys.catchingUp()), RebuildKeys.leftOut())
                    && behind.get(keys.replica()) == null;
        } catch (DamagedDataException e) {
            // The replica cannot be opened either, and the next start leaves it out.
            return false;
        }
    }

    private void leaveOut(Engine.Batch changes) {
        if (lostLog.isEmpty()) {
            return;
        }
        LOG.warn(
                "Log records in {} are corrupt or missing. {} partitions are left out and fetched from other nodes: {};"
                        + " {}.",
                folder,
                lostLog.cardinality(),
                lostLog,
                behind.keepCopy(CopyReason.DAMAGED));
        lostLog.stream().mapToObj(EventRecovery::keysOf).forEach(keys -> {
            writer.deleteRange(keys.start(), keys.end());
            changes.deleteRange(keys.start(), keys.end());
            changes.put(keys.catchingUp(), RebuildKeys.leftOut());
        });
    }

    private void forgetNames() {
        lostNames.andNot(lostLog);
        if (!lostNames.isEmpty()) {
            LOG.warn(
                    "Records of request ids in {} are corrupt or missing. This node does not recognize retries of "
                            + "earlier writes in {} partitions: {}.",
                    folder,
                    lostNames.cardinality(),
                    lostNames);
        }
        lostNames.stream().forEach(each -> writer.deleteRange(EventKind.NAMES.start(each), EventKind.NAMES.end(each)));
    }

    private static RebuildKeys keysOf(int partition) {
        return new RebuildKeys(new PartitionId(partition));
    }
}
