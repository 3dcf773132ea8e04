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

    private static final int MAX_SAMPLES = 16_384;
    private static final int MAX_ORDER_BYTES = 256;

    /** An order, and how many entries are below it. */
    record Sample(Bytes order, long rank) {}

    private static final Sample START = new Sample(Bytes.EMPTY, 0);

    private final List<Bytes> orders = new ArrayList<>(0);
    private long[] ranks = {};

    boolean isEmpty() {
        return orders.isEmpty();
    }

    void clear() {
        orders.clear();
    }

    /** An entry has come, for 1, or gone, for -1. */
    void changed(Bytes order, int sign) {
        for (int index = countUpTo(order); index < orders.size(); index++) {
            ranks[index] += sign;
        }
    }

    /** The last sample at or before an order. */
    Sample before(Bytes order) {
        return at(countUpTo(order) - 1);
    }

    /** A last sample at or before a rank. */
    Sample before(long rank) {
        int found = Arrays.binarySearch(ranks, 0, orders.size(), rank);
        return at(found >= 0 ? found : -found - 2);
    }

    void add(Sample sample) {
        if (sample.order.length() > MAX_ORDER_BYTES) {
            return;
        } else if (orders.size() == MAX_SAMPLES) {
            thinOut();
        }
        int index = countUpTo(sample.order);
        if (ranks.length == orders.size()) {
            ranks = Arrays.copyOf(ranks, Math.max(16, 2 * ranks.length));
        }
        System.arraycopy(ranks, index, ranks, index + 1, orders.size() - index);
        ranks[index] = sample.rank;
        orders.add(index, sample.order);
    }

    private void thinOut() {
        int kept = orders.size() / 2;
        for (int index = 0; index < kept; index++) {
            orders.set(index, orders.get(2 * index + 1));
            ranks[index] = ranks[2 * index + 1];
        }
        orders.subList(kept, orders.size()).clear();
    }

    private Sample at(int index) {
        return index < 0 ? START : new Sample(orders.get(index), ranks[index]);
    }

    private int countUpTo(Bytes order) {
        int found = Collections.binarySearch(orders, order);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
