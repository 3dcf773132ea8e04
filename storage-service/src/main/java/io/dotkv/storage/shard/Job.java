package io.dotkv.storage.shard;

import io.dotkv.storage.replica.Replica;
import java.util.List;

/** Background work of a shard, done in steps that are short enough for writes to wait. The shard's thread. */
interface Job {

    /** When a job wants its next step. */
    enum Due {
        /** It has work left. */
        SOON,
        NEXT_SECOND
    }

    /** Stages one step. No replica has anything staged, and what the step stages is written before any other step. */
    Due step(List<Replica> replicas);
}
