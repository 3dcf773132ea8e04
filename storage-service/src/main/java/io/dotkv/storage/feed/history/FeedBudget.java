package io.dotkv.storage.feed.history;

/** Limits the work for one answer to a consumer, and its size. One thread. */
public final class FeedBudget {
    public static final int RECORDS = 2_000;

    private static final int BYTES = 512 << 10;

    private int records = RECORDS;
    private long bytes;

    public FeedBudget() {
        this(BYTES);
    }

    /** A budget of at most so many bytes. */
    FeedBudget(long bytes) {
        this.bytes = Math.min(BYTES, bytes);
    }

    /** Counts a record that was looked at, and so many bytes that were read for it. */
    public void spend(long readBytes) {
        records--;
        bytes -= readBytes;
    }

    public boolean isSpent() {
        return records <= 0 || bytes <= 0;
    }
}
