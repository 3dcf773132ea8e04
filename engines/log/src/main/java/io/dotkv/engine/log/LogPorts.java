package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.Engine;
import java.util.concurrent.Executor;

/**
 * What a {@link LogEngine} is given from outside.
 *
 * @param disk its folder, which nothing else uses
 * @param index an empty engine in memory, which is closed with it
 * @param background runs steps of merging later, one task for each. Without it the writers merge
 * @param salt a number that clients cannot guess, so that no value can pass for a record of the engine
 */
public record LogPorts(Disk disk, Engine index, Executor background, Copies copies, long salt) {
    /** Keeps the files as they are, for people. None of them is written again afterwards. */
    public interface Copies {
        /** Keeps nothing. */
        Copies NONE = _ -> "no copy is kept";

        /** Keeps a copy for this reason, and says where, in words. */
        String keep(CopyReason reason);
    }
}
