package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Appends the live records of the oldest segment again, step by step. Tombstones are left behind, since nothing older
 * is there for them to hide. One thread at a time, which is the writer.
 *
 * <p>Behind a damaged record the segment cannot be walked. The rest is then found in the index, and a value that is
 * unreadable is appended as a {@link RecordKind#DAMAGED}.
 */
final class SegmentMerge {
    private final SegmentLog log;
    private final Segment segment;
    private final DamageFlag damage;
    private final List<SegmentRecord> found = new ArrayList<>();
    private @Nullable SegmentScanner scanner;
    private byte[] nextKey = SegmentRecord.NOTHING;

    SegmentMerge(SegmentLog log, Segment segment, DamageFlag damage) throws IOException {
        this.log = log;
        this.segment = segment;
        this.damage = damage;
        this.scanner = new SegmentScanner(segment);
    }

    /** Looks at about so many bytes; returns how many it appended. */
    long step(int bytes) throws IOException {
        if (scanner == null) {
            findInIndex(bytes);
        } else if (!findInSegment(scanner, bytes)) {
            scanner = null;
        }
        long before = segment.liveBytes;
        if (!found.isEmpty()) {
            found.sort(Comparator.comparing(SegmentRecord::key, Arrays::compareUnsigned));
            log.write(Engine.Batch.sorted(to -> found.forEach(record -> to.put(record.key(), valueOf(record)))), false);
            found.clear();
        }
        return before - segment.liveBytes;
    }

    private static byte[] valueOf(SegmentRecord record) {
        return record.kind() == RecordKind.DAMAGED ? BatchAppender.DAMAGED : record.value();
    }

    /** Returns whether the walk can go on. */
    private boolean findInSegment(SegmentScanner records, int bytes) {
        SegmentList segments = log.segments.present();
        try {
            for (long end = records.position() + bytes; records.position() < end; ) {
                SegmentRecord record = records.next();
                if (record == null) {
                    return false;
                }
                byte[] indexed = record.kind().isIndexed() ? log.index.get(record.key()) : null;
                if (indexed != null && segments.locate(indexed).equals(record.location())) {
                    found.add(record);
                }
            }
            return true;
        } catch (IOException unreadable) {
            return false;
        }
    }

    private void findInIndex(int bytes) {
        SegmentList segments = log.segments.present();
        try (Cursor keys = log.index.scan(nextKey, SegmentLog.END_OF_KEYS)) {
            for (long seen = 0; keys.next(); ) {
                if (seen >= bytes) {
                    nextKey = keys.key();
                    return;
                }
                Location location = segments.locate(keys.value());
                seen += keys.key().length + keys.value().length;
                if (location.segment() == segment.number) {
                    found.add(read(keys.key(), location));
                    seen += location.length();
                }
            }
        }
        if (found.isEmpty()) {
            throw new IllegalStateException("the index has no key of the live bytes of segment " + segment.number);
        }
    }

    private SegmentRecord read(byte[] key, Location location) {
        byte[] value = segment.value(location);
        if (value == null) {
            var _ = damage.found(location);
            return new SegmentRecord(RecordKind.DAMAGED, key, SegmentRecord.NOTHING, location);
        }
        return new SegmentRecord(RecordKind.PUT, key, value, location);
    }
}
