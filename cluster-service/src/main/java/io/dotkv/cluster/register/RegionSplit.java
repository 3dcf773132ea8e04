package io.dotkv.cluster.register;

import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.membership.Now;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node on its own side when regions are given up. Two regions that give each other up both choose values, and
 * the ballots of these say nothing about each other.
 *
 * <p>A node takes no value in which its own region is given up, and none that lacks a region that it knows to be given
 * up. It stops when a chosen value has given up its region, unless its own side has given up a region that this value
 * still has. Nothing of that is saved, so a node that is cut off from the others can start again and be read. One
 * thread.
 */
final class RegionSplit {
    /** In this time a node that was away learns from its own region whether that has given up the other. */
    private static final long GRACE_NANOS = 5_000_000_000L;

    private final AcceptorId self;
    private @Nullable ClusterState verdict;
    private long stopNanos;

    RegionSplit(AcceptorId self) {
        this.self = self;
    }

    /** Whether a value is of the other side, for a node that knows this one. */
    boolean isForeign(Accepted value, Accepted known) {
        return isGivenUpIn(value.state(), self)
                || (value.ballot().compareTo(known.ballot()) > 0 && !canFollow(value.state(), known.state()));
    }

    /** Whether an acceptor tells a value of the other side. Its answer is then treated as lost. */
    boolean isForeign(AcceptorAnswer answer, Accepted known) {
        Optional<Accepted> told = switch (answer) {
            case AcceptorAnswer.Promised promised -> promised.accepted();
            case AcceptorAnswer.Reminded reminded -> reminded.record().accepted();
            case AcceptorAnswer.Took _,
                    AcceptorAnswer.Outbid _,
                    AcceptorAnswer.Overtaken _,
                    AcceptorAnswer.Declined _ -> Optional.empty();
        };
        return told.filter(value -> isForeign(value, known)).isPresent();
    }

    static boolean isGivenUpIn(ClusterState state, AcceptorId node) {
        return state.departure(node.node(), node.instance())
                .filter(gone -> state.regions().isGivenUp(gone.number()))
                .isPresent();
    }

    /** Whether a state has given up every region that an earlier one has. */
    static boolean canFollow(ClusterState state, ClusterState earlier) {
        return state.regions().givenUp().containsAll(earlier.regions().givenUp());
    }

    /** The other side has chosen this value. */
    void chosenElsewhere(ClusterState state, Now now) {
        if (verdict == null && isGivenUpIn(state, self)) {
            verdict = state;
            stopNanos = now.nanos() + GRACE_NANOS;
        }
    }

    /** Whether this node will stop, unless it learns in time that its own side has given up a region. */
    boolean isStopping(ClusterState known, AcceptorRecord record) {
        ClusterState other = verdict;
        return other != null
                && canFollow(other, known)
                && record.accepted().stream().allMatch(own -> canFollow(other, own.state()));
    }

    /** Why this node stops, if it does so now. */
    Optional<String> stop(ClusterState known, AcceptorRecord record, Now now) {
        ClusterState other = verdict;
        if (other == null || now.nanos() < stopNanos) {
            return Optional.empty();
        }
        boolean stops = isStopping(known, record);
        verdict = null;
        return stops
                ? other.departure(self.node(), self.instance())
                        .map(gone -> "This node stops: " + ClusterMessages.givenUp(gone, other) + ".")
                : Optional.empty();
    }
}
