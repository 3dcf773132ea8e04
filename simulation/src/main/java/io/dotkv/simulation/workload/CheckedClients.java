package io.dotkv.simulation.workload;

import io.dotkv.simulation.history.FinalState;
import java.util.concurrent.CompletableFuture;

/** Further clients of a run, which check their own promises. */
public interface CheckedClients {
    void begin();

    /** The faults are over: no further writes begin. */
    void end();

    /**
     * The cluster is at rest. The clients take a last look, and complete the stage when they have checked everything.
     */
    CompletableFuture<?> finish(FinalState rest);
}
