package io.dotkv.replication.api;

import java.util.concurrent.CompletableFuture;

/** The memory for the one answer of a stream that its client has not received yet. Any thread. */
public interface AnswerSpace {
    /** For a consumer in this process, which takes each answer at once. */
    AnswerSpace UNLIMITED = new AnswerSpace() {
        @Override
        public CompletableFuture<Boolean> reserve(long bytes) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public void release() {}
    };

    /** Completes with true when so many bytes are held until the release, and with false when waiting is in vain. */
    CompletableFuture<Boolean> reserve(long bytes);

    /** Gives back what is held. */
    void release();

    /** How much the small answers of all streams hold, which are sent without a reservation. */
    enum Backlog {
        LOW,
        /** A stream sends only what its client needs. */
        HIGH,
        /** A stream sends only some bytes, and what it has reserved. */
        FULL
    }

    default Backlog backlog() {
        return Backlog.LOW;
    }

    /** What the client is told when a reservation was refused. */
    static Failure refusal(String subject) {
        return new Failure(
                Failure.Reason.OVERLOADED,
                subject + " was ended: too many response bytes are queued on this node for slow clients. Call again; "
                        + "a watch continues with its last token.");
    }
}
