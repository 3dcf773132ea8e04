package io.dotkv.storage.api.strict;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import java.util.List;

/**
 * The answer of a replica to a {@link PaxosCall}, a step of Paxos for one <i>group</i>: the strict keys that share a
 * row.
 */
public sealed interface PaxosReply {
    /** The highest ballot that the replica has promised. */
    PartitionBallot ballot();

    /** The row in the reply; empty if the reply has none. */
    default Row row() {
        return Row.EMPTY;
    }

    /**
     * The answer to a prepare, or to a read, which is a prepare without a ballot. The replica reads the row first and
     * its promised ballot afterwards, so the ballot is at least as recent as the row.
     *
     * @param clock covers all proposals that the replica has confirmed; empty for a read
     * @param deletedVersion the highest version of a group without keys that the replica has accepted. The row of such
     *     a group may be gone, so a new group begins above this version
     * @param ages how long ago proposals were made, as far as the replica knows, so that a new proposer can tell when
     *     keys expire; empty for a read
     */
    record Promised(PartitionBallot ballot, Row row, DotSet clock, long deletedVersion, List<ProposalAges.Age> ages)
            implements PaxosReply {
        /** The promise of a replica that knows no ages. */
        public Promised(PartitionBallot ballot, Row row, DotSet clock, long deletedVersion) {
            this(ballot, row, clock, deletedVersion, List.of());
        }
    }

    /** The proposer needs the promises of a majority for its ballot. */
    record Unprepared(PartitionBallot ballot) implements PaxosReply {}

    /**
     * The state that a majority has to accept. It may not be durable at the proposer yet.
     *
     * @param ageMillis how long ago the proposal in the row was made
     * @param stamps if the transaction only reads, one number for the key of each of its conditions. The number differs
     *     after each change of the key, and under another ballot
     */
    record Proposed(PartitionBallot ballot, Row row, long ageMillis, List<Long> stamps) implements PaxosReply {}

    /**
     * The accepted proposal, or the removal of an empty group's row, is durable, and no higher ballot was promised
     * before that.
     */
    record Accepted(PartitionBallot ballot) implements PaxosReply {}

    /**
     * The answer to a {@link PaxosCall.Drain}, which comes before the removal of an empty group's row.
     *
     * @param clock all events of the replica, including the staged ones. The removal must cover them
     * @param boot the boot of the process that has answered
     */
    record Drained(PartitionBallot ballot, DotSet clock, int boot) implements PaxosReply {}

    /** The replica refuses the step under the caller's ballot. */
    record Rejected(PartitionBallot ballot) implements PaxosReply {}
}
