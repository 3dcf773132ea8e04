package io.dotkv.cluster.local;

import io.dotkv.gossip.api.GenerationStore;

/** Forgets with the process. */
public final class SimulatedGenerationStore implements GenerationStore {
    private long last;

    @Override
    public long last() {
        return last;
    }

    @Override
    public void save(long generation) {
        last = generation;
    }
}
