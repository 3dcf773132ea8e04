package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dotkv.storage.api.engine.EngineException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Finds the id of a key. Extendible hashing: the first bits of the hash choose a table of one page, and the last bits
 * the slot at which linear probing begins. So the index grows and shrinks by one table at a time. A slot is one word,
 * of hash and id.
 *
 * <p>A table that is split, merged or cleared of tombstones is replaced by copies. A reader that is still in the old
 * one finds all keys of its epoch there. Any thread calls {@link #hash} and {@link #record}; the rest is the writer's.
 */
final class HashIndex {
    private static final int SLOTS = Pages.BYTES / Long.BYTES;
    private static final int MOST_TAKEN = SLOTS * 13 / 16;
    private static final int SPLIT_ABOVE = SLOTS * 11 / 16;
    private static final int MERGE_BELOW = SLOTS / 4;
    private static final int MOST_DEPTH = Integer.SIZE - Integer.numberOfTrailingZeros(SLOTS);
    private static final int SLOTS_IN_A_LINE = 8;
    private static final long EMPTY = 0;
    private static final long TOMBSTONE = 1;
    private static final long ODD = 0x9e3779b97f4a7c15L;

    private final Pages pages;
    private final Epochs epochs;
    private final Versions versions;
    private final Records records;
    private final long seed;
    private volatile AtomicReferenceArray<Table> directory =
            new AtomicReferenceArray<>(new Table[] {new Table(Pages.NONE, 0)});

    private static final class Table {
        final long address;

        /** How many first bits its hashes have in common. */
        final int depth;

        int keys;
        int taken;

        Table(long address, int depth) {
            this.address = address;
            this.depth = depth;
        }
    }

    HashIndex(Pages pages, Epochs epochs, Versions versions, Records records, long seed) {
        this.pages = pages;
        this.epochs = epochs;
        this.versions = versions;
        this.records = records;
        this.seed = fold(seed ^ ODD, ODD);
    }

    int hash(byte[] key) {
        long state = seed + key.length;
        int index = 0;
        for (; index + Long.BYTES <= key.length; index += Long.BYTES) {
            state = fold(state ^ Records.word(key, index), ODD) + seed;
        }
        long rest = 0;
        for (; index < key.length; index++) {
            rest = rest << Byte.SIZE | (key[index] & 0xff);
        }
        return (int) (fold(fold(state ^ rest, ODD) + seed, ODD) >>> Integer.SIZE);
    }

    private static long fold(long first, long second) {
        return first * second ^ Math.unsignedMultiplyHigh(first, second);
    }

    /** The record of a key in an epoch, or {@link Pages#NONE}. */
    long record(byte[] key, Epoch epoch) {
        int hash = hash(key);
        Table table = tableOf(hash);
        if (table.address == Pages.NONE) {
            return Pages.NONE;
        }
        MemorySegment page = pages.at(table.address);
        long entry;
        for (int slot = hash; (entry = Pages.acquire(page, offset(slot))) != EMPTY; slot++) {
            if (hashOf(entry) == hash && entry != TOMBSTONE) {
                long record = versions.visible((int) entry, epoch);
                if (record != Pages.NONE && records.hasKey(record, key)) {
                    return record;
                }
            }
        }
        return Pages.NONE;
    }

    /** Reads the first two lines that a probe may need, so that they are in the processor's cache. */
    void prefetch(int hash) {
        Table table = tableOf(hash);
        if (table.address != Pages.NONE) {
            MemorySegment page = pages.at(table.address);
            var _ = Pages.acquire(page, offset(hash)) + Pages.acquire(page, offset(hash + SLOTS_IN_A_LINE));
        }
    }

    /** The id of a key, also of one that is deleted and still here; or {@link Versions#NO_ID}. */
    int id(int hash, byte[] key) {
        Table table = tableOf(hash);
        if (table.address == Pages.NONE) {
            return Versions.NO_ID;
        }
        MemorySegment page = pages.at(table.address);
        long entry;
        for (int slot = hash; (entry = page.get(JAVA_LONG, offset(slot))) != EMPTY; slot++) {
            if (hashOf(entry) == hash && entry != TOMBSTONE && records.hasKey(versions.last((int) entry), key)) {
                return (int) entry;
            }
        }
        return Versions.NO_ID;
    }

    /** Precedes {@link #add}, so that it cannot fail. */
    void makeRoom(int hash) {
        for (Table full = tableOf(hash); full.address == Pages.NONE || full.taken >= MOST_TAKEN; full = tableOf(hash)) {
            if (full.keys <= SPLIT_ABOVE) {
                replace(hash, full.depth, full);
            } else if (full.depth == MOST_DEPTH) {
                throw new EngineException("too many keys have the same hash");
            } else {
                replace(hash, full.depth + 1, full);
                replace(buddy(hash, full.depth + 1), full.depth + 1, full);
            }
            retire(full);
        }
    }

    void add(int hash, int id) {
        insert(tableOf(hash), entry(hash, id));
    }

    void remove(int hash, int id) {
        Table table = tableOf(hash);
        MemorySegment page = pages.at(table.address);
        int slot = hash;
        while (page.get(JAVA_LONG, offset(slot)) != entry(hash, id)) {
            slot++;
        }
        Pages.publish(page, offset(slot), TOMBSTONE);
        if (--table.keys < MERGE_BELOW && table.depth > 0) {
            Table buddy = tableOf(buddy(hash, table.depth));
            if (buddy.depth == table.depth && table.keys + buddy.keys < MERGE_BELOW) {
                replace(hash, table.depth - 1, table, buddy);
                retire(table);
                retire(buddy);
            }
        }
    }

    /** Puts a new table in place for the hashes that begin like this one, with their entries from the old tables. */
    private void replace(int hash, int depth, Table... sources) {
        Table table = new Table(pages.allocate(), depth);
        pages.at(table.address).fill((byte) 0);
        for (Table source : sources) {
            for (int slot = 0; slot < SLOTS && source.keys > 0; slot++) {
                long entry = pages.at(source.address).get(JAVA_LONG, offset(slot));
                if (entry != EMPTY && entry != TOMBSTONE && first(hashOf(entry), depth) == first(hash, depth)) {
                    insert(table, entry);
                }
            }
        }
        if (1 << depth > directory.length()) {
            Table[] doubled = new Table[1 << depth];
            for (int index = 0; index < doubled.length; index++) {
                doubled[index] = directory.get(index / 2);
            }
            directory = new AtomicReferenceArray<>(doubled);
        }
        int span = directory.length() >> depth;
        for (int index = 0; index < span; index++) {
            directory.set(first(hash, depth) * span + index, table);
        }
    }

    private void insert(Table table, long entry) {
        MemorySegment page = pages.at(table.address);
        int slot = hashOf(entry);
        long there;
        while ((there = page.get(JAVA_LONG, offset(slot))) != EMPTY && there != TOMBSTONE) {
            slot++;
        }
        Pages.publish(page, offset(slot), entry);
        table.keys++;
        table.taken += there == EMPTY ? 1 : 0;
    }

    private void retire(Table table) {
        if (table.address != Pages.NONE) {
            epochs.retire(() -> pages.free(table.address));
        }
    }

    private Table tableOf(int hash) {
        AtomicReferenceArray<Table> tables = directory;
        return tables.get(first(hash, Integer.numberOfTrailingZeros(tables.length())));
    }

    private static int first(int hash, int bits) {
        return (int) (Integer.toUnsignedLong(hash) >>> (Integer.SIZE - bits));
    }

    private static int buddy(int hash, int depth) {
        return hash ^ (1 << (Integer.SIZE - depth));
    }

    private static long entry(int hash, int id) {
        return (long) hash << Integer.SIZE | id;
    }

    private static int hashOf(long entry) {
        return (int) (entry >>> Integer.SIZE);
    }

    private static long offset(int slot) {
        return (long) (slot & (SLOTS - 1)) * Long.BYTES;
    }
}
