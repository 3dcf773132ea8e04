package io.dotkv.security;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.AccessChange;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.proto.security.v1.Policy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A cluster of one that agrees on each change at once, and does nothing else. */
final class PolicyCluster implements Cluster {
    private static final NodeId SELF = new NodeId("n1");

    private ClusterState state = ClusterState.first(
            new Formation("0".repeat(32), Bytes.wrap(new byte[32]), List.of(SELF), List.of("n1"), 1, 1));
    private Consumer<ClusterView> listener = _ -> {};

    /** Replaces the policy, as another node would. */
    synchronized void store(Policy policy) {
        var _ = agreeOn(
                "",
                new AccessChange(new AccessRecord(state.access().revision() + 1, Bytes.wrap(policy.toByteArray()))));
    }

    @Override
    public synchronized CompletionStage<Void> agreeOn(String clusterId, StateChange change) {
        state = ((StateChange.Outcome.Changed) change.apply(state)).state();
        listener.accept(current());
        return CompletableFuture.completedFuture(null);
    }

    private synchronized ClusterView current() {
        Addresses none = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        Member self = new Member(SELF, 1, Health.ALIVE, none, "n1", 0, "", "", 0).withFormat(Feature.CURRENT_FORMAT);
        return new ClusterView(SELF, 1, Optional.of(Agreement.of(state)), List.of(self));
    }

    @Override
    public CompletionStage<ClusterView> view() {
        return CompletableFuture.completedFuture(current());
    }

    @Override
    public synchronized Subscription watch(Consumer<ClusterView> watcher) {
        listener = watcher;
        watcher.accept(current());
        return () -> {};
    }

    @Override
    public CompletionStage<AgreedBoot> boot(BootRequest request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Departed> remove(NodeId node, boolean force) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Departed> leaveForGood(boolean force) {
        throw new UnsupportedOperationException();
    }
}
