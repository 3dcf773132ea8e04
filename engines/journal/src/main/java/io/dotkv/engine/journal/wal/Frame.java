package io.dotkv.engine.journal.wal;

import io.dotkv.engine.journal.disk.Disk;
import java.lang.foreign.MemorySegment;

/**
 * A payload as a segment holds it, at a multiple of 8 bytes, behind a little-endian header:
 *
 * <pre>
 *  0  tag       the nonce of the segment plus the offset: no frame of an earlier use of the file, and no value of a
 *               client, passes for a frame
 *  8  checksum  CRC32C of all that follows it
 * 12  length    of the payload
 * 16  previous  the position of the frame before it, which ends here or in the block before
 * 24  durable   the position up to which the journal was durable before this was written
 * </pre>
 *
 * @param position where it ends in the journal
 */
record Frame(long previous, long durable, long position, MemorySegment payload) {
    static final int CHECKSUM_AT = 8;
    static final int LENGTH_AT = 12;
    static final int PREVIOUS_AT = 16;
    static final int DURABLE_AT = 24;
    static final int HEADER_BYTES = 32;
    static final int ALIGNMENT = 8;
    static final int MAX_PAYLOAD_BYTES = Integer.MAX_VALUE - 2 * Disk.BLOCK_BYTES;

    static long sizeOf(long payloadBytes) {
        return (HEADER_BYTES + payloadBytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /** The first boundary of a block at or behind an offset. */
    static long wholeBlocks(long offset) {
        return (offset + Disk.BLOCK_BYTES - 1) & -Disk.BLOCK_BYTES;
    }
}
