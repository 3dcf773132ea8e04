package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import com.google.common.collect.Lists;
import io.dotkv.storage.api.engine.Engine;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The runs of one kind, the oldest first, and the tombstones that hide parts of them. Immutable. */
final class RunSet {
    private final List<SortedRun> runs;
    private final RangeTombstones tombstones;

    /** None for a kind without filters. */
    private final FilterTable[] filters;

    RunSet(EventKind kind, List<SortedRun> runs, RangeTombstones tombstones) {
        this.runs = List.copyOf(runs);
        this.tombstones = tombstones;
        this.filters = Lists.partition(kind.hasFilter() ? runs : List.of(), FilterTable.MAX_RUNS).stream()
                .map(FilterTable::new)
                .toArray(FilterTable[]::new);
    }

    List<SortedRun> runs() {
        return runs;
    }

    /** @param mayRead whether the disk may be read; else the answer may be {@link Engine#NOT_CACHED} */
    byte @Nullable [] get(byte[] key, boolean mayRead) {
        for (int table = Math.ceilDiv(runs.size(), FilterTable.MAX_RUNS) - 1; table >= 0; table--) {
            long candidates = filters.length == 0 ? overlapping(table, key) : filters[table].candidates(key);
            if (candidates != 0 && !mayRead) {
                return Engine.NOT_CACHED;
            }
            RunBlock entry = candidates == 0 ? null : newest(table, candidates, key);
            if (entry != null) {
                return entry.isDeletion() ? null : entry.value();
            }
        }
        return null;
    }

    private long overlapping(int table, byte[] key) {
        int first = table * FilterTable.MAX_RUNS;
        long candidates = 0;
        for (int run = first; run < Math.min(runs.size(), first + FilterTable.MAX_RUNS); run++) {
            candidates |= runs.get(run).overlaps(key, after(key)) ? 1L << (run - first) : 0;
        }
        return candidates;
    }

    private @Nullable RunBlock newest(int table, long candidates, byte[] key) {
        for (long left = candidates; left != 0; left ^= Long.highestOneBit(left)) {
            int run = table * FilterTable.MAX_RUNS + Long.numberOfTrailingZeros(Long.highestOneBit(left));
            RunCursor cursor = new RunCursor(runs.get(run), tombstones, after(key));
            if (cursor.seek(key)) {
                return cursor.entry();
            }
        }
        return null;
    }

    /** The next key that there can be. */
    static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    MergingCursor cursor(byte[] from, byte[] to) {
        return new MergingCursor(
                runs.stream().filter(run -> run.overlaps(from, to)).toList(), tombstones, to);
    }

    /** The size of the sections that begin in the range and are not hidden. */
    long bytesWithin(byte[] from, byte[] to) {
        long bytes = 0;
        for (SortedRun run : runs) {
            for (RunSection section :
                    run.sections().subList(run.sectionFrom(from), run.sections().size())) {
                if (compareUnsigned(section.first(), to) >= 0) {
                    break;
                }
                bytes += tombstones.hides(section, run.info()) ? 0 : section.blockBytes();
            }
        }
        return bytes;
    }

    long fileBytes() {
        return runs.stream().mapToLong(run -> run.info().fileBytes()).sum();
    }
}
