package io.dotkv.storage.replica;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.collection.ElementIndexes;
import io.dotkv.storage.expiry.ExpirySweep;
import io.dotkv.storage.replica.pull.FullAnswers;
import io.dotkv.storage.replica.retry.WriteIdTable;
import io.dotkv.storage.replica.retry.WriteIds;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.RetiredActors;
import io.dotkv.storage.replica.write.RowWriter;
import io.dotkv.storage.replica.write.Staging;

/**
 * The parts of a replica whose changes go into one atomic batch.
 *
 * <p>Most batches change only rows, the log, and write ids. The {@link RareParts} report when they change, so that such
 * a batch need not check them. With hundreds of replicas, each check would be a miss in the processor's cache.
 *
 * <p>One thread, the shard's. A rare part may report a change from any thread.
 */
final class DurableParts {
    private final EngineKeys keys;
    private final Staging staging;
    private final EventLog log;
    private final WriteIdTable writes;
    private final ExpirySweep expiry;
    private final RareParts rare;
    private volatile boolean mayRareBeChanged = true;
    private boolean hasRare;
    private boolean hasWrites;

    /** The parts that a plain write does not change. */
    record RareParts(
            ElementIndexes indexes, FullAnswers answers, WriteIds writeIds, RetiredActors retired, Replica.Life life) {

        private void onChange(Runnable listener) {
            indexes.onUse(listener);
            answers.onChange(listener);
            writeIds.onChange(listener);
            retired.onChange(listener);

            life.catchUp().onChange(listener);
            life.placement().onChange(listener);
        }

        private boolean areUnchanged() {
            return !answers.isChanged()
                    && !life.catchUp().isVoteChanging()
                    && !life.placement().isChanging()
                    && !indexes.isChanged()
                    && !retired.isChanged();
        }

        /** Returns whether the batch must be synced. */
        private boolean addTo(Engine.Batch batch, EngineKeys keys, ExpiryIndex marks) {
            boolean hasPromise = retired.isChanged();
            indexes.addTo(batch, marks);
            answers.addTo(batch);
            writeIds.addTo(batch, keys);
            retired.addTo(batch, keys);

            life.catchUp().addTo(batch, keys);
            boolean hasPlacement = life.placement().addTo(batch, keys);
            return hasPromise || hasPlacement || life.catchUp().isVoteChanging();
        }

        private void written() {
            indexes.written();
            life.catchUp().written();
        }
    }

    DurableParts(RowWriter rows, ExpirySweep expiry, RareParts rare) {
        this.keys = rows.store().keys();
        this.staging = rows.staging();
        this.log = rows.log();
        this.writes = rows.writes();
        this.expiry = expiry;
        this.rare = rare;
        rare.onChange(() -> mayRareBeChanged = true);
    }

    boolean areUnchanged() {
        return staging.isEmpty()
                && writes.isEmpty()
                && !log.isCheckpointDue()
                && !expiry.index().isChanged()
                && rare.areUnchanged();
    }

    /** Whether the next batch has to look at the rare parts. */
    boolean mayRareBeChanged() {
        return mayRareBeChanged;
    }

    /** Whether the last batch has looked at the rare parts. */
    boolean hasRare() {
        return hasRare;
    }

    /**
     * Adds all changes to the batch, and returns whether it {@linkplain Replica#mustSync must be synced} to disk
     * whatever the settings are. That is so if other nodes will rely on one of the changes, such as a raised floor or
     * the state of a group of strict keys.
     */
    boolean addTo(Engine.Batch batch) {
        boolean mustSync = log.raisesFloor() || staging.hasGroups();
        staging.strip(log.clock());
        hasRare = mayRareBeChanged;
        if (hasRare) {
            // The flag is reset first, so that a change from another thread is either in this batch or sets the flag
            // again.
            mayRareBeChanged = false;
            mustSync |= rare.addTo(batch, keys, expiry.index());
        }
        if (staging.hasGroups()) {
            expiry.notices().markStrictFields(staging);
        }
        staging.addTo(batch, keys, expiry.index());
        hasWrites = !writes.isEmpty();
        if (hasWrites) {
            writes.addTo(batch);
        }
        log.addTo(batch, keys, staging.eventCount());
        return mustSync;
    }

    void written() {
        staging.written();
        if (hasWrites) {
            writes.written();
        }
        if (hasRare) {
            rare.written();
        }
    }
}
