package io.dotkv.engine.journal.wal;

import java.lang.foreign.MemorySegment;

/**
 * A sequence of payloads, of which a crash leaves a prefix that has all that was synced.
 *
 * <p>A <i>position</i> is the end of a payload. Positions start at 0, and grow by the bytes that are used on disk,
 * padding included. One thread at a time appends; any thread calls the rest. A failure is an {@code EngineException}.
 * The payload whose write failed may be replayed or not, and all later writes and syncs fail.
 */
public interface Journal extends AutoCloseable {
    /** One that keeps nothing, and counts from a position. */
    static Journal discarding(long position) {
        return new DiscardingJournal(position);
    }

    /**
     * Adds a payload, and returns its position.
     *
     * @param sync whether it and all before it are durable when this returns
     */
    long append(MemorySegment payload, boolean sync);

    /** That of the last payload. */
    long position();

    /** Makes all durable that was appended. Unsynced appends do not wait for it. */
    void sync();

    /**
     * Makes it durable how far synced appends have come, so that their loss is noticed also after a loss of power.
     * Appends within a segment do not wait for it.
     */
    void syncLastAppend();

    /** Says that no replay will begin before a position, which must have been synced. */
    void release(long position);

    /** The size of its files, with those that wait for reuse. */
    long diskBytes();

    /** Syncs if it can. Does not throw. */
    @Override
    void close();
}
