package io.dotkv.engine.journal.wal;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Replays a journal up to the first frame that is missing or invalid, and changes no file.
 *
 * <p>The loss of power leaves any of the unsynced frames, so a valid frame behind the end proves nothing by itself. It
 * is damage when that frame, or the mark, says that more had been durable.
 */
final class JournalReplay {
    private final Disk disk;
    private final List<JournalSegment> segments;
    private final long from;
    private long end;

    /** How far the journal is known to have been written, and to have been durable. */
    private long written;

    private long durable;
    private @Nullable String unreadable;

    JournalReplay(Disk disk, List<JournalSegment> segments, long marked, long from) {
        this.disk = disk;
        this.segments = segments;
        this.from = from;
        end = from;
        written = marked;
        durable = marked;
    }

    /** Returns the position of the last payload. */
    long replay(ObjLongConsumer<MemorySegment> payloads) throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            long nextBase = i + 1 < segments.size() ? segments.get(i + 1).base() : Long.MAX_VALUE;
            if (nextBase > from) {
                try (DiskFile file = disk.open(segments.get(i).name())) {
                    // A process that was killed leaves frames that are only in the system's cache.
                    file.sync();
                    read(segments.get(i), file, nextBase, payloads);
                }
            }
        }
        return end;
    }

    private void read(JournalSegment segment, DiskFile file, long nextBase, ObjLongConsumer<MemorySegment> payloads) {
        try {
            SegmentReader reader = new SegmentReader(segment, file);
            Frame frame;
            while (segment.base() <= end && end < nextBase && (frame = reader.after(end)) != null) {
                payloads.accept(frame.payload(), frame.position());
                end = frame.position();
                written = Math.max(written, end);
            }
            written = Math.max(written, segment.base());
            long position = written < from ? segment.base() : end;
            while (end < nextBase && (frame = reader.anyBehind(position)) != null) {
                position = frame.position();
                written = Math.max(written, position);
                durable = Math.max(durable, frame.durable());
            }
        } catch (IOException e) {
            unreadable = segment.name() + " cannot be read: " + e.getMessage();
        }
    }

    /** What is wrong, after the replay; null when all is there that was synced. */
    @Nullable
    String damage() {
        String journal = "the journal in " + disk;
        if (unreadable != null) {
            return journal + " is damaged: " + unreadable;
        }
        if (durable > end) {
            return journal + " is damaged: it was synced up to position " + durable + ", and can be read only up to "
                    + end;
        }
        return written < from ? journal + " is missing or older than the data: it ends before position " + from : null;
    }
}
