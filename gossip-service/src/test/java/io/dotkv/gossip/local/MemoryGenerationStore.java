package io.dotkv.gossip.local;

import io.dotkv.gossip.api.GenerationStore;

/** Forgets with the process. */
public final class MemoryGenerationStore implements GenerationStore {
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
