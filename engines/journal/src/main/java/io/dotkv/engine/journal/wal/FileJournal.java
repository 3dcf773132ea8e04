package io.dotkv.engine.journal.wal;

import static com.google.common.base.Preconditions.checkArgument;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.wal.SegmentFiles.Open;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal in a folder of its own. A synced append is one write to blocks that the file has already, so it changes no
 * metadata. No block is written again once it was synced: the next frame starts in the next block, and after a restart
 * in a new segment. A frame lies in one segment, which is as long as that takes.
 */
public final class FileJournal implements Journal {
    private static final Logger LOG = LoggerFactory.getLogger(FileJournal.class);

    private final Disk disk;
    private final long segmentBytes;
    private final SegmentFiles files;
    private final FrameWriter writer;
    private final LastAppend lastAppend;

    /**
     * Its monitor is held during a sync, and taken before that of the journal, which guards all else. The system tells
     * only one of two syncs at a time that they failed.
     */
    private final DurableMark mark;

    private @Nullable Open current;
    private long currentBytes;
    private volatile long position;
    private long durable;

    /** Whether a sync has begun that covers the last block. */
    private boolean isBlockSealed;

    private @Nullable String damage;
    private @Nullable IOException failure;

    private FileJournal(Disk disk, long segmentBytes, RandomSource nonces, DurableMark mark) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.mark = mark;
        files = new SegmentFiles(disk, segmentBytes, nonces);
        writer = new FrameWriter(segmentBytes);
        lastAppend = new LastAppend(disk);
    }

    /**
     * Replays the payloads behind a position, and goes on after the last. It writes no data, so a full disk opens.
     *
     * @param segmentBytes rounded up to whole blocks; may differ from one start to the next
     * @param nonces which no client can guess
     * @param from 0, or a position that was synced and not passed by {@link #release}
     * @param replay is given each payload, which is durable and lasts for the call, and its position
     */
    public static FileJournal open(
            Disk disk, long segmentBytes, RandomSource nonces, long from, ObjLongConsumer<MemorySegment> replay) {
        checkArgument(segmentBytes > 0 && from >= 0, "segments of %s bytes, from %s", segmentBytes, from);
        try {
            List<String> names = disk.list();
            FileJournal journal =
                    new FileJournal(disk, Frame.wholeBlocks(segmentBytes), nonces, new DurableMark(disk, names));
            journal.recover(names, from, replay);
            return journal;
        } catch (IOException e) {
            throw new EngineException("cannot open the journal in " + disk + ": " + e.getMessage(), e);
        }
    }

    private void recover(List<String> names, long from, ObjLongConsumer<MemorySegment> replay) throws IOException {
        List<JournalSegment> segments = JournalSegment.among(names);
        if (!segments.isEmpty()) {
            disk.sync();
        }
        long marked = Math.max(mark.position(), lastAppend.read(names));
        JournalReplay recovery = new JournalReplay(disk, segments, marked, from);
        position = recovery.replay(replay);
        durable = position;
        damage = recovery.damage();
        if (damage != null) {
            return;
        }
        mark.moveTo(position);
        // Their positions are about to be used again.
        delete(segments.stream().filter(segment -> segment.base() > position).toList());
        try {
            for (JournalSegment segment : segments) {
                if (segment.base() <= position) {
                    files.adopt(segment);
                }
            }
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    private void delete(List<JournalSegment> segments) throws IOException {
        for (JournalSegment segment : segments) {
            disk.delete(segment.name());
        }
        if (!segments.isEmpty()) {
            disk.sync();
        }
    }

    /**
     * Why payloads that were synced may be missing from the replay. Then no file was changed, so that the next start
     * finds the same, and appends are refused.
     */
    public synchronized Optional<String> damage() {
        return Optional.ofNullable(damage);
    }

    @Override
    public long append(MemorySegment payload, boolean sync) {
        checkArgument(payload.byteSize() <= Frame.MAX_PAYLOAD_BYTES, "a payload of %s bytes", payload.byteSize());
        try {
            if (!write(payload, sync) && sync) {
                sync(false);
            }
            if (sync) {
                lastAppend.write(position);
            }
            return position;
        } catch (IOException e) {
            throw fail(e);
        }
    }

    /** Returns whether the frame is durable. */
    private synchronized boolean write(MemorySegment payload, boolean sync) throws IOException {
        checkSound();
        long size = Frame.sizeOf(payload.byteSize());
        long offset = current == null ? 0 : position - current.segment().base();
        if (isBlockSealed) {
            offset = Frame.wholeBlocks(offset);
        }
        if (current == null || offset + size > segmentBytes) {
            current = files.begin(position);
            currentBytes = current.file().size();
            offset = 0;
        }
        // The first frame of a segment needs a sync of the folder, and one behind unsynced frames a sync of those.
        boolean isDirect = sync && offset > 0 && durable == position && writer.holds(payload);
        writer.prepare(current.segment().tagAt(offset), position, durable, payload);
        long end = current.segment().base() + offset + size;
        if (isDirect) {
            currentBytes = Math.max(currentBytes, writer.writeDurably(current.file(), offset, currentBytes));
            durable = end;
        } else {
            writer.write(current.file(), offset);
        }
        position = end;
        isBlockSealed = isDirect;
        return isDirect;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void sync() {
        sync(true);
    }

    private void sync(boolean movesMark) {
        synchronized (mark) {
            long from;
            long to;
            List<Open> unsynced;
            synchronized (this) {
                if (damage != null) {
                    return;
                }
                checkSound();
                from = durable;
                to = position;
                unsynced = from == to ? List.of() : files.behind(from);
                isBlockSealed = true;
            }
            boolean hasNewName =
                    !unsynced.isEmpty() && unsynced.getLast().segment().base() >= from;
            try {
                for (Open segment : unsynced) {
                    segment.file().sync();
                }
                if (hasNewName) {
                    disk.sync();
                }
                if (hasNewName || movesMark) {
                    mark.moveTo(to);
                }
            } catch (IOException e) {
                // Before the next sync begins: it would succeed, although the system has dropped the blocks.
                throw fail(e);
            }
            synchronized (this) {
                durable = Math.max(durable, to);
            }
        }
    }

    @Override
    public void syncLastAppend() {
        synchronized (mark) {
            try {
                if (isWritable()) {
                    lastAppend.sync();
                }
            } catch (IOException e) {
                throw fail(e);
            }
        }
    }

    @Override
    public void release(long released) {
        try {
            List<Open> needless;
            synchronized (this) {
                needless = failure == null ? files.release(Math.min(released, durable)) : List.of();
            }
            needless.forEach(segment -> segment.file().close());
            for (Open segment : needless) {
                disk.delete(segment.segment().name());
            }
        } catch (IOException e) {
            throw fail(e);
        }
    }

    @Override
    public synchronized long diskBytes() {
        try {
            return files.sizeBytes();
        } catch (IOException e) {
            throw new EngineException("cannot measure the journal in " + disk + ": " + e.getMessage(), e);
        }
    }

    private void checkSound() {
        if (failure != null) {
            throw fail(failure);
        }
        if (damage != null) {
            throw new EngineException(damage);
        }
    }

    private synchronized EngineException fail(IOException cause) {
        if (failure == null) {
            failure = cause;
        }
        return new EngineException("cannot write the journal in " + disk + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        synchronized (mark) {
            try {
                if (isWritable()) {
                    sync();
                }
            } catch (EngineException e) {
                LOG.warn("Writes that were not synced may be lost: {}", e.getMessage());
            }
            synchronized (this) {
                failure = failure == null ? new IOException("it is closed") : failure;
                files.close();
                lastAppend.close();
            }
        }
    }

    private synchronized boolean isWritable() {
        return failure == null;
    }
}
