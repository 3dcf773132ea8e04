package io.dotkv.redis.program;

import io.dotkv.kernel.Key;

/** What a {@link ProgramRun} asks about its user and its node. No method has a side effect or waits. */
public interface RunFacts {

    boolean mayWrite(Key key);

    /** Whether the user may both read and write the key. */
    boolean mayPlanRemoval(Key key);

    long wallMillis();

    long nextRandom();
}
