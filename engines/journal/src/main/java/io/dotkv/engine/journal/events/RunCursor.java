package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import org.jspecify.annotations.Nullable;

/**
 * Walks the entries of one run that no tombstone hides, deletions among them, up to a bound. It reads no section that
 * is hidden or out of range, and holds two blocks. One thread at a time.
 */
final class RunCursor {
    private final SortedRun run;
    private final RangeTombstones tombstones;
    private final byte[] to;
    private final RunBlock index = new RunBlock();
    private final RunBlock block = new RunBlock();
    private int sectionIndex;
    private long nextBlockAt;

    /** Below this key all entries of the section are visible; null when that holds to its end. */
    private byte @Nullable [] limit;

    RunCursor(SortedRun run, RangeTombstones tombstones, byte[] to) {
        this.run = run;
        this.tombstones = tombstones;
        this.to = to;
    }

    /** At the present entry, until the cursor moves. */
    RunBlock entry() {
        return block;
    }

    /** Moves to the first entry at or after the key; false when there is none. */
    boolean seek(byte[] key) {
        byte[] target = key;
        while (true) {
            target = tombstones.firstVisible(target, run.info());
            sectionIndex = run.sectionFrom(target);
            if (sectionIndex == run.sections().size() || compareUnsigned(target, to) >= 0) {
                return false;
            }
            RunSection section = run.sections().get(sectionIndex);
            if (compareUnsigned(section.first(), target) > 0) {
                target = section.first();
                continue;
            }
            enter(section, target);
            if (isVisible()) {
                return true;
            }
            target = block.key();
        }
    }

    /** The target is visible, and within the section. */
    private void enter(RunSection section, byte[] target) {
        nextBlockAt = section.position();
        if (section.indexBytes() == 0) {
            load(section.blockBytes());
        } else {
            index.load(run.file(), section.position() + section.blockBytes(), section.indexBytes());
            while (index.next() && index.compareKey(target) < 0) {
                nextBlockAt += indexedBytes();
            }
            load(indexedBytes());
        }
        boolean hasEntry = block.next();
        while (hasEntry && block.compareKey(target) < 0) {
            hasEntry = block.next();
        }
        byte[] tombstone = tombstones.nextStart(target);
        byte[] nearest = tombstone != null && compareUnsigned(tombstone, to) < 0 ? tombstone : to;
        limit = compareUnsigned(nearest, section.last()) > 0 ? null : nearest;
    }

    private int indexedBytes() {
        return index.intValue();
    }

    private void load(int size) {
        block.load(run.file(), nextBlockAt, size);
        nextBlockAt += size;
    }

    private boolean isVisible() {
        return limit == null || block.compareKey(limit) < 0;
    }

    /** Only from an entry. */
    boolean next() {
        if (block.next() || nextBlock()) {
            return isVisible() || seek(block.key());
        }
        return sectionIndex + 1 < run.sections().size()
                && seek(run.sections().get(sectionIndex + 1).first());
    }

    private boolean nextBlock() {
        if (run.sections().get(sectionIndex).indexBytes() == 0 || !index.next()) {
            return false;
        }
        load(indexedBytes());
        return block.next();
    }
}
