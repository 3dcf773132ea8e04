package io.dotkv.replication.home;

import java.util.concurrent.TimeUnit;

/** Decides when this node asks for the home, from its load and that of the other members. One thread at a time. */
final class HomeChoice {

    /** The load of a member is the number of commands that it has received within this time. */
    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(5);

    static final long REST_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A node with fewer commands than this in a window does not ask for the home, because it would gain too little. */
    static final long LEAST_LOAD = 25;

    /**
     * For how many windows in a row a node must lead. After only one, the others may not have reported their load yet.
     */
    private static final int LEADING_WINDOWS = 2;

    private int ledWindows;
    private long restUntilNanos;

    HomeChoice(long nowNanos) {
        restUntilNanos = nowNanos;
    }

    /** The home has moved, or this node has tried to move it. */
    void moved(long nowNanos) {
        restUntilNanos = nowNanos + REST_NANOS;
        ledWindows = 0;
    }

    /** A window has ended at a node that is not the home. Returns whether the node is to ask for the home. */
    boolean windowEnded(long ownLoad, long highestOtherLoad, long nowNanos) {
        ledWindows = ownLoad >= LEAST_LOAD && ownLoad / 2 >= highestOtherLoad ? ledWindows + 1 : 0;
        return ledWindows >= LEADING_WINDOWS && nowNanos - restUntilNanos >= 0;
    }
}
