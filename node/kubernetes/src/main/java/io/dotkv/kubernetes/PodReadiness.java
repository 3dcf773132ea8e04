package io.dotkv.kubernetes;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.StorageDescription;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a node that has started is back, so that another one may stop. Nodes that are down and partitions
 * that are still copied to this one are not waited for. Pure.
 *
 * @param hasBoot whether the storage can coordinate writes
 * @param notVoting the number of its partitions that do not vote
 * @param pulledFrom the peers from which it has pulled everything since its start
 * @param pulledBy the numbers of the peers that have pulled from it, and so reach it at its new address
 */
record PodReadiness(boolean hasBoot, int notVoting, Set<NodeId> pulledFrom, Set<Integer> pulledBy) {
    static PodReadiness of(StorageDescription storage, List<PeerStatus> pulls) {
        return new PodReadiness(
                storage.boot() > 0,
                storage.partitionsNotVoting(),
                pulls.stream()
                        .filter(peer -> peer.lastPulledNanos().isPresent())
                        .map(PeerStatus::node)
                        .collect(Collectors.toSet()),
                storage.peers().stream().map(PeerLag::node).collect(Collectors.toSet()));
    }

    /** What is missing; empty if the node is ready. */
    Optional<String> obstacle(ClusterView view) {
        int self = view.agreement()
                .map(agreed -> agreed.numberOf(view.self()).orElse(0))
                .orElse(0);
        if (self == 0 || !hasBoot) {
            return Optional.of("it needs a cluster with a majority of its nodes");
        }
        Agreement agreement = view.agreement().orElseThrow();
        NumberedLayout layout = agreement.state().layout();
        if (notVoting > layout.which(placement -> placement.isJoining(self)).size()) {
            return Optional.of("some of its partitions do not vote yet");
        }
        BitSet peers = new BitSet();
        layout.heldBy(self).stream()
                .map(partition -> layout.placementOf(partition.number()).readers())
                .filter(readers -> Placement.contains(readers, self))
                .flatMapToInt(Arrays::stream)
                .forEach(peers::set);
        peers.clear(self);
        peers.and(view.living());
        return agreement.state().members().stream()
                .filter(peer -> peers.get(peer.number()))
                .filter(peer -> !pulledFrom.contains(peer.node()) || !pulledBy.contains(peer.number()))
                .findFirst()
                .map(peer -> "it has not caught up with " + peer.node());
    }
}
