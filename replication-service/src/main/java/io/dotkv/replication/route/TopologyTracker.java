package io.dotkv.replication.route;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.StorageDirectory;
import io.dotkv.storage.api.Storage;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link Topology} from each view of the cluster. A {@link ReplicaClient} is reused from view to view as long
 * as its storage is the same, and so keeps its count of unanswered calls.
 *
 * <p>One thread at a time.
 */
public final class TopologyTracker {
    private final Optional<Storage> own;
    private final StorageDirectory directory;
    private final ReplicationSettings.Calls settings;
    private final Map<NodeId, ReplicaClient> replicas = new TreeMap<>();
    private @Nullable Topology latest;

    public TopologyTracker(Optional<Storage> own, StorageDirectory directory, ReplicationSettings.Calls settings) {
        this.own = own;
        this.directory = directory;
        this.settings = settings;
    }

    /**
     * The topology of a view; empty while no cluster has formed. With regions it is also empty until this node has
     * become a member. Before that, the agreed state does not say in which region this node is, so its local requests
     * could wait for the replicas of the wrong region.
     */
    public Optional<Topology> of(ClusterView view) {
        if (view.agreement().isEmpty()) {
            return Optional.empty();
        }
        Agreement agreement = view.agreement().get();
        if (latest == null
                && agreement.state().regions().isOn()
                && agreement.numberOf(view.self()).isEmpty()) {
            return Optional.empty();
        }
        boolean isSame = latest != null && latest.agreement().equals(agreement);
        String ownRegion = agreement.regionOf(view.self());
        String ownZone = zoneOf(agreement, view.self());
        for (NodeId node : agreement.nodes()) {
            ReplicaClient replica = replicaOf(node, view);
            isSame &= replica.equals(replicas.put(node, replica));
            replica.believe(replica.isOwn() || isUp(view.member(node)));
            String region = agreement.regionOf(node);
            replica.place(
                    region, region.equals(ownRegion), zoneOf(agreement, node).equals(ownZone));
        }
        if (!isSame || hasOtherFormat(view)) {
            replicas.keySet().retainAll(new LinkedHashSet<>(agreement.nodes()));
            latest = new Topology(agreement, replicas, codecOf(agreement), lowestFormat(view), ownRegion);
            directory.keepOnly(latest.all().stream().map(ReplicaClient::storage).toList());
        }
        return Optional.ofNullable(latest);
    }

    /** Whether the latest topology is outdated, because the lowest format version among the members has changed. */
    public boolean hasOtherFormat(ClusterView view) {
        return latest != null && latest.format() != lowestFormat(view);
    }

    /**
     * The lowest format version among the members. That version says which messages a release understands, and so which
     * {@link Feature}s may be used. A member announces its addresses and its format by gossip. Until they arrive, the
     * member is not in the view and cannot be called, so it does not count. If it counted with an unknown format, each
     * node that joins would switch features off for a moment.
     */
    private int lowestFormat(ClusterView view) {
        int lowest = Feature.CURRENT_FORMAT;
        for (Member member : view.members()) {
            ReplicaClient replica = replicas.get(member.node());
            if (replica != null) {
                lowest = Math.min(lowest, formatOf(member, replica.storage()));
            }
        }
        return lowest;
    }

    /**
     * The lower of two formats: the one that the member's cluster layer has announced, and the one that its storage has
     * reported, if any. They can differ if these layers run in separate processes, of different releases.
     */
    private static int formatOf(Member member, Storage storage) {
        int shown = storage.format();
        return shown == Feature.UNKNOWN_FORMAT ? member.format() : Math.min(shown, member.format());
    }

    private static String zoneOf(Agreement agreement, NodeId node) {
        return agreement
                .state()
                .member(node)
                .map(member -> member.role().zone())
                .orElse("");
    }

    private ReplicaClient replicaOf(NodeId node, ClusterView view) {
        boolean isOwn = node.equals(view.self()) && own.isPresent();
        Optional<Storage> storage = isOwn
                ? own
                : view.member(node)
                        .flatMap(member -> directory.storageOf(view.identity().clusterId(), member));
        ReplicaClient known = replicas.get(node);
        if (storage.isEmpty()) {
            return known != null && known.storage() instanceof UnreachableStorage
                    ? known
                    : new ReplicaClient(node, new UnreachableStorage(node), isOwn, settings);
        }
        return known != null && known.storage().equals(storage.get())
                ? known
                : new ReplicaClient(node, storage.get(), isOwn, settings);
    }

    private static boolean isUp(Optional<Member> member) {
        return member.isPresent()
                && switch (member.get().health()) {
                    case ALIVE, SUSPECT -> true;
                    case DEAD, LEFT -> false;
                };
    }

    private TokenCodec codecOf(Agreement agreement) {
        Topology before = latest;
        return before != null
                        && before.agreement().clusterId().equals(agreement.clusterId())
                        && before.agreement().clusterKey().equals(agreement.clusterKey())
                ? before.tokens()
                : new TokenCodec(agreement.clusterId(), agreement.clusterKey());
    }
}
