package io.dotkv.engine.journal.wal;

import io.dotkv.engine.journal.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Finds the valid frames of a segment. A frame's payload lasts until the next call. */
final class SegmentReader {
    private static final int WINDOW_BYTES = 256 * 1024;

    private final JournalSegment segment;
    private final DiskFile file;
    private final long size;
    private ByteBuffer window = ByteBuffer.allocate(0);
    private long windowStart;

    SegmentReader(JournalSegment segment, DiskFile file) throws IOException {
        this.segment = segment;
        this.file = file;
        size = file.size();
    }

    /** The frame that was appended next after a position. */
    @Nullable
    Frame after(long position) throws IOException {
        long offset = position - segment.base();
        Frame frame = at(offset);
        if (frame == null) {
            frame = at(Frame.wholeBlocks(offset));
        }
        return frame != null && frame.previous() == position ? frame : null;
    }

    /** The first frame behind a position, whatever lies between. */
    @Nullable
    Frame anyBehind(long position) throws IOException {
        for (long offset = Math.max(0, position - segment.base()); offset < size; offset += Frame.ALIGNMENT) {
            Frame frame = at(offset);
            if (frame != null) {
                return frame;
            }
        }
        return null;
    }

    private @Nullable Frame at(long offset) throws IOException {
        if (offset + Frame.HEADER_BYTES > size) {
            return null;
        }
        int at = load(offset, Frame.HEADER_BYTES);
        if (window.getLong(at) != segment.tagAt(offset)) {
            return null;
        }
        int length = window.getInt(at + Frame.LENGTH_AT);
        if (length < 0 || length > Frame.MAX_PAYLOAD_BYTES || offset + Frame.HEADER_BYTES + length > size) {
            return null;
        }
        at = load(offset, Frame.HEADER_BYTES + length);
        CRC32C checksum = new CRC32C();
        checksum.update(window.array(), at + Frame.LENGTH_AT, Frame.HEADER_BYTES - Frame.LENGTH_AT + length);
        if ((int) checksum.getValue() != window.getInt(at + Frame.CHECKSUM_AT)) {
            return null;
        }
        return new Frame(
                window.getLong(at + Frame.PREVIOUS_AT),
                window.getLong(at + Frame.DURABLE_AT),
                segment.base() + offset + Frame.sizeOf(length),
                MemorySegment.ofArray(window.array()).asSlice(at + Frame.HEADER_BYTES, length));
    }

    /** Brings bytes of the file into the window, and tells where they are in it. */
    private int load(long offset, int length) throws IOException {
        if (offset < windowStart || offset + length > windowStart + window.limit()) {
            int count = (int) Math.min(Math.max(length, WINDOW_BYTES), size - offset);
            if (count > window.capacity()) {
                window = ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
            }
            file.read(offset, MemorySegment.ofArray(window.array()).asSlice(0, count));
            window.limit(count);
            windowStart = offset;
        }
        return (int) (offset - windowStart);
    }
}
