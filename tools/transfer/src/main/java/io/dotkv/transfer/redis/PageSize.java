package io.dotkv.transfer.redis;

/** How many elements to ask a Redis for. A page is sized by the one before, to about half a megabyte. */
public final class PageSize {

    public static final int BYTES = 512 << 10;
    public static final int FIRST_COUNT = 2;

    private static final int MOST_COUNT = 1_000;

    private PageSize() {}

    /** The count of the next page, when the count {@code asked} has brought so many elements and bytes. */
    public static int after(int asked, int elements, long bytes) {
        return Math.clamp((long) BYTES * elements / (bytes + 1), 1, Math.min(MOST_COUNT, 16 * asked));
    }
}
