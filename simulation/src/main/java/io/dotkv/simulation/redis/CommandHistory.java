package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.Optional;

/** Draws the requests of some clients, records their answers, and judges them. One thread at a time. */
public interface CommandHistory {

    /** What a client sends now. */
    Pipeline next(RandomSource random);

    /** What to read when the cluster is at rest. Each is repeated until it is done, and only told of that answer. */
    List<Pipeline> lastReads();

    /** How a promise is broken, if one is. Called after the last reads. */
    Optional<String> violation();
}
