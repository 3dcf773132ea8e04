package io.dotkv.replication.api;

import org.jspecify.annotations.Nullable;

/**
 * The region in which a program runs, in a cluster with regions. The program stays there, and a handover of its
 * database waits for its {@link #end}. Any thread.
 */
public final class ProgramRegion {

    private volatile @Nullable String name;
    private Runnable onEnd = () -> {};
    private boolean hasEnded;

    /** Null before the first request; empty if the database has no region. */
    public @Nullable String name() {
        return name;
    }

    /** Returns false, and never runs {@code atEnd}, if the program has already begun or ended. */
    public synchronized boolean begin(String region, Runnable atEnd) {
        boolean begins = name == null && !hasEnded;
        if (begins) {
            name = region;
            onEnd = atEnd;
        }
        return begins;
    }

    /** Notes that the program only releases its latches from now on. */
    public synchronized void end() {
        if (!hasEnded) {
            hasEnded = true;
            onEnd.run();
        }
    }
}
