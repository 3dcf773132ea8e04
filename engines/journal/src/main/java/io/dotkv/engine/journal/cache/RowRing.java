package io.dotkv.engine.journal.cache;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.dotkv.engine.journal.table.HugePages;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keys and values in a ring of pages off the heap, of which the oldest is overwritten when there is no more room. A
 * position counts the bytes that were ever appended. The index has buckets of eight slots, each with 16 bits of the
 * hash and a position; a full bucket forgets its oldest entry.
 *
 * <pre>
 * an entry: 8 bytes version, 4 bytes length of the key, 4 of the value, key, value; rounded up to 32 bytes
 * </pre>
 *
 * <p>One thread at a time changes it. Readers take no lock and write nothing: they copy, and then check that neither
 * the page nor the entry was overwritten meanwhile, as with a sequence lock.
 */
final class RowRing implements AutoCloseable {
    /** The position of no entry. */
    static final long NONE = 0;

    private static final int PAGE_BITS = 18;
    private static final int PAGE_BYTES = 1 << PAGE_BITS;
    private static final int MAX_ENTRY_BYTES = PAGE_BYTES / 4;
    private static final int UNIT_BITS = 5;
    private static final int KEY_LENGTH_AT = 8;
    private static final int VALUE_LENGTH_AT = 12;
    private static final int KEY_AT = 16;
    private static final int TAG_BITS = 16;
    private static final int TAG_MASK = (1 << TAG_BITS) - 1;
    private static final int BUCKET_BYTES = 8 * Long.BYTES;
    private static final int INDEX_SHARE = 24;
    private static final VarHandle LONG = JAVA_LONG.varHandle();

    private final Arena arena = Arena.ofShared();
    private final HugePages huge = new HugePages(arena);
    private final AtomicReferenceArray<MemorySegment> pages;
    private final long buckets;
    private volatile @Nullable MemorySegment index;

    /** Entries below it are gone. */
    private volatile long oldest = PAGE_BYTES;

    /** Where the next entry goes; read by others as a hint. */
    private volatile long head = PAGE_BYTES;

    RowRing(long limitBytes) {
        buckets = Math.max(1, limitBytes / INDEX_SHARE / BUCKET_BYTES);
        pages = new AtomicReferenceArray<>((int) Math.max(1, (limitBytes - buckets * BUCKET_BYTES) >> PAGE_BITS));
    }

    /** The position of the entry that a key with this hash may have, or {@link #NONE}. */
    long find(int hash) {
        MemorySegment slots = index;
        long bucket = bucketOf(hash);
        for (long at = bucket; slots != null && at < bucket + BUCKET_BYTES; at += Long.BYTES) {
            long slot = (long) LONG.getAcquire(slots, at);
            if (((slot ^ hash) & TAG_MASK) == 0 && positionOf(slot) >= oldest) {
                return positionOf(slot);
            }
        }
        return NONE;
    }

    /** The value at a position; null unless it is of this key, is still there, and has no higher version. */
    byte @Nullable [] read(long position, byte[] key, long maxVersion) {
        MemorySegment page = pageOf(position);
        long at = position & (PAGE_BYTES - 1);
        long version = (long) LONG.getAcquire(page, at);
        int length = page.get(JAVA_INT, at + VALUE_LENGTH_AT);
        long valueAt = at + KEY_AT + key.length;
        if (version > maxVersion || length < 0 || valueAt + length > PAGE_BYTES || !hasKey(page, at, key)) {
            return null;
        }
        byte[] value = new byte[length];
        MemorySegment.copy(page, JAVA_BYTE, valueAt, value, 0, length);
        VarHandle.loadLoadFence();
        return (long) LONG.getAcquire(page, at) == version && position >= oldest ? value : null;
    }

    /** Whether an entry is in the quarter of the ring that is overwritten next. */
    boolean isOld(long position) {
        return 4 * (head - position) > 3 * ringBytes();
    }

