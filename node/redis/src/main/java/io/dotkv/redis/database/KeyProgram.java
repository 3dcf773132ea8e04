package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import java.util.concurrent.CompletionStage;

/**
 * Several commands that run as one. A program may run again after a conflict or a deadlock, so it keeps no state
 * between runs, and leaves other effects to {@link Keyspace#afterCommit}. An error reply does not undo its earlier
 * changes.
 */
@FunctionalInterface
public interface KeyProgram {

    /** Is called on the caller's scheduler. The stage may complete on any thread. */
    CompletionStage<Reply> run(Keyspace keyspace);
}
