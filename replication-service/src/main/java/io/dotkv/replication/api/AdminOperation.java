package io.dotkv.replication.api;

import io.dotkv.replication.api.Access.Role;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** An operation of an operator on the replicas. */
public sealed interface AdminOperation<R> extends Operation<R> {

    @Override
    default List<Access> access() {
        return List.of(Role.OPERATE.anywhere());
    }

    /**
     * Compares this node's replicas with those of its peers and mends what it finds. Takes as long as it takes.
     *
     * @param progress hears how far it is, several times a second, and does not block
     */
    record Scrub(ScrubJob job, Consumer<ScrubReport> progress) implements AdminOperation<ScrubReport> {

        @Override
        public boolean lasts() {
            return true;
        }
    }

    /**
     * Tells how far all replicas are from a goal, and lets them pull at once unless it is reached.
     *
     * @param goal the goal of an earlier report; empty for everything that was written so far
     */
    record Converge(Optional<ConvergenceGoal> goal) implements AdminOperation<ConvergenceReport> {}

    /** Lets the own replicas pull from all of their peers, and does not wait for that. The value is always true. */
    record PullNow(boolean isFar) implements AdminOperation<Boolean> {}

    /** Tells what the own replicas have pulled from each peer, and why nothing comes from some. */
    record GetPulls() implements AdminOperation<List<ReplicationStatus.PeerStatus>> {}

    /** Tells how far each region is behind each other. Like the list of members, it is for every user. */
    record GetRegionLag() implements AdminOperation<List<RegionLag>> {
        @Override
        public List<Access> access() {
            return List.of();
        }
    }
}