    /**
     * Keeps a value in place of what a key has.
     *
     * @param version if that is higher than the entry's, and the size is about the same, its memory is used again
     */
    void put(int hash, byte[] key, byte[] value, long version) {
        if (!takes(key, value)) {
            remove(hash);
            return;
        }
        long size = sizeOf(key.length, value.length);
        long position = find(hash);
        boolean isInPlace = position != NONE && !isOld(position) && isReplaceable(position, key, size, version);
        position = isInPlace ? position : append(size);
        MemorySegment page = pageOf(position);
        long at = position & (PAGE_BYTES - 1);
        LONG.setVolatile(page, at, version);
        VarHandle.storeStoreFence();
        page.set(JAVA_INT, at + KEY_LENGTH_AT, key.length);
        page.set(JAVA_INT, at + VALUE_LENGTH_AT, value.length);
        MemorySegment.copy(key, 0, page, JAVA_BYTE, at + KEY_AT, key.length);
        MemorySegment.copy(value, 0, page, JAVA_BYTE, at + KEY_AT + key.length, value.length);
        if (!isInPlace) {
            publish(hash, position);
        }
    }

    /** Whether an entry is small enough to be kept. */
    static boolean takes(byte[] key, byte[] value) {
        return sizeOf(key.length, value.length) <= MAX_ENTRY_BYTES;
    }

    private boolean isReplaceable(long position, byte[] key, long size, long version) {
        MemorySegment page = pageOf(position);
        long at = position & (PAGE_BYTES - 1);
        return page.get(JAVA_LONG, at) < version
                && sizeOf(key.length, page.get(JAVA_INT, at + VALUE_LENGTH_AT)) == size
                && hasKey(page, at, key);
    }

    private long append(long size) {
        long rest = -head & (PAGE_BYTES - 1);
        long position = size <= rest ? head : head + rest;
        if (size > rest) {
            oldest = Math.max(oldest, position + PAGE_BYTES - ringBytes());
            if (pages.get(pageNumberOf(position)) == null) {
                pages.set(pageNumberOf(position), allocate(PAGE_BYTES));
            }
        }
        head = position + size;
        return position;
    }

    /** A small ring would leave most of a huge page unused. */
    private MemorySegment allocate(long bytes) {
        return ringBytes() < 2 * HugePages.BYTES ? arena.allocate(bytes, BUCKET_BYTES) : huge.allocate(bytes);
    }

    /** A bucket has at most one living slot with a tag, so no older value of a key can come to light. */
    private void publish(int hash, long position) {
        MemorySegment slots = index;
        if (slots == null) {
            slots = allocate(buckets * BUCKET_BYTES);
            index = slots;
        }
        long bucket = bucketOf(hash);
        long victim = bucket;
        for (long at = bucket; at < bucket + BUCKET_BYTES; at += Long.BYTES) {
            long slot = slots.get(JAVA_LONG, at);
            if (((slot ^ hash) & TAG_MASK) == 0 && positionOf(slot) >= oldest) {
                victim = at;
                break;
            } else if (positionOf(slot) < positionOf(slots.get(JAVA_LONG, victim))) {
                victim = at;
            }
        }
        LONG.setRelease(slots, victim, ((position >>> UNIT_BITS) << TAG_BITS) | (hash & TAG_MASK));
    }

    void remove(int hash) {
        if (find(hash) != NONE) {
            publish(hash, NONE);
        }
    }

    void clear() {
        oldest = head;
    }

    /** What it has taken from the system. */
    long sizeBytes() {
        return Math.min(head - PAGE_BYTES, ringBytes()) + (index == null ? 0 : buckets * BUCKET_BYTES);
    }

    /** Whoever reads from now on gets an {@link IllegalStateException}. */
    @Override
    public void close() {
        arena.close();
    }

    private static boolean hasKey(MemorySegment page, long at, byte[] key) {
        long from = at + KEY_AT;
        return page.get(JAVA_INT, at + KEY_LENGTH_AT) == key.length
                && MemorySegment.mismatch(page, from, from + key.length, MemorySegment.ofArray(key), 0, key.length) < 0;
    }

    private static long sizeOf(int keyLength, int valueLength) {
        return ((long) KEY_AT + keyLength + valueLength + (1 << UNIT_BITS) - 1) >>> UNIT_BITS << UNIT_BITS;
    }

    private static long positionOf(long slot) {
        return (slot >>> TAG_BITS) << UNIT_BITS;
    }

    private long bucketOf(int hash) {
        return ((Integer.toUnsignedLong(hash) * buckets) >>> Integer.SIZE) * BUCKET_BYTES;
    }

    private long ringBytes() {
        return (long) pages.length() << PAGE_BITS;
    }

    private int pageNumberOf(long position) {
        return (int) ((position >>> PAGE_BITS) % pages.length());
    }

    private MemorySegment pageOf(long position) {
        return pages.get(pageNumberOf(position));
    }
}
