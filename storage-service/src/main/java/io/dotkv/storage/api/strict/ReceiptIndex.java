package io.dotkv.storage.api.strict;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells which {@linkplain ReceiptPages pages} of a partition can hold the receipt of an id. Consecutive pages share a
 * Bloom filter, so it takes about five bytes for each receipt, and a new id nearly never causes a read.
 *
 * <p>One thread. Times are monotonic.
 */
public final class ReceiptIndex {
    private static final int FILTER_IDS = Group.MAX_RECEIPTS;
    private static final double FALSE_POSITIVES = 1e-6;

    /** Four million ids, in 20 MB. */
    private static final int MOST_SEGMENTS = 1024;

    private final List<Segment> segments = new ArrayList<>();

    private static final class Segment {
        private final BloomFilter<Long> filter = BloomFilter.create(Funnels.longFunnel(), FILTER_IDS, FALSE_POSITIVES);
        private final List<Key> pages = new ArrayList<>();
        private int ids;
        private long untilMillis = Long.MIN_VALUE;
    }

    /** Adds a page. It is known until the time of all its receipts has passed. */
    public void add(Key page, List<Receipt> receipts, long nowMillis) {
        if (receipts.isEmpty()) {
            return;
        }
        if (segments.isEmpty() || segments.getLast().ids + receipts.size() > FILTER_IDS) {
            segments.add(new Segment());
        }
        Segment segment = segments.getLast();
        segment.pages.add(page);
        segment.ids += receipts.size();
        for (Receipt receipt : receipts) {
            segment.filter.put(ReceiptPages.hash(page.bytes(), receipt.id()));
            segment.untilMillis =
                    Math.max(segment.untilMillis, nowMillis + receipt.id().keepMillis());
        }
    }

    /** The pages of a group among which are all that have the id. */
    public List<Key> pagesWith(Key group, TransactionId id) {
        Bytes prefix = ReceiptPages.prefixOf(group);
        Long hash = ReceiptPages.hash(prefix, id);
        return segments.stream()
                .filter(segment -> segment.filter.mightContain(hash))
                .flatMap(segment -> segment.pages.stream())
                .filter(page -> page.bytes().startsWith(prefix))
                .toList();
    }

    /** Forgets the pages whose time has passed. */
    public void dropOld(long nowMillis) {
        segments.removeIf(segment -> segment.untilMillis < nowMillis);
    }

    /** Whether no further page should be made. */
    public boolean isFull() {
        return segments.size() >= MOST_SEGMENTS;
    }
}
