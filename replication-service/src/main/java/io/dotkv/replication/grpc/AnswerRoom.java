package io.dotkv.replication.grpc;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of all pipelines and batches for answers that clients have not received yet. Small answers always
 * fit, and those of writes are small: what was done is always told. Any thread.
 */
final class AnswerRoom {
    private static final int SMALL_BYTES = 16 << 10;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    AnswerRoom(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Takes room for an answer; false when others wait and there is none for one of this size. */
    boolean take(long answerBytes) {
        long waiting = bytes.getAndAdd(answerBytes);
        if (waiting > 0 && waiting + answerBytes > maxBytes && answerBytes > SMALL_BYTES) {
            give(answerBytes);
            return false;
        }
        return true;
    }

    /** The room of one batch, which grows with its results. One thread at a time. */
    final class Share {
        private long heldBytes;

        /** Takes more room; false when others hold some and there is not enough. */
        boolean grow(long moreBytes) {
            long before = bytes.getAndAdd(moreBytes);
            if (before > heldBytes && before + moreBytes > maxBytes && heldBytes + moreBytes > SMALL_BYTES) {
                give(moreBytes);
                return false;
            }
            heldBytes += moreBytes;
            return true;
        }

        void release() {
            give(heldBytes);
            heldBytes = 0;
        }
    }

    /** Gives back the room of an answer that has gone out. */
    void give(long answerBytes) {
        bytes.addAndGet(-answerBytes);
    }
}
