package io.dotkv.engine.log;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leaves out, at a start, each partition of which something is unreadable: under its clock, what is missing would pass
 * for deleted. It is marked so that it begins as a new replica without a vote. Without its id the storage takes its
 * disk for a new one. A crash in between leaves the reason for the rebuild in place, so the next start does it again.
 */
final class LogRebuild {
    private static final Logger LOG = LoggerFactory.getLogger(LogRebuild.class);

    private final SortedSet<Integer> partitions = new TreeSet<>();
    private final SortedSet<Integer> engineParts = new TreeSet<>();
    private boolean losesKeptWrites;
    private boolean losesId;

    /** Adds what holds this key to what is left out. */
    private void leaveOut(byte[] key) {
        if (Arrays.compareUnsigned(key, RebuildKeys.recordOfStorage()) >= 0) {
            losesId = true;
            if (key.length > RebuildKeys.recordOfStorage().length) {
                engineParts.add(Byte.toUnsignedInt(key[RebuildKeys.recordOfStorage().length]));
            }
        } else if (Arrays.compareUnsigned(key, RebuildKeys.startOfStorage()) >= 0) {
            // Terms and batches of commands go with the kept writes.
            losesKeptWrites = true;
            losesId = true;
        } else {
            partitions.add(LiveBytes.prefixOf(key));
        }
    }

    /** Reads all live records of these segments, and leaves out what is concerned by the unreadable ones. */
    static void check(SegmentLog log, List<Segment> suspects, LogPorts.Copies copies) throws IOException {
        Set<Long> damaged = new HashSet<>();
        suspects.stream().filter(LogRebuild::isDamaged).forEach(segment -> damaged.add(segment.number));
        if (damaged.isEmpty()) {
            return;
        }
        LogRebuild rebuild = new LogRebuild();
        SegmentList segments = log.segments.present();
        try (Cursor keys = log.index.scan(SegmentRecord.NOTHING, SegmentLog.END_OF_KEYS)) {
            while (keys.next()) {
                Location location = segments.locate(keys.value());
                if (damaged.contains(location.segment())
                        && segments.of(location).value(location) == null) {
                    rebuild.leaveOut(keys.key());
                }
            }
        }
        if (rebuild.losesId || rebuild.losesKeptWrites || !rebuild.partitions.isEmpty()) {
            log.seal();
            String copy = copies.keep(CopyReason.DAMAGED);
            log.begin();
            log.write(SortedChanges.of(rebuild.batch()), true);
            rebuild.report("Some records in " + log.disk + " are unreadable", copy);
        }
    }

    private static boolean isDamaged(Segment segment) {
        try {
            SegmentScanner scanner = new SegmentScanner(segment);
            while (segment.liveBytes > 0 && scanner.position() < segment.bytes) {
                SegmentRecord record = scanner.next();
                if (record == null || record.kind() == RecordKind.DAMAGED) {
                    return true;
                }
            }
            return false;
        } catch (IOException unreadable) {
            return true;
        }
    }

    /**
     * Replaces the log by one segment that says that everything is left out. A segment of unknown content may have held
     * a change of any key.
     *
     * @param known the keys of the other segments
     */
    static void abandon(LiveKeys known, Manifest manifest, String why, LogPorts ports, LogSettings settings)
            throws IOException {
        LogRebuild rebuild = new LogRebuild();
        rebuild.losesId = true;
        for (SegmentRecord hint = known.next(); hint != null; hint = known.next()) {
            rebuild.leaveOut(hint.key());
        }
        String copy = ports.copies().keep(CopyReason.DAMAGED);
        Segment segment = new Segment(ports.disk(), manifest.last() + 1);
        try (var _ = segment.file;
                SegmentWriter writer = new SegmentWriter(segment, ports, settings)) {
            for (int partition : rebuild.partitions) {
                writer.append(RecordKind.PUT, keysOf(partition).catchingUp(), RebuildKeys.leftOut());
            }
            writer.commit(false);
            writer.seal();
        }
        ports.disk().sync();
        new Manifest(segment.number, segment.number).write(ports.disk());
        rebuild.report(why, copy);
    }

    private Engine.Batch batch() {
        Engine.Batch batch = new Engine.Batch();
        for (int partition : partitions) {
            RebuildKeys keys = keysOf(partition);
            batch.deleteRange(keys.start(), keys.end());
            batch.put(keys.catchingUp(), RebuildKeys.leftOut());
        }
        if (losesKeptWrites) {
            batch.deleteRange(RebuildKeys.startOfStorage(), RebuildKeys.recordOfStorage());
        }
        if (losesId) {
            batch.deleteRange(RebuildKeys.recordOfStorage(), RebuildKeys.recordOfEngine(0, 0));
        }
        for (int part : engineParts) {
            batch.deleteRange(RebuildKeys.recordOfEngine(part, 0), RebuildKeys.recordOfEngine(part + 1, 0));
        }
        return batch;
    }

    private static RebuildKeys keysOf(int partition) {
        return new RebuildKeys(new PartitionId(partition));
    }

    private void report(String why, String copy) {
        LOG.warn(
                "{}. {} partitions were left out and are fetched from other nodes: {}; {}.",
                why,
                partitions.size(),
                partitions,
                copy);
        if (losesKeptWrites) {
            LOG.warn("Writes that were kept for other nodes are lost here.");
        }
        if (losesId) {
            LOG.warn("The id of the storage is lost: all partitions catch up before they vote.");
        }
    }
}
