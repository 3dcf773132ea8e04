package io.dotkv.simulation;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.Storage;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * What can be planted while partitions move. {@code MovingPartitionLawTest} shows that each rule of a move is needed.
 */
public final class MoveFaults {
    /** Above every layout of a run, and under the same rules of partitioning. */
    private static final long NEWEST_PLACEMENT = RuleState.nextGeneration(1) - 1;

    private MoveFaults() {}

    /** Hooks into the calls of nodes to storages that know the layouts which nodes have shown. */
    private abstract static class OfCalls implements FaultHooks {
        final TreeMap<Long, Layout> layouts = new TreeMap<>();

        @Override
        public Cluster cluster(NodeId node, Cluster cluster) {
            return new TamperedCluster(cluster) {
                @Override
                public Subscription watch(Consumer<ClusterView> listener) {
                    return real.watch(view -> {
                        view.agreement()
                                .ifPresent(known -> layouts.put(known.layout().version(), known.layout()));
                        listener.accept(view);
                    });
                }
            };
        }

        /**
         * Whether a node is only in the current replicas of a key, or only in the next, under the layout of a request.
         */
        boolean isOnlyIn(boolean current, NodeId node, long version, Key key) {
            Layout layout = layouts.get(version);
            if (layout == null) {
                return false;
            }
            Placement placement = layout.placementOf(new Partitioning(layout.partitions()).partitionOf(key));
            return layout.named(placement.current()).contains(node) == current
                    && layout.named(placement.next()).contains(node) != current;
        }
    }

