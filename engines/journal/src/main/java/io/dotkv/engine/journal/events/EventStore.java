package io.dotkv.engine.journal.events;

import static com.google.common.base.Preconditions.checkArgument;

import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writer's state of one kind: its runs, its tombstones, and the merges under way. A batch is its deleted ranges and
 * its entries in ascending order, which come after the ranges; {@link #endBatch} makes a run of these.
 *
 * <p>Invariant: a tombstone stays as long as a run that it overlaps has a lower sequence number. The output of a merge
 * has only entries of its inputs, which stay until it ends. One thread.
 */
final class EventStore {
    private final EventKind kind;
    private final EventFolder folder;
    private final EventSettings settings;
    private final MergePolicy policy;
    private final List<LiveRun> runs = new ArrayList<>();
    private final List<RunMerge> merges = new ArrayList<>();
    private final List<RangeTombstones.Range> deleted = new ArrayList<>();
    private final List<Long> obsolete = new ArrayList<>();
    private final RunBlock entry = new RunBlock();
    private RangeTombstones tombstones = RangeTombstones.NONE;
    private @Nullable RunWriter batch;
    private long batchEntries;
    private boolean hasFewerRuns;

    EventStore(EventKind kind, EventFolder folder, EventSettings settings) {
        this.kind = kind;
        this.folder = folder;
        this.settings = settings;
        this.policy = new MergePolicy(kind, settings);
    }

    /** Opens what a manifest names; the partitions that have lost entries with a file. */
    BitSet open(EventManifest.Part part) throws IOException {
        tombstones = tombstones.with(part.tombstones());
        BitSet lost = new BitSet();
        for (EventManifest.Entry run : part.runs()) {
            RunFile file = folder.open(run.info().number());
            try {
                runs.add(openRun(file, run.info()));
            } catch (DamagedDataException e) {
                lost.or(run.partitions());
            }
        }
        return lost;
    }

    private LiveRun openRun(RunFile file, RunInfo info) throws IOException {
        try {
            return new LiveRun(SortedRun.open(kind, folder, file, info), tombstones);
        } catch (IOException | EngineException e) {
            file.close();
            throw e;
        }
    }

    List<LiveRun> runs() {
        return Collections.unmodifiableList(runs);
    }

    RangeTombstones tombstones() {
        return tombstones;
    }

    void deleteRange(RangeTombstones.Range range) {
        if (kind.isWithin(range.from(), range.to())) {
            deleted.add(range);
        }
    }

    /** @param value null deletes the key */
    void put(byte[] key, byte @Nullable [] value) throws IOException {
        if (batch == null) {
            batch = new RunWriter(kind, settings.blockBytes(), folder.create(), 0);
        } else {
            checkArgument(entry.compareKey(key) < 0, "the keys of a sorted batch ascend");
        }
        batch.add(entry.holding(key, value));
        batchEntries++;
    }

    /** Writes and syncs what the batch has brought, and does a step of each merge. */
    void endBatch(long sequence) throws IOException {
        boolean hasDeleted = !deleted.isEmpty();
        if (hasDeleted) {
            tombstones = tombstones.with(deleted);
            deleted.clear();
            runs.forEach(run -> run.hide(tombstones));
        }
        if (batch != null) {
            runs.add(openRun(batch.file(), batch.finish(0, sequence)));
            batch = null;
        }
        merge(sequence);
        batchEntries = 0;
        if (hasDeleted || hasFewerRuns) {
            dropTombstones();
        }
        boundTombstones(sequence);
    }

    private void merge(long sequence) throws IOException {
        long step = policy.step(batchEntries);
        for (RunMerge merge : List.copyOf(merges)) {
            advance(merge, step);
        }
        dropHiddenRuns();
        for (List<LiveRun> due = dueRuns(); !due.isEmpty(); due = dueRuns()) {
            advance(begin(due, sequence), step);
            dropHiddenRuns();
        }
    }

    private List<LiveRun> dueRuns() {
        return policy.due(runs, folder.freeBytes());
    }

    private RunMerge begin(List<LiveRun> inputs, long sequence) throws IOException {
        long entries = inputs.stream().mapToLong(LiveRun::entries).sum();
        RunWriter output = new RunWriter(kind, settings.blockBytes(), folder.create(), entries);
        merges.add(new RunMerge(inputs, tombstones, output, sequence, runs.indexOf(inputs.getFirst()) > 0));
        return merges.getLast();
    }

    private void advance(RunMerge merge, long step) throws IOException {
        // Deletes go on when the disk is nearly full, and their batches must not fill it by a merge.
        if (!merge.isNeedless() && !MergePolicy.fits(merge.inputs(), folder.freeBytes())) {
            abandon(merge);
            return;
        }
        try {
            if (!merge.isNeedless() && !merge.advance(step)) {
                return;
            }
        } catch (DamagedDataException e) {
            // The run is marked, and left alone until the next start heals it.
            abandon(merge);
            return;
        }
        if (merge.isNeedless() || merge.output().isEmpty()) {
            abandon(merge);
        } else {
            LiveRun merged = openRun(merge.output().file(), merge.finish());
            runs.add(runs.indexOf(merge.inputs().getFirst()), merged);
            merges.remove(merge);
        }
        merge.inputs().forEach(this::drop);
    }

    private void abandon(RunMerge merge) {
        merge.abandon();
        merges.remove(merge);
        obsolete.add(merge.output().file().number());
    }

    private void dropHiddenRuns() {
        runs.stream()
                .filter(run -> run.entries() == 0 && !run.isMerging())
                .toList()
                .forEach(this::drop);
    }

    private void drop(LiveRun run) {
        runs.remove(run);
        obsolete.add(run.run().info().number());
        run.run().release();
        hasFewerRuns = true;
    }

    private void dropTombstones() {
        tombstones = tombstones.keeping(range -> runs.stream().anyMatch(run -> run.needs(range)));
        hasFewerRuns = false;
    }

    /** Rewrites runs at once, the oldest first, until few tombstones are needed. */
    private void boundTombstones(long sequence) throws IOException {
        if (tombstones.all().size() <= settings.maxTombstones()) {
            return;
        }
        for (RunMerge merge : List.copyOf(merges)) {
            advance(merge, Long.MAX_VALUE);
        }
        dropHiddenRuns();
        for (LiveRun run : List.copyOf(runs)) {
            dropTombstones();
            if (tombstones.all().size() > settings.maxTombstones() / 2
                    && run.canBeMerged()
                    && MergePolicy.fits(List.of(run), folder.freeBytes() / 2)
                    && tombstones.all().stream().anyMatch(run::needs)) {
                advance(begin(List.of(run), sequence), Long.MAX_VALUE);
            }
        }
        dropTombstones();
    }

    RunSet runSet() {
        return new RunSet(kind, runs.stream().map(LiveRun::run).toList(), tombstones);
    }

    EventManifest.Part manifestPart() {
        return new EventManifest.Part(
                runs.stream().map(LiveRun::manifestEntry).toList(), List.copyOf(tombstones.all()));
    }

    /** The numbers of the files that are to be deleted once the next manifest is durable. */
    List<Long> takeObsolete() {
        List<Long> taken = List.copyOf(obsolete);
        obsolete.clear();
        return taken;
    }

    void close() {
        if (batch != null) {
            batch.abandon();
            batch = null;
        }
        List.copyOf(merges).forEach(this::abandon);
        List.copyOf(runs).forEach(this::drop);
    }
}
