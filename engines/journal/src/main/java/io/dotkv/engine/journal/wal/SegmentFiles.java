package io.dotkv.engine.journal.wal;

import com.google.common.collect.Iterables;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.ports.RandomSource;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The files of a journal: those in use, and a few released ones, which keep their names until they are used again.
 * Guarded by the journal.
 */
final class SegmentFiles {
    private static final int MOST_SPARES = 4;

    private final Disk disk;
    private final long segmentBytes;
    private final RandomSource nonces;
    private final List<Open> used = new ArrayList<>();
    private final Deque<Open> spares = new ArrayDeque<>();

    record Open(JournalSegment segment, DiskFile file) {}

    SegmentFiles(Disk disk, long segmentBytes, RandomSource nonces) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.nonces = nonces;
    }

    /** Takes over a segment that was found at the start, oldest first. */
    void adopt(JournalSegment segment) throws IOException {
        used.add(new Open(segment, disk.open(segment.name())));
    }

    /** Starts a segment. Its name is not durable yet. One of the same base holds nothing, and gives its file. */
    Open begin(long base) throws IOException {
        JournalSegment segment = new JournalSegment(base, nonces.nextLong());
        Open old = !used.isEmpty() && used.getLast().segment.base() == base ? used.removeLast() : spares.poll();
        used.add(new Open(segment, old == null ? disk.open(segment.name()) : old.file));
        if (old != null) {
            disk.rename(old.segment.name(), segment.name());
        }
        return used.getLast();
    }

    /** Those that have bytes behind a position, oldest first. */
    List<Open> behind(long position) {
        int first = used.size() - 1;
        while (first > 0 && used.get(first).segment.base() > position) {
            first--;
        }
        return List.copyOf(used.subList(Math.max(0, first), used.size()));
    }

    /**
     * Frees the segments before the one that holds the frame of a durable position. That one stays to show that the
     * journal reaches the position: the name of the next may still be lost.
     *
     * @return those that are not worth keeping, to be deleted
     */
    List<Open> release(long position) throws IOException {
        List<Open> needless = new ArrayList<>();
        while (used.size() > 1 && used.get(1).segment.base() < position) {
            boolean isKept = spares.size() < MOST_SPARES && used.getFirst().file.size() <= segmentBytes;
            (isKept ? spares : needless).add(used.removeFirst());
        }
        return needless;
    }

    long sizeBytes() throws IOException {
        long bytes = 0;
        for (Open open : Iterables.concat(used, spares)) {
            bytes += open.file.size();
        }
        return bytes;
    }

    void close() {
        used.forEach(open -> open.file.close());
        spares.forEach(open -> open.file.close());
    }
}
