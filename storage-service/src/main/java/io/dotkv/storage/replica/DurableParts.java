package io.dotkv.storage.replica;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.collection.ElementIndexes;
import io.dotkv.storage.expiry.ExpirySweep;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.PeerFormats;
import io.dotkv.storage.replica.store.RetiredActors;
import io.dotkv.storage.replica.write.RowWriter;
import io.dotkv.storage.replica.write.Staging;

/** The parts of a replica whose changes go into one atomic batch. Threading: the shard. */
record DurableParts(
        PartitionStore store,
        RowWriter rows,
        EventLog log,
        ElementIndexes indexes,
        ExpirySweep expiry,
        RetiredActors retired,
        PeerFormats formats,
        Replica.Life life) {

    boolean areUnchanged() {
        return rows.staging().isEmpty()
                && rows.writes().isEmpty()
                && !log.isCheckpointDue()
                && !expiry.index().isChanged()
                && !rows.answers().isChanged()
                && !life.catchUp().isVoteChanging()
                && !life.placement().isChanging()
                && !formats.isChanged()
                && !indexes.isChanged()
                && !retired.isChanged();
    }

    /** Adds all changes to the batch, and returns whether it {@linkplain Replica#mustSync must be synced}. */
    boolean addTo(Engine.Batch batch) {
        Staging staging = rows.staging();
        boolean mustSync = retired.isChanged() || log.raisesFloor() || staging.hasGroups();
        staging.strip(log.clock());
        indexes.addTo(batch, expiry.index());
        expiry.notices().markStrictFields(staging);
        staging.addTo(batch, store.keys(), expiry.index());
        rows.writes().addTo(batch);
        rows.answers().addTo(batch);
        rows.writeIds().addTo(batch, store.keys());
        retired.addTo(batch, store.keys());
        formats.addTo(batch, store.keys());
        log.addTo(batch, store.keys(), staging.eventCount());
        life.catchUp().addTo(batch, store.keys());
        mustSync |= life.catchUp().isVoteChanging();
        mustSync |= life.placement().addTo(batch, store.keys());
        return mustSync;
    }
}
