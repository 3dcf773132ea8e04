package io.dotkv.replication.api;

import java.util.concurrent.CompletionStage;

/**
 * Reads and writes of plain keys in the whole cluster, at a level of consistency that each request chooses. It is for
 * the node itself, and reaches internal rows too. Clients come through the {@link ClientApi}.
 *
 * <p>Calls never block and may be made from any thread. Every call ends by its deadline, but for scrubs, which have
 * none, with a value that says how: a stage never completes exceptionally. Answers arrive on whatever thread brought
 * the last one in: what is done there must be short.
 *
 * <p>A caller that waits no longer cancels the stage: a write that no storage has begun by then is not done, and what a
 * read or scan still has under way is left. Whether a write was begun is not told.
 */
public interface Replication {
    /** Puts, deletes, or updates data types. */
    CompletionStage<Result<AppliedWrite>> write(Operation.Write write);

    /** Reads the plain values of a key. */
    CompletionStage<Result<PlainValues>> read(Operation.Read read);

    /** Reads everything under a key: its plain values and its data types. */
    CompletionStage<Result<KeyContent>> content(Operation.Read read);

    /** Reads a page of keys. */
    CompletionStage<Result<ScanPage>> scan(Operation.Scan scan);

    /** Compares this node's replicas with those of its peers and mends what it finds. Takes as long as it takes. */
    CompletionStage<Result<ScrubReport>> scrub(ScrubJob order, ScrubListener watcher);
}
