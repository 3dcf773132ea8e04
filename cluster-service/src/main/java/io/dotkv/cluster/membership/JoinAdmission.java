package io.dotkv.cluster.membership;

import io.dotkv.cluster.api.ClusterMessages;
import io.dotkv.cluster.api.ClusterPeer.Knowledge;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.PeerRefusedException;
import io.dotkv.cluster.api.PeerRefusedException.Reason;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.rules.RuleState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which nodes can communicate with this one: members of the same cluster, and one node of each name. If a
 * newcomer has the name of a member that may be alive, it is admitted only after that member has failed to answer. The
 * checks refuse a node by throwing {@link PeerRefusedException}. Used by one thread.
 */
public final class JoinAdmission {
    private static final int FIRST_FORMAT_WITH_RULES = 7;

    private final MemberTable table;
    private final long longestDoubtNanos;
    /**
     * When each member first failed to answer at its known address. Used only until this node has joined, because this
     * node does not detect dead members by probing before then.
     */
    private final Map<NodeId, Long> silentSinceNanos = new HashMap<>();

    /**
     * Whether this node has at some time known that all members run releases that this build can work with. It stays
     * true even if a node that is too old joins later, through a member whose own release still supports that node.
     */
    private boolean wasUpgraded;

    JoinAdmission(MemberTable table, long longestDoubtNanos) {
        this.table = table;
        this.longestDoubtNanos = longestDoubtNanos;
    }

    /** Refuses a sender that may not exchange state with this node. */
    public void check(Knowledge theirs) {
        checkCluster(theirs.clusterId());
        checkRival(theirs);
        checkDeparted(theirs.sender());
        checkFormat(theirs.sender());
    }

    /**
     * Refuses a node whose release is too old for this build. The reason is {@code DEPARTED}, because an old node stops
     * when it gets that reason. Nobody is refused until all members have been upgraded, because the old members may go
     * on serving while this node waits for their upgrade. But a node that does not know the rules of partitioning is
     * no member of a cluster that has some.
     */
    private void checkFormat(Member sender) {
        wasUpgraded = wasUpgraded || table.isUpgraded();
        boolean ignoresRules = sender.format() < FIRST_FORMAT_WITH_RULES
                && table.state()
                        .filter(state -> !state.layout().ruleState().equals(RuleState.NONE))
                        .isPresent();
        if (sender.isTooOld() && (wasUpgraded || ignoresRules)) {
            throw new PeerRefusedException(
                    Reason.DEPARTED,
                    "the cluster runs format " + Feature.OLDEST_FORMAT + " or later, and node " + sender.node()
                            + " an older one. Upgrade that node");
        }
    }

    void checkDeparted(Member sender) {
        table.departure(sender).ifPresent(gone -> {
            ClusterState state = table.state().orElseThrow();
            throw state.regions().isGivenUp(gone.number())
                    ? new PeerRefusedException(Reason.GIVEN_UP, ClusterMessages.givenUp(gone, state))
                    : new PeerRefusedException(Reason.DEPARTED, ClusterMessages.of(gone));
        });
    }

    public void checkCluster(String clusterId) {
        if (isOfOtherCluster(clusterId)) {
            throw new PeerRefusedException(
                    Reason.WRONG_CLUSTER,
                    "node " + self() + " belongs to cluster " + table.clusterId() + ", not to " + clusterId);
        }
    }

    public boolean isOfOtherCluster(String clusterId) {
        return !clusterId.isEmpty() && !table.clusterId().isEmpty() && !clusterId.equals(table.clusterId());
    }

    void checkTarget(NodeId target) {
        if (!target.equals(self())) {
            throw new PeerRefusedException(Reason.NOT_THIS_NODE, "this is node " + self() + ", not " + target);
        }
    }

    /** Refuses another node of this node's own name. A node that has no cluster yet does not stop a member of one. */
    private void checkRival(Knowledge theirs) {
        if (!isRival(theirs.sender())) {
            return;
        }
        throw table.clusterId().isEmpty() && !theirs.clusterId().isEmpty()
                ? new PeerRefusedException(Reason.NAME_IN_DOUBT, "it has the same name, and has not joined a cluster")
                : taken(theirs.sender(), table.own());
    }

    public boolean isRival(Member sender) {
        return sender.node().equals(self()) && !isOwn(sender);
    }

    /** Whether this node is talking to itself, and not to a process on a copy of its data. */
    public boolean isOwn(Member sender) {
        Member self = table.own();
        return sender.node().equals(self.node()) && isSame(sender, self) && sender.incarnation() <= self.incarnation();
    }

    /** Whether two records have the same data folder and address, as those of one node before and after a restart. */
    private static boolean isSame(Member one, Member other) {
        return one.instance().equals(other.instance()) && one.clusterAddress().equals(other.clusterAddress());
    }

    /**
     * The <i>incumbent</i>: a known member that has the sender's name, is not the sender, and may be alive. Its
     * instance, the random id of its data folder, differs from the sender's. Or it has the same instance at another
     * address, as when one of the two runs on a copy of the other's data. The caller must contact the incumbent before
     * it admits the sender.
     */
    public Optional<Member> incumbent(Member sender) {
        return table.get(sender.node())
                .filter(known ->
                        !known.node().equals(self()) && !isSame(known, sender) && known.health() != Health.LEFT);
    }

    /**
     * Refuses the newcomer if the incumbent is alive, or may be.
     *
     * @param answer who answered at the incumbent's address, if anybody did
     * @param probes whether this node has joined, and so detects dead members by probing them. After all nodes have
     *     restarted at new addresses, no node has joined. Nobody probes then, so a silent incumbent counts as dead
     *     after {@code longestDoubtNanos} without an answer
     */
    public void judgeClaim(Member newcomer, Member incumbent, Optional<Member> answer, boolean probes, Now now) {
        if (answer.filter(there -> isSame(there, newcomer)).isPresent()) {
            return;
        }
        if (answer.filter(there -> isSame(there, incumbent)).isPresent()) {
            silentSinceNanos.remove(incumbent.node());
            throw taken(newcomer, incumbent);
        }
        boolean isOverdue = !probes
                && now.nanos() - silentSinceNanos.computeIfAbsent(incumbent.node(), _ -> now.nanos())
                        >= longestDoubtNanos;
        // The newcomer also waits if it has the incumbent's instance: a node on a copy of the data must not take the
        // name because the original was busy for a moment.
        if (incumbent.health() != Health.DEAD && !isOverdue) {
            throw new PeerRefusedException(
                    Reason.NAME_IN_DOUBT,
                    "the node " + incumbent.node() + " at " + incumbent.clusterAddress()
                            + " was alive until a moment ago and is not known to be dead yet");
        }
    }

    private static PeerRefusedException taken(Member newcomer, Member incumbent) {
        boolean isCopy = newcomer.instance().equals(incumbent.instance());
        return new PeerRefusedException(
                Reason.NAME_TAKEN,
                "the name " + incumbent.node() + " is taken: the node at " + incumbent.clusterAddress()
                        + " has it and is alive. "
                        + (isCopy
                                ? "Both work on copies of one data folder. Move this copy away, or stop the other node"
                                        + " first"
                                : "Give this node another name, or stop the other one first"));
    }

    private NodeId self() {
        return table.own().node();
    }
}
