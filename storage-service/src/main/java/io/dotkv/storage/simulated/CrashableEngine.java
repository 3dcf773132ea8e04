package io.dotkv.storage.simulated;

import io.dotkv.storage.api.engine.Engine;

/** An engine whose process a test can end. One thread. */
public interface CrashableEngine extends Engine {
    /** How many batches a crash may drop. */
    int unsyncedBatches();

    /** The process dies while it writes. A crash then leaves the batch or not. */
    void dieWriting(Batch batch, boolean sync);

    /**
     * The engine as it is found after a crash that spared so many of the batches that were not synced. An engine on
     * files may spare any number of them, unless it is to spare all. This one stays as it is.
     */
    CrashableEngine crash(int spared);
}
