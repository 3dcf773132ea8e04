package io.dotkv.replication.backup;

import com.google.common.collect.Comparators;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BackupOperation.InstantState;
import io.dotkv.replication.api.BackupOperation.Restored;
import io.dotkv.replication.api.BackupOperation.Source;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.JoinedRow;
import io.dotkv.replication.coordinate.PendingRead;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.strict.Locks;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.Proposal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A node's part in backups and restores. It is stateless: restores keep their progress in strict keys. Any thread. */
public final class Backups {
    /**
     * A backup records an upper bound on the fencing tokens of its cluster, and a restore continues above that bound. A
     * token is the version of a strict key plus an offset. An <i>epoch</i> is a version of the cluster register, and
     * strict keys that are created in it begin at the epoch times {@link Group#VERSIONS_OF_EPOCH}. So tokens grow with
     * the epoch. The cluster can keep running after the backup, so the bound allows for this many further epochs.
     */
    private static final long SPARE_EPOCHS = 100_000;

    private final RequestPorts port;
    private final StrictKeys keys;
    private final Homes homes;
    private final LongSupplier ids;
    private final GroupRestorer groups;

    /** @param ids gives random numbers */
    public Backups(RequestPorts port, StrictKeys keys, Homes homes, LongSupplier ids) {
        this.port = port;
        this.keys = keys;
        this.homes = homes;
        this.ids = ids;
        this.groups = new GroupRestorer(keys, port.clock());
    }

    public CompletionStage<Result<Source>> describe(long deadlineNanos) {
        return Result.then(tokenOffset(deadlineNanos), offset -> {
            Agreement agreement = Objects.requireNonNull(port.topology().get()).agreement();
            long versions = (agreement.state().version() + SPARE_EPOCHS) * Group.VERSIONS_OF_EPOCH;
            return Result.done(new Source(
                    agreement.clusterId(),
                    agreement.layout().partitions(),
                    offset + versions,
                    agreement.layout().ruleState().lastChange(),
                    agreement.layout().rules()));
        });
    }

    /**
     * Reads the offset that is added to the versions of strict keys to make fencing tokens. The offset is itself in a
     * strict key, whose read needs a majority of all replicas. But only a restore changes the offset, so a region that
     * is cut off can read it from its own replicas.
     */
    private CompletionStage<Result<Long>> tokenOffset(long deadlineNanos) {
        Topology topology = port.topology().get();
        if (topology == null
                || !topology.hasRegions()
                || topology.hasMajority(topology.partitionOf(Locks.TOKEN_OFFSET))
                || !port.admission().enter(0)) {
            return Result.then(
                    keys.read(Locks.TOKEN_OFFSET, deadlineNanos),
                    offset -> Result.done(offset.group().number()));
        }
        return new PendingRead(
                        new Operation.Read(Locks.TOKEN_OFFSET, Consistency.LOCAL_QUORUM, deadlineNanos),
                        DotSet.EMPTY,
                        topology,
                        port)
                .start(result -> result.flatMap(Backups::offsetIn));
    }

    private static Result<Long> offsetIn(JoinedRow joined) {
        try {
            return new Result.Done<>(Proposal.newest(List.of(joined.row()))
                    .map(newest -> newest.group().number())
                    .orElse(0L));
        } catch (MalformedException e) {
            return new Result.NotApplied<>(FailureMessages.unknownType("The backup", String.valueOf(e.getMessage())));
        }
    }

    public CompletionStage<Result<BackupOperation.PinnedInstant>> beginInstant(String clusterId, long deadlineNanos) {
        return Result.then(topologyOf(clusterId), _ -> new InstantSearch(port, homes, ids, deadlineNanos).start());
    }

    public CompletionStage<Result<BackupOperation.InstantState>> keepInstant(BackupOperation.KeepInstant keep) {
        Topology topology = port.topology().get();
        if (topology == null) {
            return Result.refused(FailureMessages.noCluster("The call"));
        }
        HomeCall.Pin call = new HomeCall.Pin(
                topology.placement(),
                keep.id(),
                keep.releases() ? HomeCall.Pin.Step.RELEASE : HomeCall.Pin.Step.KEEP,
                new TreeMap<>(),
                List.of(),
                keep.deadlineNanos());
        long nowNanos = port.clock().monotonicNanos();
        CompletionStage<InstantState> worst = CompletableFuture.completedFuture(InstantState.KEPT);
        for (NodeId home : keep.homes()) {
            CompletableFuture<InstantState> state = new CompletableFuture<>();
            // The caller should hear of a silent home before its own deadline.
            port.timers().run(() -> state.complete(InstantState.UNKNOWN), (keep.deadlineNanos() - nowNanos) / 2);
            topology.find(home)
                    .ifPresentOrElse(
                            replica -> replica.callHome(call, outcome -> state.complete(stateOf(outcome))),
                            () -> state.complete(InstantState.LOST));
            worst = worst.thenCombine(state, Comparators::max);
        }
        return worst.thenApply(Result.Done::new);
    }

