package io.dotkv.engine.journal.disk;

import static com.google.common.base.Preconditions.checkArgument;

import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** An open file of a {@link MemoryDisk}, guarded by its monitor. It dies with the process that opened it. */
final class MemoryFile implements DiskFile {
    private final MemoryDisk disk;
    private final Sectors content;
    private final String path;
    private final int start;
    private boolean isClosed;

    MemoryFile(MemoryDisk disk, Sectors content, String path) {
        this.disk = disk;
        this.content = content;
        this.path = path;
        start = disk.starts();
    }

    private boolean isUsable() {
        return !isClosed && start == disk.starts() && !disk.isCrashed();
    }

    private void checkUsable() throws IOException {
        disk.checkRunning();
        if (!isUsable()) {
            throw new IOException(path + " is closed");
        }
    }

    @Override
    public long size() throws IOException {
        synchronized (disk) {
            checkUsable();
            return content.size();
        }
    }

    @Override
    public void read(long position, MemorySegment into) throws IOException {
        synchronized (disk) {
            checkUsable();
            if (!content.read(position, into)) {
                throw new EOFException(path + " ends before byte " + (position + into.byteSize()));
            }
        }
    }

    @Override
    public boolean readCached(long position, MemorySegment into) {
        synchronized (disk) {
            return isUsable() && disk.isCached() && content.read(position, into);
        }
    }

    @Override
    public void write(long position, MemorySegment from) throws IOException {
        synchronized (disk) {
            checkUsable();
            int at = Math.toIntExact(position);
            int length = Math.toIntExact(from.byteSize());
            if (!disk.begin()) {
                content.write(at, from.asSlice(0, disk.draw(2) == 0 ? length : disk.draw(length + 1)));
                throw MemoryDisk.failure();
            }
            long room = at + length <= content.size() ? length : content.size() + disk.freeBytes() - at;
            content.write(at, from.asSlice(0, Math.clamp(room, 0, length)));
            if (room < length) {
                throw new IOException("No space left on device");
            }
        }
    }

    @Override
    public void writeDurably(long position, MemorySegment from) throws IOException {
        checkArgument((position | from.address() | from.byteSize()) % Disk.BLOCK_BYTES == 0, "not whole blocks");
        synchronized (disk) {
            write(position, from);
            content.sync((int) position, (int) (position + from.byteSize()));
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        synchronized (disk) {
            checkUsable();
            disk.operate();
            content.truncate((int) Math.min(size, content.size()));
        }
    }

    @Override
    public void sync() throws IOException {
        synchronized (disk) {
            checkUsable();
            disk.operate();
            content.sync();
        }
    }

    @Override
    public void close() {
        synchronized (disk) {
            isClosed = true;
        }
    }

    @Override
    public String toString() {
        return path;
    }
}
