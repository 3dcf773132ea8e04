package io.dotkv.engine.journal.events;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses what to merge. It is size-tiered and ends early: a run that is full is never merged again, so an entry is
 * copied a fixed number of times however many there are. Only neighbours in age are merged.
 */
record MergePolicy(EventKind kind, EventSettings settings) {
    /** Log records mostly leave before so many more runs have come, and are then never copied. */
    private static final int LOG_PATIENCE = 4;

    /** A run is rewritten when less than one in so many of its entries is left. */
    private static final int SPARSE = 4;

    /** Unless it has less than this part of a full run: the next merge of its level will take it. */
    private static final int SMALL = 64;

    /** A batch counts as this part of a full run at least, so that merges end when batches are small. */
    private static final int LEAST_STEP = 1024;

    /** A merge that frees nothing takes at most this part of the free disk, which the engine behind needs too. */
    private static final int FREE_PART = 8;

    /**
     * The next runs to merge, the oldest first; none when nothing is due. One merge at a time for each level, and none
     * that could take more than half of the free disk.
     */
    List<LiveRun> due(List<LiveRun> runs, long freeBytes) {
        Set<Integer> busy = new TreeSet<>();
        runs.stream().filter(LiveRun::isMerging).forEach(run -> busy.add(run.level()));
        List<LiveRun> chosen = new ArrayList<>();
        long entries = 0;
        for (LiveRun run : runs) {
            boolean isFree = run.canBeMerged() && !busy.contains(run.level());
            if (isFree && isWasteful(run) && fits(List.of(run), freeBytes / 2)) {
                return List.of(run);
            }
            boolean joins = isFree && run.run().entries() < settings.fullEntries();
            if (!joins || (!chosen.isEmpty() && chosen.getLast().level() != run.level())) {
                chosen.clear();
                entries = 0;
            }
            if (joins) {
                chosen.add(run);
                entries += run.entries();
                boolean isEnough = chosen.size() == fanout(run.level()) || entries >= settings.fullEntries();
                if (isEnough && fits(chosen, freeBytes / FREE_PART)) {
                    return chosen;
                } else if (isEnough) {
                    chosen.clear();
                    entries = 0;
                }
            }
        }
        return List.of();
    }

    /** Whether what is left of these runs takes less than so many bytes. */
    static boolean fits(List<LiveRun> inputs, long bytes) {
        return inputs.stream().mapToLong(LiveRun::bytes).sum() < bytes;
    }

    private int fanout(int level) {
        return kind == EventKind.LOG && level == 0 ? LOG_PATIENCE * settings.fanout() : settings.fanout();
    }

    private boolean isWasteful(LiveRun run) {
        long all = run.run().entries();
        return run.run().lacksFilter() || (run.entries() * SPARSE < all && all * SMALL >= settings.fullEntries());
    }

    /** How many entries each merge copies with a batch of so many: it ends before its level has filled again. */
    long step(long batchEntries) {
        return settings.fanout() * Math.max(batchEntries, Math.ceilDiv(settings.fullEntries(), LEAST_STEP));
    }
}
