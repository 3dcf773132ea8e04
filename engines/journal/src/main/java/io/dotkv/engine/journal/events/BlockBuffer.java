package io.dotkv.engine.journal.events;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects entries in the format of {@link RunBlock}, in blocks that follow each other. One thread. */
final class BlockBuffer {
    private static final int MAX_LENGTHS_BYTES = 10;

    private byte[] bytes = new byte[256];
    private int size;
    private int blockAt;
    private int keyAt;
    private int keyEnd;

    void add(RunBlock entry) {
        int content = entry.keyBytes() + entry.valueBytes();
        int needed = size + MAX_LENGTHS_BYTES + content + RunBlock.CHECKSUM_BYTES;
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(needed, 2 * bytes.length));
        }
        writeVarint(entry.keyBytes());
        writeVarint(entry.isDeletion() ? 0 : entry.valueBytes() + 1);
        entry.copyTo(bytes, size);
        keyAt = size;
        keyEnd = size + entry.keyBytes();
        size += content;
    }

    private void writeVarint(int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
    }

    /** Ends the open block, which is not empty, in a buffer that will be at this position of the file; its size. */
    int endBlock(RunFile file, long position) {
        MemorySegment content = MemorySegment.ofArray(bytes).asSlice(blockAt, size - blockAt);
        ByteBuffer.wrap(bytes).putInt(size, file.checksum(position + blockAt, content));
        size += RunBlock.CHECKSUM_BYTES;
        int blockBytes = size - blockAt;
        blockAt = size;
        return blockBytes;
    }

    int openBlockBytes() {
        return size - blockAt;
    }

    byte[] lastKey() {
        return Arrays.copyOfRange(bytes, keyAt, keyEnd);
    }

    /** Appends its blocks to the file and forgets them; their size. */
    int appendTo(RunFile file) throws IOException {
        int written = size;
        file.append(MemorySegment.ofArray(bytes).asSlice(0, size));
        clear();
        return written;
    }

    void clear() {
        size = 0;
        blockAt = 0;
    }
}
