package io.dotkv.replication.converge;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the results of pulls, and reports them to operators. One thread, but for {@link #all}. */
final class PullReports {
    private static final Logger LOG = LoggerFactory.getLogger(PullReports.class);

    private final Map<NodeId, PeerStatus> peers = new TreeMap<>();
    private final Set<NodeId> failedBefore = new TreeSet<>();
    private final Set<NodeId> failing = new TreeSet<>();
    private volatile List<PeerStatus> all = List.of();

    /** For each peer, what was last pulled from it. Any thread. */
    List<PeerStatus> all() {
        return all;
    }

    /** Sets which peers there are. */
    void peers(Collection<NodeId> nodes) {
        peers.keySet().retainAll(nodes);
        failedBefore.retainAll(nodes);
        failing.retainAll(nodes);
        all = List.copyOf(peers.values());
    }

    /** Nothing comes from a peer, although no pull has failed. */
    void waits(NodeId node, String why, long nowNanos) {
        PeerStatus before = statusOf(node);
        if (!before.trouble().equals(why)) {
            put(new PeerStatus(
                    node,
                    before.lastPulledNanos(),
                    before.eventsPulled(),
                    why,
                    troubleSince(before, nowNanos),
                    before.failures()));
        }
    }

    private PeerStatus statusOf(NodeId node) {
        return peers.getOrDefault(node, new PeerStatus(node, OptionalLong.empty(), 0, "", 0, 0));
    }

    private static long troubleSince(PeerStatus before, long nowNanos) {
        return before.trouble().isEmpty() ? nowNanos : before.troubleSinceNanos();
    }

    private void put(PeerStatus status) {
        peers.put(status.node(), status);
        all = List.copyOf(peers.values());
    }

    /** Data comes from a peer. */
    void progressed(NodeId node) {
        if (!failing.contains(node)) {
            waits(node, "", 0);
        }
    }

    /**
     * A pull has ended.
     *
     * @param isComplete whether with it everything was pulled from the peer
     */
    void ended(NodeId node, Pull.Ended ended, boolean isComplete, long nowNanos) {
        PeerStatus before = statusOf(node);
        boolean failed = !ended.trouble().isEmpty();
        // A single failure is usual when the layout changes, or a node restarts.
        if (failed && !failedBefore.add(node) && failing.add(node)) {
            LOG.atWarn()
                    .addKeyValue("peer", node)
                    .log("Pulling from {} fails: {}. It is retried.", node, ended.trouble());
        } else if (isComplete && failedBefore.remove(node) && failing.remove(node)) {
            LOG.atInfo().addKeyValue("peer", node).log("Pulling from {} works again.", node);
        }
        if (ended.events() > 0) {
            LOG.atInfo().addKeyValue("peer", node).log("Pulled {} missing events from {}.", ended.events(), node);
        }
        put(new PeerStatus(
                node,
                isComplete ? OptionalLong.of(nowNanos) : before.lastPulledNanos(),
                before.eventsPulled() + ended.events(),
                failed ? ended.trouble() : isComplete ? "" : before.trouble(),
                troubleSince(before, nowNanos),
                before.failures() + (failed ? 1 : 0)));
    }
}
