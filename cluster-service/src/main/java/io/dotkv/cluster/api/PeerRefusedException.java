package io.dotkv.cluster.api;

/** A node refused a call, with a reason for programs and an explanation for people. */
public final class PeerRefusedException extends RuntimeException {
    /** Why. */
    public enum Reason {
        /** The two nodes belong to different clusters. */
        WRONG_CLUSTER,
        /** Another node of the same name is alive. */
        NAME_TAKEN,
        /** Another node of the same name may be alive; it is worth trying again in a moment. */
        NAME_IN_DOUBT,
        /** The node is not the one that was meant. */
        NOT_THIS_NODE,
        /** This life of the node has left the cluster for good, or was removed. */
        DEPARTED,
        /** The region of this node was given up. */
        GIVEN_UP,
        /** The cluster has not formed yet, so it has not what was asked for. */
        NO_CLUSTER_YET
    }

    private final Reason reason;

    public PeerRefusedException(Reason reason, String sentence) {
        super(sentence);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
