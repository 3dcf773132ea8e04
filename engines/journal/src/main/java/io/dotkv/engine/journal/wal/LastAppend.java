package io.dotkv.engine.journal.wal;

import com.google.common.primitives.Longs;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A small file with the position of the last synced append, and a checksum. A segment that has lost its tail looks as
 * if nothing more had been written to it, so only another file can tell.
 *
 * <p>It is written after the frame is durable, and only into the system's cache, so no client waits for a second sync.
 * The end of a process loses nothing of it. The loss of power may leave an older position, which is true as well.
 *
 * <p>One thread at a time writes, and one at a time syncs.
 */
final class LastAppend {
    private static final String NAME = "last-append";
    private static final int BYTES = Long.BYTES + Integer.BYTES;

    private final Disk disk;
    private volatile @Nullable DiskFile file;
    private boolean isNameDurable;

    LastAppend(Disk disk) {
        this.disk = disk;
    }

    /**
     * The position that an earlier process has left; 0 when there is none, or it is torn or unreadable.
     *
     * @param names those of the folder
     */
    long read(List<String> names) {
        if (!names.contains(NAME)) {
            return 0;
        }
        ByteBuffer content = ByteBuffer.allocate(BYTES);
        try (DiskFile stored = disk.open(NAME)) {
            stored.read(0, MemorySegment.ofBuffer(content));
        } catch (IOException saysNothing) {
            return 0;
        }
        long position = content.getLong(0);
        return content.equals(encode(position)) ? position : 0;
    }

    void write(long durable) throws IOException {
        DiskFile open = file;
        if (open == null) {
            // A part of a block that is not in the cache would be read first, and may be unreadable.
            disk.delete(NAME);
            open = disk.open(NAME);
            file = open;
        }
        open.write(0, MemorySegment.ofBuffer(encode(durable)));
    }

    private static ByteBuffer encode(long position) {
        CRC32C checksum = new CRC32C();
        checksum.update(Longs.toByteArray(position));
        return ByteBuffer.allocate(BYTES).putLong(0, position).putInt(Long.BYTES, (int) checksum.getValue());
    }

    void sync() throws IOException {
        DiskFile open = file;
        if (open == null) {
            return;
        }
        open.sync();
        if (!isNameDurable) {
            disk.sync();
            isNameDurable = true;
        }
    }

    void close() {
        DiskFile open = file;
        if (open != null) {
            open.close();
        }
    }
}
