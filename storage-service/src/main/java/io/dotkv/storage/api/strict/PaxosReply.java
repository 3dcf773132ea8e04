package io.dotkv.storage.api.strict;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Row;
import java.util.List;

/** The answer of a replica to a {@link PaxosCall}. */
public sealed interface PaxosReply {
    /** The highest ballot that the replica has promised. */
    PartitionBallot ballot();

    /** The row in the reply; empty if the reply has none. */
    default Row row() {
        return Row.EMPTY;
    }

    /**
     * The answer to a prepare. The replica reads the row first and its promised ballot afterwards, so the ballot is at
     * least as recent as the row.
     *
     * @param clock covers all proposals that the replica has confirmed; empty for a read
     * @param deletedVersion the highest version of a group without keys that the replica has accepted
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
     * @param stamps for a read, one number for the key of each condition. The number differs after each change of the
     *     key, and under another ballot
     */
    record Proposed(PartitionBallot ballot, Row row, long ageMillis, List<Long> stamps) implements PaxosReply {}

    /** The accept or the removal is durable, and no higher ballot was promised before that. */
    record Accepted(PartitionBallot ballot) implements PaxosReply {}

    /** The answer to a {@link PaxosCall.Drain}, with the boot of the process that has answered. */
    record Drained(PartitionBallot ballot, DotSet clock, int boot) implements PaxosReply {}

    /** The replica refuses the step under the caller's ballot. */
    record Rejected(PartitionBallot ballot) implements PaxosReply {}
}
