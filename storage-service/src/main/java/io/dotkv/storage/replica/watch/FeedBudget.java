package io.dotkv.storage.replica.watch;

/** Limits the work for one answer to a consumer, and its size. One thread. */
final class FeedBudget {
    static final int RECORDS = 2_000;

    private int records = RECORDS;
    private long bytes = 512 << 10;

    /** Counts a record that was looked at, and so many bytes that were read for it. */
    void spend(long readBytes) {
        records--;
        bytes -= readBytes;
    }

    boolean isSpent() {
        return records <= 0 || bytes <= 0;
    }
}
