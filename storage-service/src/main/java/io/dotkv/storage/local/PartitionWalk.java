package io.dotkv.storage.local;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.KeyKinds;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.RowTally;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.local.ScanBookmarks.Gap;
import io.dotkv.storage.local.ScanBookmarks.Version;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaView;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.RowFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads one page of a {@linkplain ScanMode walk}, with one cursor for each partition that it reaches. The partitions
 * without any row of the prefix are kept as the bookmark of a first page, so that a small database needs few cursors.
 * One thread at a time.
 */
final class PartitionWalk implements PageSource {
    private final Requests.Scan request;
    private final Requests.Scan firstPage;
    private final List<Replica> replicas;
    private final ScanBookmarks bookmarks;
    private final Map<PartitionId, Gap> gaps;
    private final List<Version> versions = new ArrayList<>();
    private final long wallMillis;
    private final List<KeyedRow> rows = new ArrayList<>();
    private final Map<PartitionId, DotSet> covered = new TreeMap<>();
    private final Map<PartitionId, RowTally> tallies = new TreeMap<>();
    private int readRows;
    private long readBytes;

    /** @param replicas in ascending order of partition */
    PartitionWalk(Requests.Scan request, List<Replica> replicas, ScanBookmarks bookmarks, long wallMillis) {
        this.request = request;
        this.firstPage = new Requests.Scan(0, Bytes.EMPTY, request.prefix(), 1, Set.of(), 0);
        this.replicas = replicas;
        this.bookmarks = bookmarks;
        this.wallMillis = wallMillis;
        this.gaps = bookmarks.take(firstPage);
        replicas.forEach(
                replica -> versions.add(Version.now(replica.maintenance().changedKeys())));
    }

    @Override
    public RowPage page(List<ShardSnapshot> snapshots) throws DamagedRowException {
        boolean isLast = true;
        for (int index = 0; isLast && index < replicas.size(); index++) {
            for (ShardSnapshot frozen : snapshots) {
                ReplicaView reading = frozen.readings().get(replicas.get(index));
                if (reading != null) {
                    isLast = finishes(index, frozen.snapshot(), reading);
                }
            }
        }
        if (!gaps.isEmpty()) {
            bookmarks.keep(firstPage, gaps);
        }
        return new RowPage(rows, isLast, covered, tallies);
    }

    /** Reads the partition of one replica, and returns whether the page has all the rest of it. */
    private boolean finishes(int index, View view, ReplicaView reading) throws DamagedRowException {
        PartitionId partition = replicas.get(index).partition();
        Bytes after = index == 0 ? request.after() : Bytes.EMPTY;
        DotSet base = reading.clock().base();
        boolean isWhole = true;
        if (!isKnownEmpty(partition, versions.get(index))) {
            try (RowFinder finder = new RowFinder(view, partition, after, request.prefix(), ScanRange.ALL)) {
                Key first = finder.next();
                if (first != null) {
                    if (isFull(readRows, readBytes)) {
                        return false;
                    }
                    isWhole = request.mode() == ScanMode.COUNT
                            ? count(finder, first, partition)
                            : list(finder, first, base);
                } else if (after.isEmpty()) {
                    gaps.put(partition, new Gap(versions.get(index), Bytes.EMPTY, null));
                }
            }
        }
        covered.put(partition, base);
        return isWhole;
    }

    private boolean isKnownEmpty(PartitionId partition, Version now) {
        return gaps.computeIfPresent(
                        partition,
                        (_, gap) -> gap.renewed(now, firstPage)
                                .filter(renewed -> renewed.next() == null)
                                .orElse(null))
                != null;
    }

    private boolean isFull(int rowCount, long bytes) {
        return rowCount >= request.limit() || bytes >= RowPage.FULL_BYTES;
    }

    private boolean list(RowFinder finder, Key first, DotSet base) throws DamagedRowException {
        Key key = first;
        for (; key != null && !isFull(readRows, readBytes); key = finder.next()) {
            rows.add(new KeyedRow(key, KeyKinds.withoutValues(read(finder, key)).fill(base)));
        }
        return key == null;
    }

    private boolean count(RowFinder finder, Key first, PartitionId partition) throws DamagedRowException {
        int rowsBefore = readRows;
        long bytesBefore = readBytes;
        int keys = 0;
        long digest = 0;
        Key last = first;
        Key key = first;
        for (; key != null && !isFull(readRows - rowsBefore, readBytes - bytesBefore); key = finder.next()) {
            Row row = read(finder, key);
            keys += KeyKinds.of(key, row, wallMillis).isEmpty() ? 0 : 1;
            for (Leaf leaf : row.leaves()) {
                digest = mixed(mixed(digest, leaf.dot()), leaf.expiresMillis());
                Renewal renewal = leaf.renewal();
                digest = renewal == null ? digest : mixed(digest, renewal.dot());
            }
            last = key;
        }
        tallies.put(partition, new RowTally(keys, digest, last, key == null));
        return key == null;
    }

    private Row read(RowFinder finder, Key key) throws DamagedRowException {
        byte[] encoded = finder.encodedRow();
        readRows++;
        readBytes += (long) key.bytes().length() + encoded.length;
        return PartitionStore.decode(key, encoded);
    }

    private static long mixed(long digest, Dot dot) {
        return mixed(mixed(mixed(digest, dot.actor().node()), dot.actor().boot()), dot.counter());
    }

    private static long mixed(long digest, long value) {
        long product = (digest + value + 1) * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 29);
    }
}
