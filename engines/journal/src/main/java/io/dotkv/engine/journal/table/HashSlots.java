package io.dotkv.engine.journal.table;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * The index of a memtable: open addressing with linear probing. A slot has the hash of a key and the address of its
 * newest entry, so that a search for an absent key reads no entry. Nothing is ever removed.
 *
 * <p>One thread writes; any thread reads.
 */
final class HashSlots {
    private static final int SLOT_BITS = PagePool.PAGE_BITS - 3;
    private static final int PAGE_SLOTS = 1 << SLOT_BITS;
    private static final VarHandle SLOT = ValueLayout.JAVA_LONG.varHandle();

    private final PagePool pool;
    private final Entries entries;
    private final MemorySegment[] pages;
    private final int mask;

    /** With room for so many keys. */
    HashSlots(PagePool pool, Entries entries, int keys) {
        int slots = Math.max(PAGE_SLOTS, Integer.highestOneBit(4 * Math.max(1, keys) - 1));
        this.pool = pool;
        this.entries = entries;
        this.pages = new MemorySegment[slots / PAGE_SLOTS];
        this.mask = slots - 1;
        Arrays.setAll(pages, _ -> pool.take().fill((byte) 0));
    }

    /** For how many keys it has room: half of the slots stay empty. */
    int capacity() {
        return (mask + 1) / 2;
    }

    /** The address of the newest entry of a key, or {@link Entries#NONE}. */
    int find(int hash, byte[] bytes, int offset, int length) {
        for (int slot = hash & mask; ; slot = (slot + 1) & mask) {
            long content = get(slot);
            if (content == 0
                    || ((int) (content >>> 32) == hash
                            && entries.compareKey((int) content, bytes, offset, length) == 0)) {
                return (int) content;
            }
        }
    }

    /** Publishes the newest entry of a key, in place of what {@link #find} has found. */
    void replace(int hash, int found, int address) {
        int slot = hash & mask;
        while ((int) get(slot) != found) {
            slot = (slot + 1) & mask;
        }
        SLOT.setRelease(pages[slot >>> SLOT_BITS], offsetOf(slot), (long) hash << 32 | address);
    }

    /** A copy of twice the size. */
    HashSlots doubled() {
        HashSlots larger = new HashSlots(pool, entries, 2 * capacity());
        for (int slot = 0; slot <= mask; slot++) {
            long content = get(slot);
            if (content != 0) {
                larger.replace((int) (content >>> 32), Entries.NONE, (int) content);
            }
        }
        return larger;
    }

    /** Gives the pages back; nobody reads any more. */
    void free() {
        pool.giveBack(Arrays.asList(pages));
    }

    private long get(int slot) {
        return (long) SLOT.getAcquire(pages[slot >>> SLOT_BITS], offsetOf(slot));
    }

    private static long offsetOf(int slot) {
        return (long) (slot & (PAGE_SLOTS - 1)) * Long.BYTES;
    }
}
