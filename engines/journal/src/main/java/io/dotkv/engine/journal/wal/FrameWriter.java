package io.dotkv.engine.journal.wal;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** Puts a frame together in aligned memory, and writes it. One thread at a time. */
final class FrameWriter {
    private static final int MOST_BUFFER_BYTES = 1024 * 1024;
    private static final int LEAST_GROWTH_BYTES = 32 * 1024;

    private final long segmentBytes;
    private final CRC32C checksum = new CRC32C();
    private final MemorySegment buffer;
    private final ByteBuffer view;
    private MemorySegment payload = MemorySegment.NULL;

    FrameWriter(long segmentBytes) {
        this.segmentBytes = segmentBytes;
        buffer =
                Arena.ofAuto().allocate(Math.min(segmentBytes, MOST_BUFFER_BYTES) + Disk.BLOCK_BYTES, Disk.BLOCK_BYTES);
        view = buffer.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Whether a payload goes through the buffer, and so can be written durably in one step. */
    boolean holds(MemorySegment payload) {
        return Frame.sizeOf(payload.byteSize()) + Disk.BLOCK_BYTES <= buffer.byteSize();
    }

    /** Makes the frame that is written next. */
    void prepare(long tag, long previous, long durable, MemorySegment payload) {
        this.payload = payload;
        int length = (int) payload.byteSize();
        view.clear()
                .putLong(0, tag)
                .putInt(Frame.LENGTH_AT, length)
                .putLong(Frame.PREVIOUS_AT, previous)
                .putLong(Frame.DURABLE_AT, durable);
        checksum.reset();
        checksum.update(view.limit(Frame.HEADER_BYTES).position(Frame.LENGTH_AT));
        if (holds(payload)) {
            MemorySegment.copy(payload, 0, buffer, Frame.HEADER_BYTES, length);
            checksum.update(view.limit(Frame.HEADER_BYTES + length));
        } else {
            checksum.update(payload.asByteBuffer());
        }
        view.putInt(Frame.CHECKSUM_AT, (int) checksum.getValue());
    }

    /** Writes to the end of a block: the system would first read a block of which it is given a part. */
    void write(DiskFile file, long offset) throws IOException {
        if (holds(payload)) {
            file.write(offset, padded(Frame.wholeBlocks(offset + Frame.sizeOf(payload.byteSize())) - offset));
        } else {
            file.write(offset, buffer.asSlice(0, Frame.HEADER_BYTES));
            file.write(offset + Frame.HEADER_BYTES, payload);
        }
        payload = MemorySegment.NULL;
    }

    /**
     * A write that makes a file longer also waits for its metadata. So it takes zeros along, the more the longer the
     * file is, and the next writes find their blocks there.
     *
     * @return up to where the file was written
     */
    long writeDurably(DiskFile file, long offset, long fileBytes) throws IOException {
        long bytes = Frame.wholeBlocks(Frame.sizeOf(payload.byteSize()));
        if (offset + bytes > fileBytes) {
            long growth = Math.min(Math.max(offset, LEAST_GROWTH_BYTES), buffer.byteSize());
            bytes = Math.max(bytes, Math.min(growth, segmentBytes - offset));
        }
        file.writeDurably(offset, padded(bytes));
        payload = MemorySegment.NULL;
        return offset + bytes;
    }

    private MemorySegment padded(long bytes) {
        long used = Frame.HEADER_BYTES + payload.byteSize();
        buffer.asSlice(used, bytes - used).fill((byte) 0);
        return buffer.asSlice(0, bytes);
    }
}
