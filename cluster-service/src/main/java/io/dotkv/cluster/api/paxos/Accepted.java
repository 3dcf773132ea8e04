package io.dotkv.cluster.api.paxos;

import io.dotkv.cluster.api.state.ClusterState;

/** A value of the register with the ballot with which it was accepted. The ballot identifies the value. */
public record Accepted(Ballot ballot, ClusterState state) {
    /** The value that the cluster was formed with, which needs no votes. */
    public static Accepted first(ClusterState state) {
        return new Accepted(Ballot.ZERO, state);
    }

    public static Accepted newest(Accepted one, Accepted other) {
        return one.ballot.compareTo(other.ballot) >= 0 ? one : other;
    }
}