    private static InstantState stateOf(Outcome<HomeCall.PinAnswer> outcome) {
        if (outcome instanceof Outcome.Done<HomeCall.PinAnswer>(HomeCall.PinAnswer answer)) {
            return answer.serial() == 0 ? InstantState.LOST : InstantState.KEPT;
        }
        return InstantState.UNKNOWN;
    }

    /**
     * Passes all rows of a partition to {@code taker}, whose stage completes when it is ready for more. The rows are
     * valid only if the result is {@link Result.Done}.
     *
     * @param attempt rotates the order of the replicas, so that a retry tries another one first
     */
    public CompletionStage<Result<BackupOperation.Snapshot>> snapshot(
            String clusterId, int partition, int attempt, Function<List<KeyedRow>, CompletionStage<?>> taker) {
        return Result.then(
                topologyWith(clusterId, partition),
                topology -> SnapshotReader.read(port, topology, new PartitionId(partition), attempt, taker));
    }

    /** The same for the rows that a home has kept of an instant. */
    public CompletionStage<Result<BackupOperation.Snapshot>> snapshot(
            String clusterId,
            int partition,
            BackupOperation.Pinned pinned,
            Function<List<KeyedRow>, CompletionStage<?>> taker) {
        return Result.then(
                topologyWith(clusterId, partition),
                topology -> SnapshotReader.read(port, topology, new PartitionId(partition), pinned, taker));
    }

    private CompletionStage<Result<Topology>> topologyWith(String clusterId, int partition) {
        return Result.then(
                topologyOf(clusterId),
                topology -> partition < 0 || partition >= topology.layout().partitions()
                        ? Result.refused(new Failure(
                                Failure.Reason.INVALID_REQUEST, "The cluster has no partition " + partition + "."))
                        : Result.done(topology));
    }

    /** Records the start time of a complete backup of this cluster. Returns whether that backup is the newest. */
    public CompletionStage<Result<Boolean>> record(String clusterId, long startedMillis, long deadlineNanos) {
        long millis = Math.min(startedMillis, port.clock().wallMillis());
        return Result.then(
                topologyOf(clusterId), topology -> groups.raise(BackupOperation.LAST_BACKUP, millis, deadlineNanos));
    }

    /** Registers a restore, and raises this cluster's fencing tokens above those of the cluster that was backed up. */
    public CompletionStage<Result<BackupOperation.RestoreTarget>> begin(RestoreJob job, long deadlineNanos) {
        return Result.then(keys.read(job.registry(), deadlineNanos), earlier -> {
            Topology topology = Objects.requireNonNull(port.topology().get());
            String clusterId = topology.agreement().clusterId();
            Optional<String> risk = job.riskOfUndoingDeletes(clusterId, earlier.group());
            if (risk.isPresent()) {
                return Result.refused(
                        new Failure(
                                Failure.Reason.CHANGE_IMPOSSIBLE,
                                "Nothing was restored: " + risk.get()
                                        + ", so keys without a value may have been deleted on purpose. Use --mode missing to bring them back, --mode overwrite to also replace newer contents, or --into for another prefix."));
            }
            long bound = job.isOf(clusterId) ? 0 : job.source().tokenBound();
            return Result.then(
                    groups.raise(Locks.TOKEN_OFFSET, bound, deadlineNanos),
                    raised -> Result.then(
                            groups.change(job.registry(), job::registration, deadlineNanos),
                            registered -> Result.done(
                                    new BackupOperation.RestoreTarget(clusterId, BackupFormat.LONG_VALUES))));
        });
    }

    /**
     * Restores the next rows of a partition of the backup, and then records the last key as the progress. There is at
     * least one row, and the keys ascend.
     */
    public CompletionStage<Result<Restored>> restore(BackupOperation.RestoreRows next) {
        return Result.then(topologyOf(next.clusterId()), _ -> new RestoreCall(next, port, keys).start());
    }

    private CompletionStage<Result<Topology>> topologyOf(String clusterId) {
        Topology topology = port.topology().get();
        if (topology == null) {
            return Result.refused(FailureMessages.noCluster("The call"));
        }
        return topology.agreement().clusterId().equals(clusterId)
                ? Result.done(topology)
                : Result.refused(new Failure(
                        Failure.Reason.CHANGE_IMPOSSIBLE,
                        "This node belongs to cluster " + topology.agreement().clusterId()
                                + ", and the call is for another one. Check the endpoints."));
    }
}
