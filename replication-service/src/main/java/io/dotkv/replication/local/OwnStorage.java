package io.dotkv.replication.local;

import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationStatus.PeerStatus;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.command.ProgramResend;
import io.dotkv.replication.commit.BatchSender;
import io.dotkv.replication.converge.Convergence;
import io.dotkv.replication.converge.RowRepairer;
import io.dotkv.replication.coordinate.PendingWrite;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.move.Handoff;
import io.dotkv.replication.move.HintedHandoff;
import io.dotkv.replication.move.RebalanceWork;
import io.dotkv.replication.move.RetirementWork;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.scrub.RowCheck;
import io.dotkv.replication.scrub.Scrubber;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises the storage of this node: the shell of {@link StorageBootstrap}, and the owner of {@link Convergence}.
 *
 * <p>On the scheduler of the layer only, but for what is asked by {@code is…} and {@code peers}.
 */
final class OwnStorage implements RowCheck.Mender {
    private static final Logger LOG = LoggerFactory.getLogger(OwnStorage.class);

    private static final long REWRITE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Storage storage;
    private final Cluster cluster;
    private final ReplicationPorts ports;
    private final RequestPorts requests;
    private final StorageBootstrap bootstrap;
    private final Convergence convergence;
    private final RowRepairer repairer;
    private final Scrubber scrubber;
    private final RetirementWork retirements;
    private final RebalanceWork rebalance;
    private final Handoff handoff;
    private final HintedHandoff hints;
    private final ProgramResend programs;
    private final BatchSender batches;
    private @Nullable Topology topology;
    private boolean reachable = true;
    private boolean ticking;
    private boolean stopped;
    private volatile boolean assigned;
    private volatile boolean votes;

    OwnStorage(Storage storage, Cluster cluster, ReplicationPorts ports, RequestPorts requests) {
        this.storage = storage;
        this.cluster = cluster;
        this.ports = ports;
        this.requests = requests;
        this.bootstrap = new StorageBootstrap(ports.settings().timing().meetGraceNanos());
        this.convergence = new Convergence(
                storage, ports, () -> carryOut(bootstrap.restarted(nowNanos())), requests.onUnconfirmed());
        this.repairer = new RowRepairer(storage, ports, requests.counters());
        this.scrubber = new Scrubber(ports, requests.counters(), this);
        this.retirements = new RetirementWork(cluster, ports);
        this.rebalance = new RebalanceWork(cluster, ports);
        this.hints = new HintedHandoff(storage, cluster, ports);
        this.programs = new ProgramResend(ports.clock());
        this.batches = new BatchSender(storage, requests, ports.scheduler());
        this.handoff = new Handoff(storage, ports, done -> carryOut(bootstrap.handedOver(done, nowNanos())));
    }

    boolean isAssigned() {
        return assigned;
    }

    /** Whether any of its replicas takes part in reads and coordinates writes, or it has none. */
    boolean votes() {
        return votes;
    }

    List<PeerStatus> peers() {
        return convergence.status();
    }

    void viewed(ClusterView view, Optional<Topology> newer) {
        newer.ifPresent(current -> {
            topology = current;
            convergence.topology(current, view.self());
            repairer.topology(current);
            scrubber.topology(current);
            retirements.viewed(view, current);
            rebalance.viewed(view, current);
            handoff.topology(current);
            hints.topology(current);
        });
        carryOut(bootstrap.viewed(view, nowNanos()));
        if (!ticking) {
            ticking = true;
            tick();
        }
    }

    /** Whether the replica that is to coordinate a write of this partition may lack acknowledged writes. */
    boolean mayLag(Topology topology, PartitionId partition, ReplicaClient coordinator, Consistency level) {
        return convergence.mayLag(topology, partition, coordinator, level);
    }

    /** The own storage may lack something: it has not confirmed a write, or a scrub has found a difference. */
    @Override
    public void hint() {
        convergence.hint();
    }

    /** A read has found that a replica may have lost the row of a key. Any thread. */
    void suspect(Key key) {
        scrubber.suspect(key);
    }

    /** The own storage lacks a write of another region. */
    void hintFar() {
        convergence.hintFar();
    }

    /** Writes a value that a scrub has found again, as an event that replaces the dot that it had. */
    @Override
    public void mend(Key key, Dot dot, Bytes payload, long expiresMillis, Consumer<Boolean> onEnd) {
        Topology current = topology;
        // Of dot and payload: a second scrub that finds the same makes the same write.
        String requestId = "scrub " + dot + " " + payload.hashCode();
        Operation.Write write = new Operation.Write(
                key, Optional.of(payload), Optional.empty(), Consistency.QUORUM, requestId, nowNanos() + REWRITE_NANOS);
        if (current == null || !requests.admission().enter(write.sizeBytes())) {
            onEnd.accept(false);
            return;
        }
        Mutation<DotSet> mutation = new Mutation.Replace<>(
                Optional.of(payload), Optional.of(DotSet.of(dot)), expiresMillis, Mutation.Expected.ANYTHING);
        var _ = new PendingWrite(write, mutation, current, requests).start().whenComplete((result, failure) -> {
            boolean isApplied = result instanceof Result.Done;
            if (!isApplied) {
                LOG.warn("A scrub could not rewrite key {}: {}", KeyText.of(key), failure == null ? result : failure);
            }
            onEnd.accept(isApplied);
        });
    }

