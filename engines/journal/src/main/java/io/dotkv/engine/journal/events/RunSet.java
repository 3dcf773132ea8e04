package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import io.dotkv.storage.api.engine.Engine;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The runs of one kind, the oldest first, and the tombstones that hide parts of them. Immutable. */
final class RunSet {
    static final RunSet EMPTY = new RunSet(List.of(), RangeTombstones.NONE);

    private final List<SortedRun> runs;
    private final RunFilter[] filters;
    private final RangeTombstones tombstones;

    RunSet(List<SortedRun> runs, RangeTombstones tombstones) {
        this.runs = List.copyOf(runs);
        this.filters = runs.stream().map(SortedRun::filter).toArray(RunFilter[]::new);
        this.tombstones = tombstones;
    }

    List<SortedRun> runs() {
        return runs;
    }

    /** @param mayRead whether the disk may be read; else the answer may be {@link Engine#NOT_CACHED} */
    byte @Nullable [] get(EventKind kind, byte[] key, boolean mayRead) {
        long group = RunFilter.groupHash(key);
        BloomFilter.Probe probe = BloomFilter.Probe.of(BloomFilter.hash(key, 0, key.length));
        boolean hasFilters = kind.hasFilter();
        for (int each = filters.length - 1; each >= 0; each--) {
            if (hasFilters
                    ? filters[each].mayContain(group, probe)
                    : runs.get(each).overlaps(key, after(key))) {
                if (!mayRead) {
                    return Engine.NOT_CACHED;
                }
                RunCursor cursor = new RunCursor(runs.get(each), tombstones, after(key));
                if (cursor.seek(key)) {
                    return cursor.entry().isDeletion() ? null : cursor.entry().value();
                }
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
