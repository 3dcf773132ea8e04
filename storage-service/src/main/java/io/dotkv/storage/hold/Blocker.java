package io.dotkv.storage.hold;

/** The one thing that an access to a key waits for. */
@FunctionalInterface
public interface Blocker {
    /**
     * Runs a task on any thread when the access may be able to go on, and within a second at the latest. The task has
     * to ask {@link Holders} again, and to check its own deadline.
     */
    void await(Runnable task);

    /** Called when the waiting task runs again, or has ended without running. */
    default void resumed() {}
}
