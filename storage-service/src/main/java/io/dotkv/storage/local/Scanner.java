package io.dotkv.storage.local;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.local.ScanBookmarks.Gap;
import io.dotkv.storage.local.ScanBookmarks.Version;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.RowFinder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges the rows of many partitions into one page in the order of the scan, from snapshots. A page ends at its number
 * of rows, and before the row by which it would have more than {@link RowPage#FULL_BYTES}, unless that is its first.
 *
 * <p>Of each partition it knows a key before which there is no row: from the bookmark of the previous page, or from a
 * seek. When the turn of that key comes, it reads the row, and the following ones up to the partition's share of the
 * page. A partition that has given more than its share reads as much again, so that one with all keys needs few seeks.
 * One cursor is open at a time. One thread at a time.
 */
final class Scanner implements PageSource {
    private final Requests.Scan request;
    private final ScanBookmarks bookmarks;
    private final Map<PartitionId, Gap> bookmark;
    private final Map<PartitionId, Version> versions = new TreeMap<>();

    /**
     * Created before the snapshots are taken. They are then newer than those of the bookmark, and have all changes up
     * to the versions.
     */
    Scanner(Requests.Scan request, List<Replica> replicas, ScanBookmarks bookmarks) {
        this.request = request;
        this.bookmarks = bookmarks;
        this.bookmark = bookmarks.take(request);
        replicas.forEach(replica -> versions.put(
                replica.partition(), Version.now(replica.maintenance().changedKeys())));
    }

    /** The first rows behind the given key whose keys begin with the prefix. Called once. */
    @Override
    public RowPage page(List<ShardSnapshot> snapshots) throws DamagedRowException {
        Map<PartitionId, DotSet> covered = new TreeMap<>();
        List<Source> sources = new ArrayList<>();
        for (ShardSnapshot frozen : snapshots) {
            frozen.readings().forEach((replica, reading) -> {
                covered.put(replica.partition(), reading.clock().base());
                sources.add(new Source(frozen.snapshot(), replica.partition(), reading.clock()));
            });
        }
        List<KeyedRow> rows = merge(sources);
        boolean isLast = sources.stream().allMatch(source -> source.next() == null);
        // Also after the last page: other storages can have more, and a scan can be repeated.
        Map<PartitionId, Gap> gaps = new TreeMap<>();
        sources.forEach(source -> gaps.put(source.partition, new Gap(source.version, source.after, source.next())));
        bookmarks.keep(request, gaps);
        return new RowPage(rows, isLast, covered);
    }

    private List<KeyedRow> merge(List<Source> sources) throws DamagedRowException {
        Queue<Source> waiting = new PriorityQueue<>(Comparator.comparing(
                source -> Objects.requireNonNull(source.next()), request.range().order()));
        sources.stream().filter(source -> source.next() != null).forEach(waiting::add);
        List<KeyedRow> rows = new ArrayList<>();
        long bytes = 0;
        while (!waiting.isEmpty() && rows.size() < request.limit()) {
            Source source = waiting.remove();
            StoredRow stored = source.read.peek();
            if (stored == null) {
                source.readMore();
            } else {
                KeyedRow row = new KeyedRow(
                        stored.key,
                        PartitionStore.decode(stored.key, stored.encoded.array())
                                .fill(source.clock));
                bytes += row.sizeBytes();
                if (bytes > RowPage.FULL_BYTES && !rows.isEmpty()) {
                    break;
                }
                rows.add(row);
                source.givenRows++;
                source.givenBytes += row.sizeBytes();
                source.after = source.read.remove().key.bytes();
            }
            if (source.next() != null) {
                waiting.add(source);
            }
        }
        return rows;
    }

    private record StoredRow(Key key, Bytes encoded) {}

    /** The rows of one partition that are not in the page yet. */
    private final class Source {
        private final View view;
        private final PartitionId partition;
        private final DotSet clock;
        private final Version version;
        private final Queue<StoredRow> read = new ArrayDeque<>(1);
        private Bytes after = request.after();
        private int givenRows;
        private long givenBytes;

        /** No unread row is before this key; null if there is none. */
        private @Nullable Key unread;

        Source(View view, PartitionId partition, DotSet clock) {
            this.view = view;
            this.partition = partition;
            this.clock = clock;
            this.version = Objects.requireNonNull(versions.get(partition));
            Optional<Gap> known =
                    Optional.ofNullable(bookmark.get(partition)).flatMap(gap -> gap.renewed(version, request));
            if (known.isPresent()) {
                unread = known.get().next();
            } else {
                try (RowFinder finder = find(request.range())) {
                    unread = finder.next();
                }
            }
        }

        private RowFinder find(ScanRange range) {
            return new RowFinder(view, partition, after, request.prefix(), range);
        }

        /** No row is before this key; null if there is none. */
        @Nullable
        Key next() {
            return read.isEmpty() ? unread : read.element().key;
        }

        /** Reads the row whose turn has come, whatever its size, and small ones behind it. */
        void readMore() {
            Key due = Objects.requireNonNull(unread);
            long roomBytes = Math.max(
                    RowPage.FULL_BYTES / versions.size(), Math.min(givenBytes, RowPage.FULL_BYTES - givenBytes));
            int roomRows =
                    Math.max(request.limit() / versions.size() + 1, Math.min(givenRows, request.limit() - givenRows));
            try (RowFinder finder = find(request.range().from(due))) {
                for (unread = finder.next();
                        unread != null && roomBytes > 0 && read.size() < roomRows;
                        unread = finder.next()) {
                    byte[] encoded = finder.encodedRow();
                    roomBytes -= unread.bytes().length() + encoded.length;
                    if (roomBytes < 0 && !unread.equals(due)) {
                        return;
                    }
                    read.add(new StoredRow(unread, Bytes.wrap(encoded)));
                }
            }
        }
    }
}
