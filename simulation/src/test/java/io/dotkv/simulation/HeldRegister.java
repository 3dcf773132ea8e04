package io.dotkv.simulation;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Storage;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lets a scenario keep news of the cluster from nodes, and their proposals from the register. */
public final class HeldRegister implements FaultHooks {
    private final Map<String, Runnable> frozen = new TreeMap<>();
    private Predicate<StateChange> isHeld = change -> false;
    private boolean areBootsHeld;
    private boolean acceptsStale;

    /** The node keeps its present view of the cluster. */
    public void freeze(String node) {
        frozen.put(node, () -> {});
    }

    /** Moves can begin, and do not advance. */
    public void holdSteps() {
        isHeld = LayoutChange.Advance.class::isInstance;
    }

    /** Nothing is agreed on. */
    public void holdAll() {
        isHeld = change -> true;
        areBootsHeld = true;
    }

    /** Plants a fault: storages that start from now on serve requests of any placement. */
    public void acceptStalePlacements() {
        acceptsStale = true;
    }

    @Override
    public Storage storage(NodeId node, Storage storage) {
        return acceptsStale ? MoveFaults.acceptsStalePlacements(storage) : storage;
    }

    /** Everything works again. */
    public void release() {
        isHeld = change -> false;
        areBootsHeld = false;
        frozen.values().forEach(Runnable::run);
        frozen.clear();
    }

    @Override
    public Cluster cluster(NodeId node, Cluster cluster) {
        return new TamperedCluster(cluster) {
            @Override
            public Subscription watch(Consumer<ClusterView> listener) {
                return real.watch(view -> {
                    Runnable earlier = frozen.get(node.name());
                    if (earlier == null) {
                        listener.accept(view);
                    } else {
                        frozen.put(node.name(), () -> {
                            earlier.run();
                            listener.accept(view);
                        });
                    }
                });
            }

            @Override
            public CompletionStage<Void> agreeOn(String clusterId, StateChange change) {
                return isHeld.test(change) ? undecided() : real.agreeOn(clusterId, change);
            }

            @Override
            public CompletionStage<AgreedBoot> boot(BootRequest request) {
                return areBootsHeld ? undecided() : real.boot(request);
            }
        };
    }

    private static <T> CompletionStage<T> undecided() {
        return CompletableFuture.failedStage(
                new NotAgreedException(new ProposalOutcome.Undecided(false), "no acceptor answers"));
    }
}
