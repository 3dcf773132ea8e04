package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The ranks of every few hundredth entry of an {@link OrderIndex}, so that a far rank costs no long walk. They are only
 * in memory: walks add them, and each change of the index keeps them exact.
 */
final class RankSamples {

    /** A walk adds a sample after so many entries. */
    static final int DISTANCE = 512;

    /** Enough for a hundred million entries, or for 8 GB of entries that differ only in their last bytes. */
    private static final long MAX_BYTES = 16 << 20;

    private static final int SAMPLE_BYTES = 64;

    /** A change moves the ranks of the rest of one block, and the offsets of the later blocks. */
    private static final int BLOCK = 256;

    /** A bound, and how many entries are below it. */
    record Sample(Bytes order, long rank) {}

    private static final Sample START = new Sample(Bytes.EMPTY, 0);

    private final List<Bytes> orders = new ArrayList<>(0);
    private long[] ranks = {};
    private long[] offsets = {};
    private long bytes;

    boolean isEmpty() {
        return orders.isEmpty();
    }

    void clear() {
        orders.clear();
        bytes = 0;
    }

    /** An entry has come, for 1, or gone, for -1. */
    void changed(Bytes order, int sign) {
        int index = countUpTo(order);
        for (; index < orders.size() && index % BLOCK != 0; index++) {
            ranks[index] += sign;
        }
        for (; index < orders.size(); index += BLOCK) {
            offsets[index / BLOCK] += sign;
        }
    }

    /** The last sample at or before an order. */
    Sample before(Bytes order) {
        return at(countUpTo(order) - 1);
    }

    /** The last sample at or before a rank. */
    Sample before(long rank) {
        int low = 0;
        for (int high = orders.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (rankAt(middle) <= rank) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return at(low - 1);
    }

    void add(Sample sample) {
        applyOffsets();
        if (ranks.length == orders.size()) {
            ranks = Arrays.copyOf(ranks, Math.max(16, 2 * ranks.length));
            offsets = new long[Math.ceilDiv(ranks.length, BLOCK)];
        }
        int index = countUpTo(sample.order);
        System.arraycopy(ranks, index, ranks, index + 1, orders.size() - index);
        ranks[index] = sample.rank;
        orders.add(index, sample.order);
        bytes += SAMPLE_BYTES + sample.order.length();
        // Removals bring samples together.
        if (orders.size() > 4 * (1 + ranks[orders.size() - 1] / DISTANCE)) {
            thinOut(DISTANCE / 2);
        }
        for (long distance = DISTANCE; bytes > MAX_BYTES; distance *= 2) {
            thinOut(distance);
        }
    }

    private void applyOffsets() {
        for (int block = 0; block < offsets.length; block++) {
            if (offsets[block] != 0) {
                for (int index = block * BLOCK; index < Math.min(orders.size(), (block + 1) * BLOCK); index++) {
                    ranks[index] += offsets[block];
                }
                offsets[block] = 0;
            }
        }
    }

    /** Drops the samples that follow another by less than a distance. */
    private void thinOut(long distance) {
        int kept = 0;
        for (int index = 0; index < orders.size(); index++) {
            if (ranks[index] - (kept == 0 ? 0 : ranks[kept - 1]) >= distance) {
                orders.set(kept, orders.get(index));
                ranks[kept++] = ranks[index];
            } else {
                bytes -= SAMPLE_BYTES + orders.get(index).length();
            }
        }
        orders.subList(kept, orders.size()).clear();
    }

    private long rankAt(int index) {
        return ranks[index] + offsets[index / BLOCK];
    }

    private Sample at(int index) {
        return index < 0 ? START : new Sample(orders.get(index), rankAt(index));
    }

    private int countUpTo(Bytes order) {
        int found = Collections.binarySearch(orders, order);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
