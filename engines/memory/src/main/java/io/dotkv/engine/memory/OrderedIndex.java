package io.dotkv.engine.memory;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The ids of all keys by the order of the keys: {@link IndexLeaf leaves} that divide the key space, and a skip list of
 * them on the heap. Adding a key appends a word to a leaf and reads no other key.
 *
 * <p>Leaves that are split or merged are replaced by copies. A reader that is still in an old one finds all keys of its
 * epoch there. Any thread calls {@link #leafOf} and {@link #leafBefore}; the rest is the writer's.
 */
final class OrderedIndex {
    private static final int MOST_IN_A_COPY = IndexLeaf.ENTRIES * 3 / 4;
    private static final int FEW = IndexLeaf.ENTRIES / 8;

    /** A sorted batch finds its next leaf sooner by so many steps from the last one than by a search. */
    private static final int MOST_STEPS = 6;

    private final Pages pages;
    private final Slabs slabs;
    private final Epochs epochs;
    private final IntFunction<byte[]> keyOfId;
    private final ConcurrentSkipListMap<byte[], IndexLeaf> leaves =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    private @Nullable IndexLeaf finger;

    private byte[] greatest = new byte[0];

    /** How many keys in a row were found in the leaf of the finger. */
    private int run;

    @SuppressWarnings("ArrayRecordComponent") // It is never compared as a whole.
    private record Keyed(byte[] key, long entry) {}

    OrderedIndex(Pages pages, Slabs slabs, Epochs epochs, IntFunction<byte[]> keyOfId) {
        this.pages = pages;
        this.slabs = slabs;
        this.epochs = epochs;
        this.keyOfId = keyOfId;
    }

    /** The leaf whose range has the key; null while no key was ever added. */
    @Nullable
    IndexLeaf leafOf(byte[] key) {
        // A search that overlaps a split or a merge can miss the new leaf.
        Map.Entry<byte[], IndexLeaf> found;
        do {
            found = leaves.floorEntry(key);
        } while (found != null && !found.getValue().endsAfter(key));
        return found == null ? null : found.getValue();
    }

    /** The leaf whose range has the keys just below this one; null when there are none. */
    @Nullable
    IndexLeaf leafBefore(byte[] key) {
        Map.Entry<byte[], IndexLeaf> found;
        do {
            found = leaves.lowerEntry(key);
        } while (found != null && !found.getValue().endsAfter(key) && !Arrays.equals(found.getValue().high, key));
        return found == null ? null : found.getValue();
    }

    /** Whether a key is greater than all that were ever added, as each is while a sorted file is loaded. */
    boolean isAboveAll(byte[] key) {
        return Arrays.compareUnsigned(key, greatest) > 0;
    }

    void add(byte[] key, int id) {
        IndexLeaf leaf = find(key);
        if (isAboveAll(key)) {
            leaf = leaf.keys < IndexLeaf.ENTRIES - FEW ? leaf : beginAbove(leaf, key);
            greatest = key.clone();
        }
        if (leaf.isFull()) {
            makeRoom(leaf, key);
            leaf = find(key);
        }
        leaf.append(IndexLeaf.entry(IndexLeaf.abbreviate(key, leaf.prefix), id));
    }

    void remove(byte[] key, int id) {
        IndexLeaf leaf = find(key);
        leaf.strike(id);
        if (leaf.keys <= FEW) {
            IndexLeaf previous = leaf.previous;
            IndexLeaf next = leaf.next;
            if (previous != null && previous.keys + leaf.keys <= MOST_IN_A_COPY) {
                merge(previous, leaf);
            } else if (next != null && leaf.keys + next.keys <= MOST_IN_A_COPY) {
                merge(leaf, next);
            }
        }
    }

    private IndexLeaf find(byte[] key) {
        IndexLeaf leaf = finger != null && Arrays.compareUnsigned(finger.low, key) <= 0 ? finger : null;
        int steps = 0;
        while (leaf != null && !leaf.endsAfter(key)) {
            leaf = ++steps <= MOST_STEPS ? leaf.next : null;
        }
        run = leaf != null && steps == 0 ? Math.min(run + 1, IndexLeaf.ENTRIES) : 0;
        if (leaf == null) {
            leaf = leafOf(key);
        }
        if (leaf == null) {
            leaf = copy(new byte[0], null, 0, new long[0]);
            leaves.put(leaf.low, leaf);
        }
        finger = leaf;
        return leaf;
    }

    /** Begins a leaf for a key above all others. That needs no order among those of the last leaf. */
    private IndexLeaf beginAbove(IndexLeaf last, byte[] key) {
        byte[] separator = Arrays.copyOf(key, Arrays.mismatch(greatest, key) + 1);
        IndexLeaf begun = copy(separator, null, 0, new long[0]);
        replace(last, last, copy(last.low, separator, last.prefix, last.sortedEntries()), begun);
        return begun;
    }

    private void makeRoom(IndexLeaf full, byte[] key) {
        long[] entries = full.sortedEntries();
        if (entries.length <= MOST_IN_A_COPY) {
            replace(full, full, copy(full.low, full.high, full.prefix, entries));
            return;
        }
        // Keys that come in ascending order would leave half-empty leaves behind.
        boolean isAscending = run >= FEW
                && IndexLeaf.abbreviate(key, full.prefix) >= IndexLeaf.abbreviationOf(entries[entries.length - 1]);
        int cut = isAscending ? entries.length - FEW : entries.length / 2;
        sortByKey(entries, IndexLeaf.startOfTies(entries, cut - 1), IndexLeaf.endOfTies(entries, cut));
        byte[] above = keyOf(entries[cut]);
        byte[] separator = Arrays.copyOf(above, Arrays.mismatch(keyOf(entries[cut - 1]), above) + 1);
        replace(
                full,
                full,
                copy(full.low, separator, full.prefix, Arrays.copyOfRange(entries, 0, cut)),
                copy(separator, full.high, full.prefix, Arrays.copyOfRange(entries, cut, entries.length)));
    }

    private void sortByKey(long[] entries, int from, int to) {
        Keyed[] keyed = new Keyed[to - from];
        Arrays.setAll(keyed, index -> new Keyed(keyOf(entries[from + index]), entries[from + index]));
        Arrays.sort(keyed, Comparator.comparing(Keyed::key, Arrays::compareUnsigned));
        for (int index = from; index < to; index++) {
            entries[index] = keyed[index - from].entry;
        }
    }

    private void merge(IndexLeaf left, IndexLeaf right) {
        int prefix = IndexLeaf.commonPrefix(left.low, right.high);
        long[] entries = LongStream.concat(
                        LongStream.of(abbreviated(left.entries(), left.prefix, prefix)),
                        LongStream.of(abbreviated(right.entries(), right.prefix, prefix)))
                .toArray();
        replace(left, right, copy(left.low, right.high, prefix, entries));
    }

    /** A new leaf. It takes a longer prefix only when abbreviations often tie, since that reads all its keys. */
    private IndexLeaf copy(byte[] low, byte @Nullable [] high, int prefix, long[] entries) {
        int ties = 0;
        for (int index = 1; index < entries.length; index++) {
            ties += IndexLeaf.abbreviationOf(entries[index - 1]) == IndexLeaf.abbreviationOf(entries[index]) ? 1 : 0;
        }
        int chosen = ties > entries.length / 2 ? IndexLeaf.commonPrefix(low, high) : prefix;
        IndexLeaf leaf = new IndexLeaf(low, high, chosen, pages, slabs.allocateLeaf());
        for (long entry : abbreviated(entries, prefix, chosen)) {
            leaf.append(entry);
        }
        return leaf;
    }

    private long[] abbreviated(long[] entries, int oldPrefix, int prefix) {
        for (int index = 0; index < entries.length && prefix != oldPrefix; index++) {
            entries[index] = IndexLeaf.entry(
                    IndexLeaf.abbreviate(keyOf(entries[index]), prefix), IndexLeaf.idOf(entries[index]));
        }
        return entries;
    }

    /** Replaces one leaf, or two neighbours. At each step the skip list has a leaf for every key. */
    private void replace(IndexLeaf first, IndexLeaf last, IndexLeaf... copies) {
        IndexLeaf following = last.next;
        for (int index = copies.length - 1; index >= 0; index--) {
            link(copies[index], following);
            following = copies[index];
            leaves.put(following.low, following);
        }
        link(first.previous, copies[0]);
        retire(first);
        if (!last.equals(first)) {
            leaves.remove(last.low);
            retire(last);
        }
        finger = copies[0];
    }

    private static void link(@Nullable IndexLeaf left, @Nullable IndexLeaf right) {
        if (left != null) {
            left.next = right;
        }
        if (right != null) {
            right.previous = left;
        }
    }

    private void retire(IndexLeaf leaf) {
        long address = leaf.address;
        epochs.retire(() -> slabs.free(address));
    }

    private byte[] keyOf(long entry) {
        return keyOfId.apply(IndexLeaf.idOf(entry));
    }
}