    /** Replicas that a partition leaves, or else new ones, count as if they had each write, and are not sent it. */
    static FaultHooks writesSkip(boolean leaving) {
        return new OfCalls() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage storage) {
                return new TamperedStorage(storage)
                        .on(
                                Requests.Apply.class,
                                request -> isOnlyIn(
                                                leaving,
                                                node,
                                                request.placement(),
                                                request.delta().key())
                                        ? CompletableFuture.completedFuture(
                                                Outcome.done(new Confirmation(request.placement(), 0)))
                                        : storage.call(request));
            }
        };
    }

    private static Storage assigned(Storage storage, UnaryOperator<HeldPartition> change) {
        return new TamperedStorage(storage).on(Requests.Assume.class, request -> {
            Assignment told = request.assignment();
            return storage.call(new Requests.Assume(new Assignment(
                    told.clusterId(),
                    told.node(),
                    told.nodeNumber(),
                    told.boot(),
                    told.formerLife(),
                    told.placement(),
                    told.partitions(),
                    told.held().stream().map(change).toList(),
                    told.handedOver(),
                    told.retirements())));
        });
    }

    /** A new replica votes when it has pulled from so many others. */
    static UnaryOperator<Storage> joinersNeed(int donors) {
        return storage -> assigned(
                storage,
                held -> held.joining()
                        ? new HeldPartition(
                                held.partition(),
                                held.placement(),
                                true,
                                held.peers(),
                                new HeldPartition.Donors(held.donors().nodes(), donors))
                        : held);
    }

    private static FaultHooks inCalls(UnaryOperator<Storage> planted) {
        return new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage storage) {
                return planted.apply(storage);
            }
        };
    }

    /** A donor counts although it may still accept writes under the placement before. */
    static Storage donorsAreNotFenced(Storage storage) {
        return new TamperedStorage(storage).on(Requests.Absorb.class, request -> {
            PullMessage message = request.message();
            return storage.call(new Requests.Absorb(
                    message instanceof PullMessage.End end
                            ? new PullMessage.End(
                                    end.partition(),
                                    end.answer(),
                                    end.batches(),
                                    end.full(),
                                    end.clock(),
                                    end.voting(),
                                    end.node(),
                                    end.asker(),
                                    Long.MAX_VALUE)
                            : message));
        });
    }

    private static Storage reportingPlacement(Storage storage, long placement) {
        return new TamperedStorage(storage).on(Requests.Clocks.class, request -> {
            Set<PartitionId> partitions = request.partitions();
            return storage.call(new Requests.Clocks(partitions))
                    .thenApply(outcome ->
                            outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)
                                    ? Outcome.done(clocks.stream()
                                            .map(clock -> new PartitionClock(
                                                    clock.partition(),
                                                    clock.clock(),
                                                    clock.replica(),
                                                    clock.voting(),
                                                    clock.promises(),
                                                    clock.unnamed(),
                                                    placement,
                                                    clock.resume(),
                                                    clock.fence()))
                                            .toList())
                                    : outcome);
        });
    }

    /** A move ends although the previous replicas may still answer reads. */
    static FaultHooks movesEndWithoutAFence() {
        return inCalls(storage -> reportingPlacement(storage, Long.MAX_VALUE));
    }

    /** Replicas serve requests of any placement. */
    static Storage acceptsStalePlacements(Storage storage) {
        return new TamperedStorage(storage) {

            @Override
            public void mutate(Requests.Mutate request, MutationListener listener) {
                super.mutate(
                        new Requests.Mutate(
                                NEWEST_PLACEMENT,
                                request.key(),
                                request.mutation(),
                                request.requestId(),
                                request.deadlineNanos()),
                        listener);
            }
        }.on(
                        Requests.Read.class,
                        request -> storage.call(
                                new Requests.Read(NEWEST_PLACEMENT, request.key(), request.deadlineNanos())))
                .on(
                        Requests.Apply.class,
                        request -> storage.call(new Requests.Apply(
                                NEWEST_PLACEMENT, request.delta(), request.requestId(), request.deadlineNanos())));
    }

    /** A copy leaves out the first row of each partition, and says that it is complete. */
    static Storage copiesMissRows(Storage storage) {
        return new TamperedStorage(storage).on(Requests.Absorb.class, request -> {
            PullMessage message = request.message();
            return storage.call(new Requests.Absorb(
                    message instanceof PullMessage.Rows rows
                                    && rows.whole()
                                            .filter(range -> range.after().isEmpty())
                                            .isPresent()
                            ? new PullMessage.Rows(
                                    rows.partition(),
                                    rows.answer(),
                                    rows.deltas().stream().skip(1).toList(),
                                    rows.whole(),
                                    DotSet.EMPTY,
                                    List.of())
                            : message));
        });
    }

    /** A previous replica deletes its data without handing over what it alone has. */
    public static FaultHooks releasesEarly() {
        return new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage storage) {
                return new TamperedStorage(storage).on(Requests.Absorb.class, request -> {
                    PullMessage message = request.message();
                    return caller.equals(node)
                            ? storage.call(new Requests.Absorb(message))
                            : CompletableFuture.completedFuture(Outcome.done(0));
                });
            }
        };
    }

    /** A fallback confirms hints that it does not keep. */
    public static FaultHooks hintsAreForgotten() {
        return inCalls(storage -> new TamperedStorage(storage)
                .on(Requests.KeepHint.class, request -> CompletableFuture.completedFuture(Outcome.done(0L))));
    }

    /** A storage that gets a partition back issues its events there from the first one. */
    static Storage countsFromTheBeginning(Storage storage) {
        Map<PartitionId, Long> issued = new TreeMap<>();
        Map<PartitionId, Long> before = new TreeMap<>();
        Set<PartitionId> held = new HashSet<>();
        int[] partitions = {1};
        return new TamperedStorage(storage) {

            @Override
            public void mutate(Requests.Mutate request, MutationListener listener) {
                PartitionId partition = new Partitioning(partitions[0]).partitionOf(request.key());
                super.mutate(request, new MutationListener() {
                    @Override
                    public void assigned(StampedWrite assignment) {
                        if (!assignment.repeated()) {
                            assignment
                                    .delta()
                                    .events()
                                    .forEach(dot -> issued.merge(partition, dot.counter(), Math::max));
                        }
                        long offset = before.getOrDefault(partition, 0L);
                        listener.assigned(assignment.repeated() ? assignment : earlier(assignment, offset));
                    }

                    @Override
                    public void ended(Outcome<Confirmation> outcome) {
                        listener.ended(outcome);
                    }
                });
            }
        }.on(Requests.Assume.class, request -> {
            Assignment mandate = request.assignment();
            Set<PartitionId> now = new HashSet<>();
            mandate.held().forEach(partition -> now.add(partition.partition()));
            issued.forEach((partition, counter) -> {
                if (now.contains(partition) && !held.contains(partition)) {
                    before.put(partition, counter);
                }
            });
            held.clear();
            held.addAll(now);
            partitions[0] = mandate.partitions();
            return storage.call(new Requests.Assume(mandate));
        });
    }

    private static StampedWrite earlier(StampedWrite assignment, long offset) {
        if (offset == 0) {
            return assignment;
        }
        Delta delta = assignment.delta();
        List<Leaf> leaves = delta.leaves().stream()
                .map(leaf -> new Leaf(earlier(leaf.dot(), offset), leaf.path(), leaf.time(), leaf.payload()))
                .toList();
        List<Dot> events =
                delta.events().stream().map(dot -> earlier(dot, offset)).toList();
        return new StampedWrite(
                new Delta(delta.key(), leaves, delta.context().union(DotSet.of(events)), events),
                assignment.replaced(),
                false);
    }

    private static Dot earlier(Dot dot, long offset) {
        return new Dot(dot.actor(), Math.max(1, dot.counter() - offset));
    }

    /** Nodes forget who has held a partition, and may have written there, as soon as it has moved. */
    static FaultHooks formerHoldersAreForgotten() {
        return new FaultHooks() {
            @Override
            public Cluster cluster(NodeId node, Cluster cluster) {
                return new TamperedCluster(cluster) {
                    @Override
                    public Subscription watch(Consumer<ClusterView> listener) {
                        return real.watch(view -> listener.accept(new ClusterView(
                                view.self(),
                                view.expect(),
                                view.agreement().map(MoveFaults::withoutFormerHolders),
                                view.members())));
                    }
                };
            }
        };
    }

    private static Agreement withoutFormerHolders(Agreement agreement) {
        ClusterState state = agreement.state();
        NumberedLayout layout = state.layout();
        Placement[] placements = new Placement[layout.partitions()];
        for (int partition = 0; partition < placements.length; partition++) {
            Placement placement = layout.placementOf(partition);
            placements[partition] = new Placement(
                    placement.version(),
                    placement.phase(),
                    placement.current(),
                    placement.next(),
                    Collections.emptySortedMap());
        }
        return Agreement.of(new ClusterState(
                state.version(),
                state.clusterId(),
                state.clusterKey(),
                state.nextNumber(),
                state.members(),
                state.departures(),
                new NumberedLayout(layout.version(), layout.replicas(), placements),
                state.acceptors(),
                state.retirements(),
                state.moves(),
                state.access(),
                state.settings(),
                state.regions()));
    }
}
