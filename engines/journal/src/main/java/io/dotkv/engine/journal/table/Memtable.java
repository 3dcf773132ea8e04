package io.dotkv.engine.journal.table;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The changes of some batches, with all versions of their keys, to be laid over older data.
 *
 * <p>Entries are only appended, and each points to the one before it of its key. So a state of the table is one
 * number, its {@link #limit}: a reader ignores the entries from there on. The writer hands the limit to readers after
 * each batch, which makes the batch visible as a whole.
 *
 * <p>One thread at a time adds. Any thread reads, without a lock, while it has {@linkplain #pin pinned} the table.
 */
public final class Memtable {
    /** What a key takes beside its entries, on average: slots of the index and its predecessors, and order. */
    private static final int KEY_OVERHEAD_BYTES = 48;

    private static final int RANGE_OVERHEAD_BYTES = 160;

    /** The answer for a key about which the table says nothing. */
    private static final byte[] UNKNOWN = new byte[0];

    private final KeyHash hash;
    private final Entries entries;
    private final KeyGroups groups;
    private final List<HashSlots> outgrown = new ArrayList<>();
    private final AtomicInteger pins = new AtomicInteger(1);
    private volatile HashSlots slots;
    private volatile int limit;
    private volatile long sizeBytes;
    private volatile Runnable whenFreed = () -> {};
    private int keys;
    private int ranges;
    private int deletions;
    private long freedBytes;

    /** An empty table, pinned once, for its owner. */
    public Memtable(PagePool pool, KeyHash hash, int expectedKeys) {
        this.hash = hash;
        this.entries = new Entries(pool);
        this.groups = new KeyGroups(entries);
        this.slots = new HashSlots(pool, entries, expectedKeys);
    }

    /** Keeps its memory from being reused until {@link #unpin}; false when it is too late for that. */
    public boolean pin() {
        for (int count = pins.get(); count > 0; count = pins.get()) {
            if (pins.compareAndSet(count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    public void unpin() {
        if (pins.decrementAndGet() == 0) {
            entries.free();
            outgrown.forEach(HashSlots::free);
            slots.free();
            whenFreed.run();
        }
    }

    /** Ends the pin of the owner, who is told when the last reader has left too. */
    public void retire(Runnable whenFreed) {
        this.whenFreed = whenFreed;
        unpin();
    }

    /**
     * Adds each entry of a batch to the table for the {@linkplain RebuildKeys#prefixOf prefix} of its key. The {@link
     * #limit} of each table covers the batch when this returns. The last of them counts the bytes that the batch frees.
     */
    public static void add(EncodedBatch batch, IntFunction<Memtable> tableOfPrefix) {
        byte[] bytes = batch.bytes();
        Memtable last = null;
        for (int at = EncodedBatch.FIRST_ENTRY; at < batch.length(); ) {
            int keyLength = EncodedBatch.keyLengthOf(EncodedBatch.longAt(bytes, at));
            Memtable table =
                    tableOfPrefix.apply(RebuildKeys.prefixOf(bytes, at + EncodedBatch.HEADER_BYTES, keyLength));
            if (last != null && !last.equals(table)) {
                last.raiseLimit();
            }
            last = table;
            at += table.add(bytes, at);
        }
        if (last != null) {
            last.freedBytes += batch.freedBytes();
            last.raiseLimit();
        }
    }

    private void raiseLimit() {
        sizeBytes = entries.end() + (long) keys * KEY_OVERHEAD_BYTES + (long) ranges * RANGE_OVERHEAD_BYTES;
        limit = entries.end();
    }

    /** Returns the length of the entry. */
    private int add(byte[] bytes, int at) {
        long header = EncodedBatch.longAt(bytes, at);
        int keyAt = at + EncodedBatch.HEADER_BYTES;
        int keyLength = EncodedBatch.keyLengthOf(header);
        int length = keyLength + EncodedBatch.valueLengthOf(header);
        if (EncodedBatch.kindOf(header) == EncodedBatch.RANGE_DELETION) {
            int address = entries.append(Entries.NONE, bytes, at);
            groups.deleteRange(entries.key(address), entries.value(address), address);
            ranges++;
            return EncodedBatch.HEADER_BYTES + length;
        }
        if (keys == slots.capacity()) {
            outgrown.add(slots);
            slots = outgrown.getLast().doubled();
        }
        int code = hash.of(bytes, keyAt, keyLength);
        int previous = slots.find(code, bytes, keyAt, keyLength);
        int address = entries.append(previous, bytes, at);
        slots.replace(code, previous, address);
        if (previous == Entries.NONE) {
            groups.of(RebuildKeys.prefixOf(bytes, keyAt, keyLength)).add(address, length);
            keys++;
        }
        deletions += EncodedBatch.kindOf(header) == EncodedBatch.DELETION ? 1 : 0;
        return EncodedBatch.HEADER_BYTES + length;
    }

    /**
     * The present state, for {@link #get} and {@link #over}. While a batch is being added, it may cover a part of that.
     */
    public int limit() {
        return limit;
    }

    public boolean isEmpty() {
        return limit == 0;
    }

    /** About how much memory it takes. Needs no pin. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** How many different keys it has. For the writer. */
    public int keys() {
        return keys;
    }

    /** How often a single key was deleted. For the writer. */
    public int deletions() {
        return deletions;
    }

    /** The sum of {@link Engine.Batch#freedBytes}. For the writer. */
    public long freedBytes() {
        return freedBytes;
    }

    /** The value of a key in a state; null when it is deleted; else an answer that {@link #isUnknown}. */
    public byte @Nullable [] get(byte[] key, int code, int state) {
        int address = find(key, code, state);
        if (groups.isDeleted(key, address, state)) {
            return null;
        }
        if (address == Entries.NONE) {
            return UNKNOWN;
        }
        return entries.isValue(address) ? entries.value(address) : null;
    }

    /** Whether an answer of {@link #get} leaves the key to older data. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isUnknown(byte @Nullable [] answer) {
        return answer == UNKNOWN;
    }

    /** The newest entry of a key in a state, whatever range tombstones say. */
    int find(byte[] key, int state) {
        return find(key, hash.of(key), state);
    }

    private int find(byte[] key, int code, int state) {
        int address = slots.find(code, key, 0, key.length);
        while (address != Entries.NONE && address >= state) {
            address = entries.previous(address);
        }
        return address;
    }

    Entries entries() {
        return entries;
    }

    /** A cursor that shows a state of the table over older data in the same range, and closes the cursor of that. */
    public Cursor over(Cursor older, byte[] from, byte[] to, int state) {
        if (state == 0 || Arrays.compareUnsigned(from, to) >= 0) {
            return older;
        }
        List<KeyGroup> within = List.copyOf(groups.within(from, to));
        DeletedRanges deleted = groups.deletedWithin(within, from, to, state);
        return within.isEmpty() && deleted.isEmpty()
                ? older
                : new OverlayCursor(new MemtableCursor(this, state, within, deleted), older, from, to);
    }

    KeyGroups groups() {
        return groups;
    }

    /** About how many bytes it has in a range. */
    public long bytesWithin(byte[] from, byte[] to) {
        return Arrays.compareUnsigned(from, to) >= 0
                ? 0
                : groups.within(from, to).stream()
                        .mapToLong(group -> group.bytesWithin(from, to))
                        .sum();
    }
}
