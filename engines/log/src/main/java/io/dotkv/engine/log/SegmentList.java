package io.dotkv.engine.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The segments of the log at one moment: at least one, the oldest first, with consecutive numbers. */
final class SegmentList {
    final List<Segment> all;

    private final long first;

    /** Snapshots and cursors that read it, and one while it is the present list; guarded by {@link Segments}. */
    int users = 1;

    SegmentList(List<Segment> all) {
        this.all = List.copyOf(all);
        this.first = all.getFirst().number;
    }

    Location locate(byte[] indexed) {
        return Location.decode(indexed, first);
    }

    /** Null for a location that the index gave before its segment was merged. */
    @Nullable
    Segment find(Location location) {
        long index = location.segment() - first;
        return index < all.size() ? all.get((int) index) : null;
    }

    Segment of(Location location) {
        return all.get((int) (location.segment() - first));
    }

    /** Without the hint files. */
    long bytes() {
        return all.stream().mapToLong(segment -> segment.bytes).sum();
    }
}
