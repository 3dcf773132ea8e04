package io.dotkv.engine.memory;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;

/**
 * The changes of keys that some reader may not see yet, in order. A change has the id of its key, the versions before
 * and after it, and the position of the key's change before it. The writer appends and trims; any thread reads.
 */
final class UndoLog {
    static final long NO_CHANGE = -1;

    private static final int CHANGE_BYTES = 24;
    private static final int PER_PAGE = Pages.BYTES / CHANGE_BYTES;
    private static final int BEFORE = 0;
    private static final int AFTER = 8;
    private static final int ID = 16;
    private static final int DISTANCE = 20;

    private final Pages pages;
    private final Epochs epochs;

    /** The addresses of the pages, by their count modulo the length. */
    private volatile long[] ring = new long[2];

    private long freedPages;
    private long start;
    private long end;

    UndoLog(Pages pages, Epochs epochs) {
        this.pages = pages;
        this.epochs = epochs;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    /** Appends a change and returns its position. */
    long append(int id, long before, long after, long earlier) {
        if (end % PER_PAGE == 0) {
            addPage(end / PER_PAGE);
        }
        MemorySegment page = page(end);
        long at = offset(end);
        page.set(JAVA_LONG, at + BEFORE, before);
        page.set(JAVA_LONG, at + AFTER, after);
        page.set(JAVA_INT, at + ID, id);
        page.set(JAVA_INT, at + DISTANCE, earlier == NO_CHANGE ? 0 : Math.toIntExact(end - earlier));
        return end++;
    }

    private void addPage(long count) {
        long[] addresses = ring;
        if (count - freedPages == addresses.length) {
            long[] larger = new long[2 * addresses.length];
            for (long each = freedPages; each < count; each++) {
                larger[index(each, larger)] = addresses[index(each, addresses)];
            }
            addresses = larger;
        }
        addresses[index(count, addresses)] = pages.allocate();
        ring = addresses;
    }

    /** Drops the first change. A reader that is on its way to it can still read it. */
    void trimFirst() {
        if (++start % PER_PAGE == 0) {
            epochs.retire(() -> pages.free(ring[index(freedPages++, ring)]));
        }
    }

    long before(long position) {
        return page(position).get(JAVA_LONG, offset(position) + BEFORE);
    }

    long after(long position) {
        return page(position).get(JAVA_LONG, offset(position) + AFTER);
    }

    /** The position of the same key's change before this one, which may have been trimmed; or {@link #NO_CHANGE}. */
    long earlier(long position) {
        int distance = page(position).get(JAVA_INT, offset(position) + DISTANCE);
        return distance == 0 ? NO_CHANGE : position - distance;
    }

    /** The id of the key; {@link Versions#NO_ID} for a change that was cancelled. */
    int id(long position) {
        return page(position).get(JAVA_INT, offset(position) + ID);
    }

    void cancel(long position) {
        page(position).set(JAVA_INT, offset(position) + ID, Versions.NO_ID);
    }

    private MemorySegment page(long position) {
        long[] addresses = ring;
        return pages.at(addresses[index(position / PER_PAGE, addresses)]);
    }

    private static int index(long count, long[] addresses) {
        return (int) count & (addresses.length - 1);
    }

    private static long offset(long position) {
        return position % PER_PAGE * CHANGE_BYTES;
    }
}
