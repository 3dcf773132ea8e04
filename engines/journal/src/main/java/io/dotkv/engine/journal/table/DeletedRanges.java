package io.dotkv.engine.journal.table;

import io.dotkv.storage.api.engine.Engine;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Range tombstones cut into pieces that do not overlap, so that a cursor finds the one of a key in a search. */
final class DeletedRanges {
    /** From each key on: the address of the newest tombstone, or {@link Entries#NONE}. */
    private final NavigableMap<byte[], Integer> pieces = new TreeMap<>(Arrays::compareUnsigned);

    /** Sorts the list. */
    DeletedRanges(List<RangeTombstone> tombstones) {
        tombstones.sort(Comparator.comparingInt(RangeTombstone::address));
        for (RangeTombstone each : tombstones) {
            pieces.put(each.to(), addressOver(each.to()));
            pieces.subMap(each.from(), each.to()).clear();
            pieces.put(each.from(), each.address());
        }
    }

    /** Adds the ranges of other partitions. */
    void add(DeletedRanges other) {
        pieces.putAll(other.pieces);
    }

    boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** The address of the newest tombstone that covers a key, or {@link Entries#NONE}. */
    int addressOver(byte[] key) {
        Map.Entry<byte[], Integer> piece = pieces.floorEntry(key);
        return piece == null ? Entries.NONE : piece.getValue();
    }

    boolean covers(byte[] key) {
        return addressOver(key) != Entries.NONE;
    }

    /** The first key at or after this one that is not covered. */
    byte[] after(byte[] key) {
        byte[] end = key;
        while (covers(end)) {
            end = Objects.requireNonNull(pieces.higherKey(end));
        }
        return end;
    }

    /** Where the piece begins that covers this key. */
    byte[] startOf(byte[] key) {
        return Objects.requireNonNull(pieces.floorKey(key));
    }

    /** Deletes what they cover, in ascending ranges that do not touch. */
    void applyTo(Engine.Changes changes) {
        byte[] from = pieces.isEmpty() ? null : pieces.firstKey();
        while (from != null) {
            byte[] to = after(from);
            changes.deleteRange(from, to);
            from = pieces.higherKey(to);
        }
    }
}
