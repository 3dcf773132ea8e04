package io.dotkv.replication;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A cluster that agrees at once on each change that fits its state, as its first node sees it. The instance of a node
 * is its name. All members are alive unless {@link #seen} says otherwise.
 */
public final class AgreeingCluster implements Cluster {
    private static final Addresses NOWHERE =
            new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    private final NodeId self;
    private final Map<NodeId, Member> seen = new HashMap<>();
    private final List<StateChange> agreed = new ArrayList<>();
    private ClusterState state;

    public AgreeingCluster(int partitions, int replicas, String... founders) {
        List<NodeId> nodes = Arrays.stream(founders).map(NodeId::new).toList();
        self = nodes.getFirst();
        state = ClusterState.first(new Formation(
                "ab".repeat(16), Bytes.wrap(new byte[32]), nodes, List.of(founders), partitions, replicas));
    }

    public ClusterState state() {
        return state;
    }

    /** The changes that were agreed on, in order. */
    public List<StateChange> agreed() {
        return agreed;
    }

    /** Makes a change that has to fit. */
    public void change(StateChange change) {
        state = ((StateChange.Outcome.Changed) change.apply(state)).state();
        agreed.add(change);
    }

    /** A member is seen so since a wall time. */
    public void seen(String node, Health health, long sinceMillis) {
        seen.put(new NodeId(node), member(new NodeId(node), health, sinceMillis));
    }

    private static Member member(NodeId node, Health health, long sinceMillis) {
        return new Member(node, 1, health, NOWHERE, node.name(), 0, "", "", sinceMillis);
    }

    /** What its first node sees now. */
    public ClusterView now() {
        Agreement agreement = Agreement.of(state);
        List<Member> members = state.members().stream()
                .map(each -> seen.getOrDefault(each.node(), member(each.node(), Health.ALIVE, 0)))
                .toList();
        return new ClusterView(self, members.size(), Optional.of(agreement), members);
    }

    @Override
    public CompletionStage<ClusterView> view() {
        return CompletableFuture.completedFuture(now());
    }

    @Override
    public Subscription watch(Consumer<ClusterView> listener) {
        listener.accept(now());
        return () -> {};
    }

    @Override
    public CompletionStage<Void> agreeOn(String clusterId, StateChange change) {
        return switch (change.apply(state)) {
            case StateChange.Outcome.Changed changed -> {
                state = changed.state();
                agreed.add(change);
                yield CompletableFuture.completedFuture(null);
            }
            case StateChange.Outcome.Refused refused ->
                CompletableFuture.failedFuture(new NotAgreedException(
                        new ProposalOutcome.Refused(refused.reason(), refused.sentence()), refused.sentence()));
        };
    }

    @Override
    public CompletionStage<AgreedBoot> boot(BootRequest request) {
        throw new AssertionError("nobody takes a boot");
    }

    @Override
    public CompletionStage<Departed> remove(NodeId node, boolean force) {
        throw new AssertionError("nobody removes anybody");
    }

    @Override
    public CompletionStage<Departed> leaveForGood(boolean force) {
        throw new AssertionError("nobody leaves");
    }
}
