package io.dotkv.engine.journal.events;

import java.util.List;

/**
 * The filters of up to 64 runs, laid out to be probed together. A table by the hash of a key's group spares the cache
 * misses in runs of other generations and partitions. Immutable.
 */
final class FilterTable {
    static final int MAX_RUNS = Long.SIZE;

    private static final int SLOTS_PER_GROUP = 16;
    private static final int MAX_SLOTS = 1 << 14;

    /** Bit i is set when run i has a group of this slot. */
    private final long[] runsOfGroup;

    /** Of each run the address of its filter, and how many blocks that has. */
    private final long[] filters;

    FilterTable(List<SortedRun> runs) {
        int groups = runs.stream()
                .mapToInt(run -> run.filter().groups().length)
                .max()
                .orElse(0);
        runsOfGroup = new long[Math.min(MAX_SLOTS, Integer.highestOneBit(groups + 1) * SLOTS_PER_GROUP)];
        filters = new long[2 * runs.size()];
        for (int run = 0; run < runs.size(); run++) {
            RunFilter filter = runs.get(run).filter();
            filters[2 * run] = filter.bloom().address();
            filters[2 * run + 1] = filter.bloom().blocks();
            for (int group : filter.groups()) {
                runsOfGroup[group & (runsOfGroup.length - 1)] |= 1L << run;
            }
        }
    }

    static int groupOf(byte[] key) {
        return (int) BloomFilter.hash(key, 0, EventKind.NAMES.groupBytes(key.length));
    }

    /** Bit i is set when run i may have the key. */
    long candidates(byte[] key) {
        BloomFilter.Probe probe = BloomFilter.Probe.of(BloomFilter.hash(key, 0, key.length));
        // The first pass is short and does not branch on what it reads, so that all its cache misses overlap.
        long found = 0;
        for (long left = runsOfGroup[groupOf(key) & (runsOfGroup.length - 1)]; left != 0; left &= left - 1) {
            int run = Long.numberOfTrailingZeros(left);
            found |= probe.beginsIn(probe.blockIn(filters[2 * run], filters[2 * run + 1])) << run;
        }
        for (long left = found; left != 0; left &= left - 1) {
            int run = Long.numberOfTrailingZeros(left);
            if (!probe.isIn(probe.blockIn(filters[2 * run], filters[2 * run + 1]))) {
                found &= ~(1L << run);
            }
        }
        return found;
    }
}
