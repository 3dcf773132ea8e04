package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Appends one sorted batch to the newest segment, and counts what it makes garbage. The index is changed afterwards, by
 * {@link #forIndex}. A failure of the disk is an {@link UncheckedIOException}.
 */
final class BatchAppender implements Engine.Changes {
    /** The very array stands for a value that is unreadable. */
    static final byte[] DAMAGED = new byte[0];

    private final SegmentWriter writer;
    private final SegmentList segments;
    private final Engine index;
    private final LiveBytes live;

    /** The deleted ranges, joined so that none overlap. */
    private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

    private final Engine.Batch indexed = new Engine.Batch();
    private byte @Nullable [] lastKey;

    private long deletedBytes;

    BatchAppender(SegmentWriter writer, SegmentList segments, Engine index, LiveBytes live) {
        this.writer = writer;
        this.segments = segments;
        this.index = index;
        this.live = live;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void put(byte[] key, byte[] value) {
        supersede(key);
        Location location = append(value == DAMAGED ? RecordKind.DAMAGED : RecordKind.PUT, key, value);
        live.add(writer.segment, key, location.length());
        indexed.put(key, location.encode());
    }

    /** A key that the index lacks needs no tombstone: if the log has a value of it, it has a newer tombstone too. */
    @Override
    public void delete(byte[] key) {
        int bytes = supersede(key);
        if (bytes > 0) {
            deletedBytes += bytes;
            append(RecordKind.DELETE, key, SegmentRecord.NOTHING);
            indexed.delete(key);
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        if (lastKey != null) {
            throw new IllegalArgumentException("a sorted batch deletes a range after its first key");
        }
        long before = deletedBytes;
        try (Cursor keys = index.scan(from, to)) {
            while (keys.next()) {
                deletedBytes += rangeOf(keys.key()) != null ? 0 : forget(keys.key(), keys.value());
            }
        }
        if (deletedBytes > before) {
            append(RecordKind.DELETE_RANGE, from, to);
            join(from, to);
            indexed.deleteRange(from, to);
        }
    }

    private void join(byte[] from, byte[] to) {
        Map.Entry<byte[], byte[]> lower = rangeOf(from);
        Map.Entry<byte[], byte[]> upper = rangeOf(to);
        byte[] start = lower == null ? from : lower.getKey();
        byte[] end = upper == null ? to : upper.getValue();
        ranges.subMap(start, end).clear();
        ranges.put(start, end);
    }

    private Map.@Nullable Entry<byte[], byte[]> rangeOf(byte[] key) {
        Map.Entry<byte[], byte[]> range = ranges.floorEntry(key);
        return range != null && Arrays.compareUnsigned(key, range.getValue()) < 0 ? range : null;
    }

    /** Returns the size of the record that the key had, or 0. */
    private int supersede(byte[] key) {
        if (lastKey != null && Arrays.compareUnsigned(lastKey, key) >= 0) {
            throw new IllegalArgumentException("the keys of a sorted batch do not ascend");
        }
        lastKey = key;
        byte[] place = rangeOf(key) != null ? null : index.get(key);
        return place == null ? 0 : forget(key, place);
    }

    private int forget(byte[] key, byte[] place) {
        Location location = segments.locate(place);
        live.add(segments.of(location), key, -location.length());
        return location.length();
    }

    private Location append(RecordKind kind, byte[] key, byte[] value) {
        try {
            return writer.append(kind, key, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The size of the records whose keys it has deleted. */
    long deletedBytes() {
        return deletedBytes;
    }

    /** What was appended, with locations in place of the values. */
    Engine.Batch forIndex() {
        return Engine.Batch.sorted(indexed::applyTo);
    }
}
