package io.dotkv.replication.strict;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.replication.strict.paxos.ProposerRoute;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets strict keys expire that nobody reads, and removes the rows of empty groups, where the own replica proposes.
 *
 * <p>A proposal that was never chosen must not outlive the row. So a row goes only when the proposer has every event of
 * lower ballots that can ever appear: former replicas have handed over theirs, all replicas have promised the ballot
 * and told their clocks, and the earlier boots of all of them are retired. While a node is away, the rows wait.
 *
 * <p>One round at a time; answers come on any thread.
 */
public final class GroupSweeper {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Storage own;
    private final StrictKeys keys;
    private final RequestPorts port;
    private final Scheduler scheduler;
    private final Map<PartitionId, Drain> drains = new ConcurrentHashMap<>();

    /** The events that contain all proposals below a ballot; empty if they cannot be told at present. */
    private record Drain(PartitionBallot ballot, CompletableFuture<Optional<DotSet>> events) {}

    public GroupSweeper(Storage own, StrictKeys keys, RequestPorts port, Scheduler scheduler) {
        this.own = own;
        this.keys = keys;
        this.port = port;
        this.scheduler = scheduler;
    }

    /** Works until the layer takes no more requests. */
    public void start() {
        scheduler.schedule(this::round, PAUSE_NANOS);
    }

    private void round() {
        if (port.admission().isClosed()) {
            return;
        }
        drains.values().removeIf(drain -> drain.events.getNow(Optional.empty()).isEmpty());
        ReplicaClient.onEnd(own.call(new Requests.DueGroups()), outcome -> {
            List<Key> due = outcome instanceof Outcome.Done<List<Key>>(List<Key> rows) ? rows : List.of();
            var _ = CompletableFuture.allOf(due.stream().map(this::sweep).toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, failure) -> {
                        var _ = due.isEmpty()
                                ? scheduler.scheduleTick(this::round, PAUSE_NANOS)
                                : scheduler.schedule(this::round, 0);
                    });
        });
    }

    private CompletableFuture<?> sweep(Key row) {
        Topology topology = port.topology().get();
        if (topology == null) {
            return CompletableFuture.completedFuture(false);
        }
        // A read tells which replica proposes at present. Without it two nodes could leave the row to each other.
        PartitionId partition = topology.partitionOf(row);
        ProposerRoute route = keys.route(partition);
        return own.call(new Requests.Paxos(call(topology, row, PartitionBallot.NONE, new PaxosCall.Prepare())))
                .thenCompose(outcome -> {
                    if (outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply)) {
                        route.saw(reply.ballot());
                    }
                    return route.proposer(topology, partition, node -> false)
                                    .filter(node -> topology.replica(node).isOwn())
                                    .isEmpty()
                            ? Result.done(false)
                            : Result.then(
                                    keys.settle(row, port.clock().monotonicNanos() + CALL_NANOS),
                                    chosen -> remove(topology, row, chosen));
                })
                .toCompletableFuture();
    }

    private CompletionStage<Result<Boolean>> remove(Topology topology, Key row, Chosen chosen) {
        PartitionId partition = topology.partitionOf(row);
        Placement placement = topology.layout().placementOf(partition);
        PartitionBallot ballot = chosen.ballot();
        if (!chosen.group().isEmpty() || placement.isMoving() || placement.version() != ballot.placement()) {
            return Result.done(false);
        }
        Drain drain = drains.get(partition);
        if (drain == null || !drain.ballot.equals(ballot)) {
            drain = new Drain(ballot, drain(topology, placement, call(topology, row, ballot, new PaxosCall.Drain())));
            drains.put(partition, drain);
        }
        return drain.events.thenCompose(events -> events.isEmpty()
                ? Result.done(false)
                : own.call(new Requests.Paxos(call(
                                topology,
                                row,
                                ballot,
                                new PaxosCall.Remove(chosen.group().version(), events.get()))))
                        .thenCompose(removed -> Result.done(true)));
    }

    /** Former replicas are asked first: what they had is then at the present ones. */
    private static CompletableFuture<Optional<DotSet>> drain(Topology topology, Placement placement, PaxosCall call) {
        CompletableFuture<Optional<DotSet>> all = CompletableFuture.completedFuture(Optional.of(DotSet.EMPTY));
        for (int member : Iterables.concat(placement.former().keySet(), Ints.asList(placement.current()))) {
            all = all.thenCompose(before -> before.isEmpty()
                    ? CompletableFuture.completedFuture(before)
                    : drain(topology, member, call).thenApply(events -> events.map(before.get()::union)));
        }
        return all;
    }

    private static CompletionStage<Optional<DotSet>> drain(Topology topology, int number, PaxosCall call) {
        ClusterState state = topology.agreement().state();
        Optional<RegisteredMember> member =
                state.members().stream().filter(each -> each.number() == number).findFirst();
        return member.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : topology.replica(member.get().node())
                        .storage()
                        .call(new Requests.Paxos(call))
                        .thenApply(outcome -> outcome instanceof Outcome.Done<PaxosReply>(PaxosReply.Drained drained)
                                        && drained.boot() == state.retirements().floorOf(number)
                                ? Optional.of(drained.clock())
                                : Optional.empty());
    }

    private PaxosCall call(Topology topology, Key row, PartitionBallot ballot, PaxosCall.Step step) {
        return new PaxosCall(
                topology.placement(), row, ballot, step, port.clock().monotonicNanos() + CALL_NANOS);
    }
}
