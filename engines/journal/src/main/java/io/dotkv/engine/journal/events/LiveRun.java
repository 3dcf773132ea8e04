package io.dotkv.engine.journal.events;

import java.util.BitSet;
import java.util.List;

/** A run as the writer sees it: how much of it no tombstone hides, and whether a merge has taken it. One thread. */
final class LiveRun {
    private final SortedRun run;
    private final BitSet partitions = new BitSet();
    private List<RunSection> sections;
    private long entries;
    private boolean isMerging;

    LiveRun(SortedRun run, RangeTombstones tombstones) {
        this.run = run;
        this.sections = run.sections();
        hide(tombstones);
    }

    /** Forgets the sections that are hidden as a whole. */
    void hide(RangeTombstones tombstones) {
        sections = sections.stream()
                .filter(section -> !tombstones.hides(section, run.info()))
                .toList();
        entries = 0;
        partitions.clear();
        for (RunSection section : sections) {
            entries += section.entries();
            partitions.set(section.partition());
        }
    }

    SortedRun run() {
        return run;
    }

    int level() {
        return run.info().level();
    }

    List<RunSection> sections() {
        return sections;
    }

    /** Of the sections that are not hidden. */
    long entries() {
        return entries;
    }

    /** About what these take of its file. */
    long bytes() {
        return (long) ((double) run.info().fileBytes() * entries / Math.max(1, run.entries()));
    }

    EventManifest.Entry manifestEntry() {
        return new EventManifest.Entry(run.info(), (BitSet) partitions.clone());
    }

    /** Whether the tombstone may hide something of it. */
    boolean needs(RangeTombstones.Range range) {
        return run.info().sequence() < range.sequence() && run.overlaps(range.from(), range.to());
    }

    boolean isMerging() {
        return isMerging;
    }

    void setMerging(boolean isMerging) {
        this.isMerging = isMerging;
    }

    boolean canBeMerged() {
        return !isMerging && !run.file().isDamaged();
    }
}
