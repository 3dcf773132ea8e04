package io.dotkv.replication;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A cluster that has formed, as its first node sees it. All members are alive, and only its boot changes. */
public final class FixedCluster implements Cluster {
    private volatile ClusterView view;
    private volatile Consumer<ClusterView> watcher = changed -> {};

    public FixedCluster(int partitions, List<NodeId> nodes) {
        Addresses nowhere = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        Agreement agreement = Agreement.of(ClusterState.first(new Formation(
                "0123456789abcdef0123456789abcdef",
                Bytes.wrap(new byte[32]),
                nodes,
                nodes.stream().map(NodeId::name).toList(),
                partitions,
                3)));
        List<Member> members = nodes.stream()
                .map(node -> new Member(node, 1, Health.ALIVE, nowhere, node.name(), 0, "", "", 0))
                .toList();
        view = new ClusterView(nodes.getFirst(), nodes.size(), Optional.of(agreement), members);
    }

    @Override
    public CompletionStage<ClusterView> view() {
        return CompletableFuture.completedFuture(view);
    }

    @Override
    public Subscription watch(Consumer<ClusterView> listener) {
        watcher = listener;
        listener.accept(view);
        return () -> {};
    }

    @Override
    public CompletionStage<AgreedBoot> boot(BootRequest request) {
        StateChange boot = new MemberChange.Boot(
                view.self(), view.self().name(), 0, request.life(), request.storageId(), request.above());
        ClusterState booted = ((StateChange.Outcome.Changed)
                        boot.apply(view.agreement().orElseThrow().state()))
                .state();
        view = new ClusterView(view.self(), view.members().size(), Optional.of(Agreement.of(booted)), view.members());
        watcher.accept(view);
        return CompletableFuture.completedFuture(new AgreedBoot(request.above() + 1, 0));
    }

    @Override
    public CompletionStage<Void> agreeOn(String clusterId, StateChange change) {
        return CompletableFuture.completedFuture(null);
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
