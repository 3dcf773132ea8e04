package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.Addition;
import io.dotkv.kernel.types.ElementLeaves;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The leaves of a row that stay beyond their expiry, unseen by readers, because they may be attempts of the same write
 * as a leaf that lives longer. They go with that leaf.
 *
 * <p>When one attempt of a write is gone, the replicas remove the others. That is right after a delete, and wrong after
 * an expiry that a renewal has lifted for another attempt. A row does not tell the two apart, so the second must not
 * happen.
 */
public final class KeptAttempts {
    private final Row row;

    /** Empty if no leaf can be kept, as in nearly all rows. */
    private final Map<Bytes, List<Leaf>> byPath;

    public KeptAttempts(Row row) {
        this.row = row;
        this.byPath = haveSeveralActorsAndExpiries(row.leaves())
                ? row.leaves().stream().collect(Collectors.groupingBy(Leaf::path))
                : Map.of();
    }

    private static boolean haveSeveralActorsAndExpiries(List<Leaf> ascending) {
        if (ascending.size() < 2) {
            return false;
        }
        Leaf first = ascending.getFirst();
        return !first.dot().actor().equals(ascending.getLast().dot().actor())
                && ascending.stream().anyMatch(leaf -> leaf.expiresMillis() != first.expiresMillis());
    }

    /** When the leaf leaves the row; 0 for never. That is the last expiry of all that may be attempts of its write. */
    public long expiryOf(Leaf leaf) {
        long lastMillis = leaf.expiresMillis();
        for (Leaf other : byPath.getOrDefault(leaf.path(), List.of())) {
            if (lastMillis != 0 && !other.isExpiredAt(lastMillis) && mayBeOneWrite(leaf, other)) {
                lastMillis = other.expiresMillis();
            }
        }
        return lastMillis;
    }

    /** Of an expiring leaf, and one at its path. The attempts of a push can have different places in the list. */
    private static boolean mayBeOneWrite(Leaf expiring, Leaf other) {
        return !expiring.dot().actor().equals(other.dot().actor())
                && (other.expiresMillis() != 0 || other.renewal() != null || expiring.renewal() != null)
                && (expiring.payload().equals(other.payload()) || ElementLeaves.kindOf(other) == Kind.LIST)
                && !Addition.isCounter(other.path());
    }

    /** The row without the leaves that have left it at this time. */
    public Row remainingAt(long wallMillis) {
        return new Row(
                row.leaves().stream()
                        .filter(leaf ->
                                !leaf.expiring(expiryOf(leaf), leaf.renewal()).isExpiredAt(wallMillis))
                        .toList(),
                row.context());
    }
}
