package io.dotkv.storage.local;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.replica.write.ChangedKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers where recent pages of scans ended in each partition, so that the next page, or the same first page again,
 * seeks only in the partitions from which it returns rows. A bookmark saves work and never changes a result. Bounded;
 * any thread.
 */
final class ScanBookmarks {
    private static final int MAX_BOOKMARKS = 64;
    private static final long MAX_BYTES = 4 << 20;
    private static final long GAP_BYTES = 160;

    private final List<Bookmark> oldestFirst = new ArrayList<>();
    private long bytes;

    /** A moment in the life of a replica. */
    record Version(ChangedKeys changes, long count) {
        static Version now(ChangedKeys changes) {
            return new Version(changes, changes.count());
        }
    }

    /**
     * At this version or a later one, the scan had no row in a partition between two keys.
     *
     * @param after exclusive; empty for the beginning of the scan
     * @param next exclusive; null for its end
     */
    record Gap(Version version, Bytes after, @Nullable Key next) {
        /** The part of it that is behind the previous key of a request and still has no row; empty if unknown. */
        Optional<Gap> renewed(Version now, Requests.Scan request) {
            if (!now.changes.equals(version.changes)
                    || request.range().precedes(request.after(), after)
                    || (next != null && !request.range().precedes(request.after(), next.bytes()))) {
                return Optional.empty();
            }
            return version.changes.since(version.count).map(changed -> {
                Key first = next;
                for (Key key : changed) {
                    if (selects(request, key)
                            && (first == null || request.range().precedes(key.bytes(), first.bytes()))) {
                        first = key;
                    }
                }
                return new Gap(now, request.after(), first);
            });
        }

        private static boolean selects(Requests.Scan request, Key key) {
            return key.bytes().startsWith(request.prefix())
                    && (!key.isReserved() || request.prefix().startsWith(Key.RESERVED))
                    && request.range().contains(key)
                    && request.range().precedes(request.after(), key.bytes());
        }

        private long sizeBytes() {
            return GAP_BYTES + after.length() + (next == null ? 0 : next.bytes().length());
        }
    }

    private record Bookmark(Requests.Scan request, Map<PartitionId, Gap> gaps, long sizeBytes) {}

    /**
     * Removes the bookmark of the nearest earlier page of the same scan, or of the same first page, and returns its
     * gaps, which the caller may change.
     */
    synchronized Map<PartitionId, Gap> take(Requests.Scan request) {
        Comparator<Bookmark> order = Comparator.comparing(each -> each.request.after(), request.range()::compare);
        int nearest = -1;
        for (int index = 0; index < oldestFirst.size(); index++) {
            Bookmark each = oldestFirst.get(index);
            if (each.request.prefix().equals(request.prefix())
                    && each.request.range().equals(request.range())
                    && (each.request.after().isEmpty()
                            || request.range().precedes(each.request.after(), request.after()))
                    && (nearest < 0 || order.compare(each, oldestFirst.get(nearest)) >= 0)) {
                nearest = index;
            }
        }
        return nearest < 0 ? new TreeMap<>() : remove(nearest).gaps;
    }

    /** Remembers the gaps at the end of the page of a request. */
    synchronized void keep(Requests.Scan request, Map<PartitionId, Gap> gaps) {
        Bookmark bookmark = new Bookmark(
                request, gaps, gaps.values().stream().mapToLong(Gap::sizeBytes).sum());
        oldestFirst.add(bookmark);
        bytes += bookmark.sizeBytes;
        while (oldestFirst.size() > MAX_BOOKMARKS || bytes > MAX_BYTES) {
            remove(0);
        }
    }

    private Bookmark remove(int index) {
        Bookmark removed = oldestFirst.remove(index);
        bytes -= removed.sizeBytes;
        return removed;
    }
}
