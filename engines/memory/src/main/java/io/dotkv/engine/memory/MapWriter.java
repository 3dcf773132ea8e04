package io.dotkv.engine.memory;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Carries out batches, and does all upkeep of the map between them. No reader sees a change before the epoch that
 * follows its batch. One thread at a time.
 *
 * <p>Compaction writes the records of a sparse slab again, as an overwrite would. It is paced by the batches: each wins
 * back as many bytes as it wrote.
 */
final class MapWriter implements Engine.Changes {
    /** A long batch frees the leaves and tables that it has replaced after so many puts. */
    private static final int PUTS_IN_AN_EPOCH = 4096;

    /** Compaction pauses when readers keep so many bytes of the records that it has moved. */
    private static final long MOST_DOUBLED_BYTES = 1 << 20;

    private static final long IDLE_COMPACTION_BYTES = 1 << 20;

    /** Puts wait until there are so many, or so many bytes, so that their cache misses in the hash index overlap. */
    private static final int GROUP_PUTS = 16;

    private static final int GROUP_BYTES = 64 << 10;

    private final List<Put> group = new ArrayList<>(GROUP_PUTS);
    private final Structure map;
    private final long limitBytes;
    private final Deque<Slabs.Slab> draining = new ArrayDeque<>();
    private long keys;
    private long puts;
    private long groupBytes;
    private long batchBytes;
    private long doubledBytes;
    private long lastMove;

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Put(byte[] key, byte[] value, int hash) {}

    MapWriter(Structure map, long limitBytes) {
        this.map = map;
        this.limitBytes = limitBytes;
    }

    void write(Engine.Batch batch) {
        batchBytes = 0;
        boolean isWhole = false;
        try {
            batch.applyTo(this);
            putGroup();
            isWhole = true;
        } finally {
            if (!isWhole) {
                group.clear();
                map.versions.undo(map.epochs.current(), this::unindex);
                publish();
            }
        }
        finish(batchBytes);
    }

    /** Frees what readers have let go of since the last batch, and compacts a little. */
    void tidy() {
        finish(IDLE_COMPACTION_BYTES);
    }

    long keys() {
        return keys;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        group.add(new Put(key, value, map.index.hash(key)));
        groupBytes += value.length;
        if (group.size() == GROUP_PUTS || groupBytes >= GROUP_BYTES) {
            putGroup();
        }
    }

    private void putGroup() {
        for (Put put : group) {
            map.index.prefetch(put.hash);
        }
        for (Put put : group) {
            put(put.key, put.value, put.hash);
        }
        group.clear();
        groupBytes = 0;
    }

    private void put(byte[] key, byte[] value, int hash) {
        if (key.length > Records.MAX_KEY_BYTES) {
            throw new EngineException(
                    "a key has " + key.length + " bytes, and at most " + Records.MAX_KEY_BYTES + " fit");
        }
        if (map.pages.usedBytes() + key.length + value.length > limitBytes || !map.versions.hasFreeId()) {
            throw new EngineException("the engine has used up its " + (limitBytes >> 20) + " MiB of memory");
        }
        int id = map.order.isAboveAll(key) ? Versions.NO_ID : map.index.id(hash, key);
        if (id != Versions.NO_ID) {
            map.versions.overwrite(id, key, value);
        } else {
            map.index.makeRoom(hash);
            id = map.versions.add(key, value);
            map.index.add(hash, id);
            map.order.add(key, id);
            keys++;
        }
        batchBytes += key.length + value.length;
        if (++puts % PUTS_IN_AN_EPOCH == 0) {
            Epoch published = map.epochs.current();
            advance(published.position, published.idLimit);
        }
    }

    @Override
    public void delete(byte[] key) {
        putGroup();
        int id = map.index.id(map.index.hash(key), key);
        if (id != Versions.NO_ID) {
            map.versions.delete(id);
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        putGroup();
        RangeReader reader = new RangeReader(map, Epoch.UNPUBLISHED, from, to);
        for (RangeReader.Found found = reader.next(); found != null; found = reader.next()) {
            map.versions.delete(found.id());
        }
    }

    private void finish(long compactionBytes) {
        // Chosen before the slots that this batch frees count: the next batch is likely to fill those.
        if (draining.isEmpty()) {
            draining.addAll(map.slabs.drainSparse(compactionBytes));
        }
        publish();
        while (!draining.isEmpty() && doubledBytes < MOST_DOUBLED_BYTES) {
            evacuate(draining.removeFirst());
            publish();
        }
    }

    private void evacuate(Slabs.Slab slab) {
        for (long slot : map.slabs.usedSlots(slab)) {
            boolean isChunk = slab.content() == Slabs.Content.CHUNKS;
            int id = isChunk ? map.records.idOfChunk(slot) : idOfRecord(slot);
            long record = map.versions.visible(id, Epoch.UNPUBLISHED);
            if (record != Pages.NONE && (isChunk ? map.records.hasChunk(record, slot) : record == slot)) {
                map.versions.overwrite(id, map.records.key(record), map.records.value(record));
                doubledBytes += map.records.bytes(record);
                lastMove = map.versions.position();
            }
        }
    }

    private int idOfRecord(long record) {
        byte[] key = map.records.key(record);
        return map.index.id(map.index.hash(key), key);
    }

    /** Lets readers see all changes so far. */
    private void publish() {
        advance(map.versions.position(), map.versions.idLimit());
        if (map.epochs.hasRetired()) {
            advance(map.versions.position(), map.versions.idLimit());
        }
    }

    private void advance(long position, int idLimit) {
        map.versions.trim(map.epochs.advance(position, idLimit).position, this::unindex);
        if (map.versions.isTrimmed(lastMove)) {
            doubledBytes = 0;
        }
    }

    private void unindex(byte[] key, int id) {
        map.index.remove(map.index.hash(key), id);
        map.order.remove(key, id);
        keys--;
    }
}
