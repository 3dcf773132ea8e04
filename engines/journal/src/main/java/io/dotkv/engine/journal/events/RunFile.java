package io.dotkv.engine.journal.events;

import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.storage.api.engine.DamagedDataException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The open file of a run. It is appended to by one thread, and then read by any. */
final class RunFile implements AutoCloseable {
    /** A large file is synced as it grows, so that no single sync holds up the journal for long. */
    private static final long SYNC_BYTES = 8 << 20;

    private static final int PIECE_BYTES = 64 << 10;

    private final EventFolder folder;
    private final long number;
    private final DiskFile file;
    private long appendedBytes;
    private long syncedBytes;
    private volatile boolean isDamaged;

    RunFile(EventFolder folder, long number, DiskFile file) {
        this.folder = folder;
        this.number = number;
        this.file = file;
    }

    long number() {
        return number;
    }

    /** Depends on file and position, so that a block in the wrong place is damaged too. */
    int checksum(long position, MemorySegment content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content.asByteBuffer());
        return salted(checksum, position);
    }

    private int salted(CRC32C checksum, long position) {
        return (int) checksum.getValue() ^ Long.hashCode((number << 40 ^ position) * 0x9e3779b97f4a7c15L);
    }

    long appendedBytes() {
        return appendedBytes;
    }

    void append(MemorySegment content) throws IOException {
        file.write(appendedBytes, content);
        appendedBytes += content.byteSize();
        if (appendedBytes - syncedBytes >= SYNC_BYTES) {
            syncIfDurable();
        }
    }

    void syncIfDurable() throws IOException {
        if (folder.isDurable()) {
            file.sync();
        }
        syncedBytes = appendedBytes;
    }

    /** Reads so many bytes, of which the last are the checksum of the others. */
    void readChecked(long position, byte[] into, int size) {
        MemorySegment memory = MemorySegment.ofArray(into);
        int content = size - RunBlock.CHECKSUM_BYTES;
        read(position, memory.asSlice(0, size));
        check(position, memory.asSlice(0, content), ByteBuffer.wrap(into).getInt(content));
    }

    void read(long position, MemorySegment into) {
        try {
            file.read(position, into);
        } catch (IOException e) {
            throw damaged(position, e);
        }
    }

    MemorySegment map(long position, long size, Arena arena) throws IOException {
        return file.map(position, size, arena);
    }

    void check(long position, MemorySegment content, int expected) {
        if (checksum(position, content) != expected) {
            throw damaged(position, new IOException("wrong checksum"));
        }
    }

    /** Checks a large part of the file in pieces. A mapping could not tell of a sector that is unreadable. */
    void checkRange(long position, long bytes, int expected) {
        byte[] piece = new byte[(int) Math.min(bytes, PIECE_BYTES)];
        CRC32C checksum = new CRC32C();
        for (long done = 0; done < bytes; done += piece.length) {
            int size = (int) Math.min(piece.length, bytes - done);
            read(position + done, MemorySegment.ofArray(piece).asSlice(0, size));
            checksum.update(piece, 0, size);
        }
        if (salted(checksum, position) != expected) {
            throw damaged(position, new IOException("wrong checksum"));
        }
    }

    DamagedDataException damaged(long position, Exception cause) {
        isDamaged = true;
        return folder.noted(
                new DamagedDataException("cannot read " + file + " at " + position + ": " + cause.getMessage(), cause));
    }

    boolean isDamaged() {
        return isDamaged;
    }

    /** What was unreadable will not be read again. */
    void healed() {
        isDamaged = false;
    }

    @Override
    public void close() {
        file.close();
    }
}
