package io.dotkv.storage.shard;

/**
 * Runs a shard step by step. A port: {@link io.dotkv.storage.system.ThreadDriver} is a thread, {@link ScheduledDriver}
 * a scheduler. Each drives one shard.
 */
public interface ShardDriver {
    /** Begins to run the shard. */
    void start(Shard shard);

    /** A task waits in the shard's queue. Any thread that may submit. */
    void wake();

    /**
     * Runs what tells the tasks of a batch their news, at once or on another thread, in the order of the calls. On the
     * shard's thread.
     */
    default void deliver(Runnable news) {
        news.run();
    }

    /** Whether the thread that computes a task may also write a batch. */
    default boolean mayCommitHere() {
        return true;
    }

    /** The shard is stopping: lets it finish what is queued, and waits for that as long as is reasonable. */
    void stop();
}