    /**
     * Somebody wants the own replicas to have all that there is.
     *
     * @param isFar whether that is a node of another region
     */
    void pullNow(boolean isFar) {
        if (!stopped && bootstrap.isAssigned()) {
            convergence.demand(isFar);
        }
    }

    /** Scrubs what an operator wants to have scrubbed. */
    CompletionStage<Result<ScrubReport>> scrub(ScrubJob job, ScrubListener listener) {
        return scrubber.order(job, listener);
    }

    /** Any thread. */
    CompletionStage<Void> drain() {
        return batches.drain();
    }

    void stop() {
        stopped = true;
        scrubber.stop();
    }

    private void carryOut(List<StorageBootstrap.Effect> effects) {
        for (StorageBootstrap.Effect effect : effects) {
            switch (effect) {
                case StorageBootstrap.Effect.Assign(Assignment assignment) -> assign(assignment);
                case StorageBootstrap.Effect.RequestBoot(BootRequest request) -> requestBoot(request);
                case StorageBootstrap.Effect.WakeIn(long delayNanos) ->
                    ports.scheduler()
                            .schedule(() -> carryOut(stopped ? List.of() : bootstrap.wake(nowNanos())), delayNanos);
                case StorageBootstrap.Effect.Stop(String message) -> {
                    stop();
                    ports.onFatal().accept(message);
                }
                case StorageBootstrap.Effect.Log(String message, boolean isWarning) -> {
                    if (isWarning) {
                        LOG.warn(message);
                    } else {
                        LOG.info(message);
                    }
                }
            }
        }
        assigned = bootstrap.isReady();
    }

    private void assign(Assignment assignment) {
        ReplicaClient.onEnd(
                storage.call(new Requests.Assume(assignment)),
                outcome -> ports.scheduler().execute(() -> {
                    if (outcome instanceof Outcome.Done<AssignmentAck>(AssignmentAck ack)) {
                        handoff.released(ack.released());
                        votes = assignment.held().isEmpty()
                                || ack.notVoting().size() < assignment.held().size();
                    }
                    boolean wasReady = assigned;
                    carryOut(bootstrap.assigned(outcome, nowNanos()));
                    if (assigned && !wasReady && topology != null) {
                        batches.tick();
                    }
                    if (assigned && !wasReady && !votes) {
                        // Pulls from before the boot do not count for a vote.
                        pullNow(false);
                    }
                }));
    }

    private void requestBoot(BootRequest request) {
        var _ = cluster.boot(request)
                .whenComplete((boot, error) -> ports.scheduler().execute(() -> {
                    if (error == null) {
                        carryOut(bootstrap.booted(request, boot, nowNanos()));
                    } else {
                        carryOut(bootstrap.notBooted(messageOf(error)));
                    }
                }));
    }

    private static String messageOf(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        return String.valueOf(cause.getMessage());
    }

    /** A replica that catches up votes when it has: nobody tells. */
    private void lookForVotes() {
        if (!votes && bootstrap.isAssigned()) {
            ReplicaClient.onEnd(storage.call(new Requests.Clocks(Set.of())), outcome -> {
                if (outcome instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks)) {
                    votes |= clocks.stream().anyMatch(PartitionClock::votesLocally);
                }
            });
        }
    }

    private void tick() {
        if (stopped) {
            return;
        }
        lookForVotes();
        boolean reachableNow = storage.isReachable();
        if (reachableNow && !reachable) {
            carryOut(bootstrap.restarted(nowNanos()));
        }
        reachable = reachableNow;
        if (bootstrap.isAssigned()) {
            if (topology != null) {
                programs.tick(topology);
                batches.tick();
            }
            convergence.tick();
            repairer.tick();
            scrubber.tick();
            handoff.tick();
            boolean isHandedOver =
                    handoff.isDone() && topology != null && bootstrap.isAssignedUnder(topology.placement());
            hints.tick(bootstrap.boot(), isHandedOver);
            // What is not handed over yet may be of an earlier boot of this node.
            retirements.tick(isHandedOver, bootstrap.boot());
            rebalance.tick();
        }
        ports.scheduler().scheduleTick(this::tick, Convergence.TICK_NANOS);
    }

    private long nowNanos() {
        return ports.clock().monotonicNanos();
    }

    /** Any thread. */
    void limitScrub(long bytesPerSecond) {
        ports.scheduler().execute(() -> scrubber.limit(bytesPerSecond));
    }
}
