package io.dotkv.engine.log;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads the records of a segment one after the other. One thread at a time. */
final class SegmentScanner {
    private static final int WINDOW_BYTES = 128 << 10;

    /** A longer record is checked before it gets memory, since its length may be what is damaged. */
    private static final int TRUSTED_BYTES = 16 << 20;

    private final Segment segment;
    private final long size;
    private byte[] window = SegmentRecord.NOTHING;
    private long windowStart;
    private int windowBytes;
    private long position = FileHeader.BYTES;

    SegmentScanner(Segment segment) throws IOException {
        this.segment = segment;
        this.size = segment.file.size();
    }

    /** Behind the record that was read last. */
    long position() {
        return position;
    }

    /** The next record; null at the end of the file and at a damaged one. */
    @Nullable
    SegmentRecord next() throws IOException {
        SegmentRecord record = at(position, SegmentRecord.MAX_BYTES);
        if (record != null) {
            position += record.location().length();
        }
        return record;
    }

    /** The record that begins at this offset, if there is one of at most this length. */
    @Nullable
    SegmentRecord at(long offset, int maxBytes) throws IOException {
        if (offset >= size) {
            return null;
        }
        int start = fetch(offset, (int) Math.min(SegmentRecord.MAX_HEADER_BYTES, size - offset));
        int length = SegmentRecord.lengthAt(window, start, windowBytes);
        if (length == 0 || length > Math.min(maxBytes, size - offset)) {
            return null;
        }
        Location location = new Location(segment.number, offset, length);
        if (length > TRUSTED_BYTES && !matchesChecksum(location)) {
            return null;
        }
        start = fetch(offset, length);
        return SegmentRecord.decode(window, start, location);
    }

    private boolean matchesChecksum(Location location) throws IOException {
        int start = fetch(location.offset(), Integer.BYTES);
        int stored = ByteBuffer.wrap(window).getInt(start);
        CRC32C crc = new CRC32C();
        for (long done = Integer.BYTES; done < location.length(); done += WINDOW_BYTES) {
            int bytes = (int) Math.min(WINDOW_BYTES, location.length() - done);
            start = fetch(location.offset() + done, bytes);
            crc.update(window, start, bytes);
        }
        return stored == SegmentRecord.checksum(crc, location);
    }

    /** Where these bytes are in the window. */
    private int fetch(long offset, int bytes) throws IOException {
        if (offset < windowStart || offset + bytes > windowStart + windowBytes) {
            int wanted = (int) Math.min(Math.max(bytes, WINDOW_BYTES), size - offset);
            if (window.length < wanted || window.length > Math.max(wanted, WINDOW_BYTES)) {
                window = new byte[wanted];
            }
            windowBytes = 0;
            segment.file.read(offset, MemorySegment.ofArray(window).asSlice(0, wanted));
            windowStart = offset;
            windowBytes = wanted;
        }
        return (int) (offset - windowStart);
    }
}
