package io.dotkv.storage.cache;

import java.util.Map;
import java.util.TreeMap;

/** The bytes of keys by their rank. Buckets double their width whenever too many are in use. One thread at a time. */
final class RankHistogram {
    private static final int MAX_BUCKETS = 2_048;

    private TreeMap<Long, Long> buckets = new TreeMap<>();
    private int shift;
    private long totalBytes;

    void add(long rank, long bytes) {
        totalBytes += bytes;
        buckets.merge(rank >> shift, bytes, Long::sum);
        while (buckets.size() > MAX_BUCKETS) {
            TreeMap<Long, Long> wider = new TreeMap<>();
            buckets.forEach((bucket, sum) -> wider.merge(bucket >> 1, sum, Long::sum));
            buckets = wider;
            shift++;
        }
    }

    long totalBytes() {
        return totalBytes;
    }

    /** What selects so many bytes of the lowest ranks, when the keys are seen again. */
    Cutoff lowest(long bytes) {
        long below = 0;
        for (Map.Entry<Long, Long> bucket : buckets.entrySet()) {
            if (below + bucket.getValue() >= bytes) {
                return new Cutoff(shift, bucket.getKey(), below, bytes - below);
            }
            below += bucket.getValue();
        }
        return new Cutoff(shift, Long.MAX_VALUE, below, 0);
    }

    /** Takes the keys below one bucket, and some in it. Both have a quota, because keys come and change meanwhile. */
    static final class Cutoff {
        private final int shift;
        private final long bucket;
        private long belowBytes;
        private long withinBytes;

        private Cutoff(int shift, long bucket, long belowBytes, long withinBytes) {
            this.shift = shift;
            this.bucket = bucket;
            this.belowBytes = belowBytes;
            this.withinBytes = withinBytes;
        }

        boolean takes(long rank, long bytes) {
            if ((rank >> shift) < bucket && belowBytes > 0) {
                belowBytes -= bytes;
                return true;
            } else if ((rank >> shift) <= bucket && withinBytes > 0) {
                withinBytes -= bytes;
                return true;
            }
            return false;
        }
    }
}
