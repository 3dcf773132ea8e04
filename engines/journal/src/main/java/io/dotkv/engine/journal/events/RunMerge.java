package io.dotkv.engine.journal.events;

import io.dotkv.storage.api.engine.RebuildKeys;
import java.io.IOException;
import java.util.List;

/**
 * Copies what is visible of some neighbouring runs into a new one, a step with each batch. The new run counts only
 * once a manifest names it. One thread.
 */
final class RunMerge {
    private final List<LiveRun> inputs;
    private final MergingCursor cursor;
    private final RunWriter output;
    private final long sequence;
    private final boolean keepsDeletions;
    private boolean hasBegun;

    /**
     * @param sequence of the batch whose tombstones these are
     * @param keepsDeletions whether there are older runs
     */
    RunMerge(
            List<LiveRun> inputs, RangeTombstones tombstones, RunWriter output, long sequence, boolean keepsDeletions) {
        this.inputs = inputs;
        this.cursor =
                new MergingCursor(inputs.stream().map(LiveRun::run).toList(), tombstones, RebuildKeys.endOfStorage());
        this.output = output;
        this.sequence = sequence;
        this.keepsDeletions = keepsDeletions;
        inputs.forEach(input -> input.setMerging(true));
    }

    List<LiveRun> inputs() {
        return inputs;
    }

    RunWriter output() {
        return output;
    }

    /** Whether all that it would copy has been deleted meanwhile. */
    boolean isNeedless() {
        return inputs.stream().allMatch(input -> input.entries() == 0);
    }

    /**
     * Copies up to so many entries; whether that was the last.
     *
     * @throws DamagedDataException when an input is unreadable
     */
    boolean advance(long entries) throws IOException {
        for (long left = entries; left > 0; left--) {
            boolean hasEntry = hasBegun ? cursor.next() : cursor.seek(new byte[0]);
            hasBegun = true;
            if (!hasEntry) {
                return true;
            }
            if (keepsDeletions || !cursor.entry().isDeletion()) {
                output.add(cursor.entry());
            }
        }
        return false;
    }

    RunInfo finish() throws IOException {
        return output.finish(inputs.getFirst().level() + (inputs.size() > 1 ? 1 : 0), sequence);
    }

    void abandon() {
        output.abandon();
        inputs.forEach(input -> input.setMerging(false));
    }
}
