package io.dotkv.simulation.history;

import java.util.Optional;

/**
 * An attempt of a client's write, as the node that coordinates it has received it.
 *
 * @param number no other attempt of the run has it
 * @param asks the quorum that has to be asked for earlier attempts: {@link #ALL}, or a region. Empty if none has to
 */
public record ReceivedAttempt(long number, String requestId, Optional<String> asks) {
    /** Stands for a majority of all replicas. */
    public static final String ALL = "";
}
