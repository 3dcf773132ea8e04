package io.dotkv.simulation.regional;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.Pipeline;
import java.util.List;
import java.util.function.Function;

/**
 * A program with two kinds of clients. Roaming clients send the requests of {@link #next} to any node. Resident clients
 * stay in one region. One thread.
 */
public interface RegionalProgram extends CommandHistory {

    /** The name under which a violation is reported. */
    String invariant();

    /** What the program is promised, in one sentence. */
    String promise();

    /** Its keys in database 0. The checks of plain values leave them alone. */
    List<String> keys();

    /** A new resident client. It is asked for its next request when the one before has ended. */
    default Function<RandomSource, Pipeline> newResident() {
        return this::next;
    }

    /** Whether the last reads can begin. Until then, one client sends the requests of {@link #windUp}. */
    default boolean isWoundUp() {
        return true;
    }

    /** The next request that finishes the program's work, when all faults and all other clients have ended. */
    default Pipeline windUp(RandomSource random) {
        return next(random);
    }
}
