package io.dotkv.storage.shard;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.RowListener;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The replicas of a shard that have staged changes, until these are written as one atomic batch.
 *
 * <p>A change is <i>deferred</i> if nobody waits for it yet. It stays in memory until something else is written, so
 * that all changes of a script share one sync.
 *
 * <p>One thread at a time.
 */
final class OpenBatch {

    /** For a listener that has begun to listen while the batch was being written. */
    private static final List<RowListener.Notice> NOT_COLLECTED = List.of(RowListener.Notice.ANY_KEY);

    private final Engine engine;
    private final boolean syncs;
    private final PendingKeys pending;
    private final Set<Replica> changed = new LinkedHashSet<>();

    /**
     * The replicas with changes that can be undone, which the batch leaves out. Writing them early costs entries of the
     * rollback log.
     */
    private final Set<Replica> alone = new LinkedHashSet<>();

    private Engine.Batch entries = new Engine.Batch();
    private long aloneBytes;
    private volatile RowListener listener = RowListener.NONE;
    private long bytes;
    private boolean hasDeferred;

    /** Whether the last batch was written and not synced. */
    private boolean isLogAhead;

    OpenBatch(Engine engine, boolean syncs, PendingKeys pending) {
        this.engine = engine;
        this.syncs = syncs;
        this.pending = pending;
    }

    /** Any thread. */
    void onRows(RowListener other) {
        listener = other;
    }

    void add(Replica replica) {
        changed.add(replica);
        bytes += replica.takeNewBytes();
    }

    /** Counts memory that is held until the batch is written. */
    void hold(long heldBytes) {
        bytes += heldBytes;
    }

    void deferAlone(Replica replica) {
        alone.add(replica);
        aloneBytes += replica.takeNewBytes();
        if (aloneBytes >= Shard.BATCH_BYTES) {
            addDeferredAlone();
        }
    }

    void addDeferredAlone() {
        for (Replica replica : alone) {
            if (replica.hasChanges()) {
                add(replica);
                hasDeferred = true;
            }
        }
        bytes += aloneBytes;
        aloneBytes = 0;
        alone.clear();
    }

    void put(byte[] key, byte[] value) {
        entries.put(key, value);
        bytes += value.length;
    }

    /** See {@link Engine.Batch#letLinger}. */
    void letLinger() {
        entries.letLinger();
    }

    /** Has a promised write sync the engine even if it has no changes. */
    void syncEarlier() {
        isLogAhead = true;
    }

    /** Writes the changes of another shard with its own. That shard's keys stay pending. */
    void takeOver(OpenBatch other) {
        if (!other.equals(this)) {
            changed.addAll(other.changed);
            other.entries.applyTo(entries);
            hasDeferred |= other.hasDeferred;
            isLogAhead |= other.isLogAhead;
            other.clear();
        }
    }

    boolean hasDeferred() {
        return hasDeferred;
    }

    boolean isFull() {
        return bytes >= Shard.BATCH_BYTES;
    }

    /**
     * Writes all changes, and returns whether there were any.
     *
     * @param isPromised whether somebody is told that the changes, or earlier ones, are durable
     */
    boolean write(boolean isPromised) {
        Engine.Batch batch = entries;
        List<Replica> flushed = new ArrayList<>(changed.size());
        boolean isSynced = (isPromised || hasDeferred) && syncs;
        for (Replica replica : changed) {
            if (replica.flush(batch)) {
                flushed.add(replica);
                isSynced |= replica.mustSync();
            }
        }
        if (!flushed.isEmpty() || !batch.isEmpty()) {
            List<RowListener.Notice> notices = listener.isListening() ? noticesOf(flushed) : NOT_COLLECTED;
            engine.write(batch, isSynced);
            isLogAhead = !isSynced;
            flushed.forEach(Replica::written);
            if (listener.isListening() && !flushed.isEmpty()) {
                listener.changed(notices);
            }
        } else if (isSynced && isLogAhead) {
            // What was asked for was there already, and may be in an earlier batch.
            engine.sync();
            isLogAhead = false;
        }
        pending.written();
        clear();
        return !flushed.isEmpty();
    }

    private List<RowListener.Notice> noticesOf(List<Replica> flushed) {
        return flushed.stream()
                .flatMap(replica -> replica.notices(engine).stream())
                .toList();
    }

    /** The partitions of the batch and some others. */
    Set<PartitionId> partitionsWith(List<PartitionId> others) {
        Set<PartitionId> all = new LinkedHashSet<>(others);
        changed.forEach(replica -> all.add(replica.partition()));
        return all;
    }

    /** Is empty while batches of other replicas are made and written, and then has its changes again. */
    void setAside(Runnable otherBatches) {
        List<Replica> kept = List.copyOf(changed);
        Engine.Batch keptEntries = entries;
        long keptBytes = bytes;
        boolean hadDeferred = hasDeferred;
        List<Replica> keptAlone = List.copyOf(alone);
        long keptAloneBytes = aloneBytes;
        alone.clear();
        aloneBytes = 0;
        clear();
        try {
            pending.setAside(otherBatches);
        } finally {
            changed.addAll(kept);
            alone.addAll(keptAlone);
            aloneBytes += keptAloneBytes;
            entries = keptEntries;
            bytes += keptBytes;
            hasDeferred |= hadDeferred;
        }
    }

    /** Nothing of the batch will be shown. */
    void fail() {
        changed.forEach(Replica::failed);
        clear();
    }

    private void clear() {
        changed.clear();
        entries = new Engine.Batch();
        bytes = 0;
        hasDeferred = false;
    }
}
