package io.dotkv.replication.api;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.NodeId;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import java.util.List;
import java.util.Optional;

/** A message between the replication layers of two members. It may be lost, late or doubled. */
public sealed interface LinkMessage {

    /**
     * A heartbeat, with the stamps that tell its receiver how old it is.
     *
     * @param sent the clock of the sender
     * @param echo the newest stamp that the sender has got from the receiver; empty if it has got none
     * @param heldNanos how long ago that stamp arrived
     */
    record Beat(RegionReport report, Stamp sent, Optional<Stamp> echo, long heldNanos) implements LinkMessage {}

    /** Asks a relay to have replicas of its region apply deltas, in this order. */
    record Deltas(List<Relayed> deltas) implements LinkMessage {}

    /** The answers of replicas to {@link Deltas}. */
    record Confirmations(List<Answer> answers) implements LinkMessage {}

    /** The receiver's storage lacks a write of another region. It is to pull soon, and has no reason for doubt. */
    record PullHint() implements LinkMessage {}

    /**
     * A reading of the monotonic clock of a process.
     *
     * @param life a random number that tells the process from earlier ones of its node
     */
    record Stamp(long life, long nanos) {}

    /**
     * @param id names the delta in answers. No other delta of its node has it, also not after a restart
     * @param placement the version of the layout under which the write was made
     * @param isAwaited whether a client waits for the answers, so that the relay does not collect them
     */
    record Relayed(long id, long placement, Delta delta, String requestId, List<NodeId> replicas, boolean isAwaited) {}

    /** What one replica has answered to the delta with this id. */
    record Answer(long id, NodeId replica, Outcome<Confirmation> outcome) {}
}
