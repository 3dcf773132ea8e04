package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.EngineException;
import java.util.List;
import java.util.function.Function;

/**
 * The present {@link SegmentList}, and the older ones that snapshots and cursors still read. The file of a segment is
 * closed when no list in use has it. Any thread.
 *
 * <p>A segment enters the list before the index points to it, and leaves it after the index has ceased to. So a view of
 * the index that is taken while the list cannot change points only into that list.
 */
final class Segments {
    private volatile SegmentList present;
    private int open;
    private boolean closed;

    Segments(List<Segment> all) {
        present = listOf(all);
    }

    private SegmentList listOf(List<Segment> all) {
        for (Segment segment : all) {
            open += segment.lists++ == 0 ? 1 : 0;
        }
        return new SegmentList(all);
    }

    SegmentList present() {
        return present;
    }

    void replace(List<Segment> all) {
        SegmentList before = present;
        synchronized (this) {
            present = listOf(all);
        }
        release(before);
    }

    /** Makes a reader of the present list, which is to {@link #release} it. */
    synchronized <T> T pin(Function<SegmentList, T> reader) {
        if (closed) {
            throw new EngineException("the engine is closed");
        }
        return pin(present, reader);
    }

    /** Makes a further reader of a list that is in use. */
    synchronized <T> T pin(SegmentList list, Function<SegmentList, T> reader) {
        if (list.users == 0) {
            throw new EngineException("the snapshot is closed");
        }
        T made = reader.apply(list);
        list.users++;
        return made;
    }

    void release(SegmentList list) {
        // Closing the last descriptor of a deleted file frees its blocks, for which readers must not wait.
        unused(list).forEach(segment -> segment.file.close());
    }

    private synchronized List<Segment> unused(SegmentList list) {
        if (--list.users > 0) {
            return List.of();
        }
        list.all.forEach(segment -> segment.lists--);
        List<Segment> unused =
                list.all.stream().filter(segment -> segment.lists == 0).toList();
        open -= unused.size();
        return unused;
    }

    /** Whether a deleted segment is still read, and so still takes room on the disk. */
    synchronized boolean holdsDeleted() {
        return open > present.all.size();
    }

    synchronized void close() {
        if (!closed) {
            closed = true;
            release(present);
        }
    }
}
