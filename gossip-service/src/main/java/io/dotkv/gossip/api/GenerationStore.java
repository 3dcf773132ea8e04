package io.dotkv.gossip.api;

import java.io.IOException;

/**
 * Stores the generation of this publisher across restarts, so that its messages are accepted even if its wall clock was
 * set back. A port. One thread at a time.
 */
public interface GenerationStore {
    /** The last generation saved, 0 for none. */
    long last() throws IOException;

    /** Remembers the generation; it is durable when this returns. */
    void save(long generation) throws IOException;
}
