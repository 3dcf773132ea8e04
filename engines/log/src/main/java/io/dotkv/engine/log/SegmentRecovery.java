package io.dotkv.engine.log;

import com.google.common.primitives.Longs;
import io.dotkv.engine.journal.disk.Disk;
import java.io.IOException;
import java.util.Arrays;
import java.util.OptionalLong;

/** Makes the hint file of a segment that has no valid one, and seals the newest segment after a crash. */
final class SegmentRecovery {
    private final Segment segment;
    private final SegmentScanner scanner;
    private long committed = FileHeader.BYTES;
    private boolean isSealed;

    private SegmentRecovery(Segment segment) throws IOException {
        this.segment = segment;
        this.scanner = new SegmentScanner(segment);
    }

    /**
     * Returns false, and changes nothing, when the segment is damaged, so that what it held is unknown. An error of the
     * system is thrown instead, since it may pass.
     */
    static boolean run(Segment segment, boolean isNewest, LogPorts ports, LogSettings settings) throws IOException {
        SegmentRecovery recovery = new SegmentRecovery(segment);
        if (!recovery.findEnd(isNewest)) {
            return false;
        }
        segment.bytes = recovery.committed;
        if (recovery.isSealed) {
            segment.file.sync();
        } else {
            segment.file.truncate(recovery.committed);
            if (recovery.committed == FileHeader.BYTES) {
                FileHeader.write(segment.file, ports.salt());
            }
            SegmentWriter.end(segment);
        }
        recovery.writeHints(ports.disk(), settings);
        return true;
    }

    private boolean findEnd(boolean isNewest) throws IOException {
        OptionalLong salt = FileHeader.read(segment.file);
        try {
            for (SegmentRecord record = scanner.next(); record != null; record = scanner.next()) {
                isSealed = record.kind() == RecordKind.END;
                if (!record.kind().isChange()) {
                    committed = scanner.position();
                }
                if (isSealed) {
                    return true;
                }
            }
            return isNewest && !wasSynced(scanner.position(), salt);
        } catch (IOException e) {
            throw new IOException(
                    "cannot read " + Segment.name(segment.number) + ": " + e.getMessage() + ". If the error stays, "
                            + "move that file away; the node then fetches all its partitions from other nodes",
                    e);
        }
    }

    /** Whether a later block says that the record at this offset was durable. */
    private boolean wasSynced(long offset, OptionalLong salt) throws IOException {
        long size = segment.file.size();
        for (long block = offset / Disk.BLOCK_BYTES + 1; block * Disk.BLOCK_BYTES < size; block++) {
            SegmentRecord record = scanner.at(block * Disk.BLOCK_BYTES, SegmentRecord.length(0, Long.BYTES));
            if (record != null
                    && record.kind() == RecordKind.SYNCED
                    && (salt.isEmpty() || Arrays.equals(record.value(), Longs.toByteArray(salt.getAsLong())))) {
                return true;
            }
        }
        return false;
    }

    private void writeHints(Disk disk, LogSettings settings) throws IOException {
        disk.delete(Segment.hintsName(segment.number));
        disk.sync();
        SegmentScanner again = new SegmentScanner(segment);
        try (HintWriter hints = new HintWriter(disk, segment, settings)) {
            while (again.position() < segment.bytes) {
                SegmentRecord record = again.next();
                if (record == null) {
                    throw new IOException(Segment.name(segment.number) + " has become unreadable");
                }
                hints.add(record);
            }
            hints.finish();
        }
    }
}
