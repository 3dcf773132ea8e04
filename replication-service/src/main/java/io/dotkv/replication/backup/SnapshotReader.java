package io.dotkv.replication.backup;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.LeafKind;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BackupOperation.Snapshot;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition from the snapshot of a replica that has every acknowledged write.
 *
 * <p>If the backup has an instant, that replica is the home which keeps it. Otherwise the reader asks all reachable
 * replicas for their clocks, and needs a majority of {@link Voters}. The union of the voters' clocks contains each
 * write that was acknowledged at {@code QUORUM}. The reader then waits until one replica has the union, and pulls all
 * rows from that replica. The clock of the snapshot is checked again, because the replica can lose data in between.
 *
 * <p>With regions the reader needs a majority in each region. If it does not get these majorities, it reads only its
 * own region, and the snapshot says so.
 *
 * <p>One step at a time; answers come on any thread.
 */
public final class SnapshotReader {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int POLLS = 40;

    private final RequestPorts port;
    private final Topology topology;
    private final PartitionId partition;
    private final List<ReplicaClient> replicas;
    private final Consistency level;
    private final Function<List<KeyedRow>, CompletionStage<?>> taker;
    private final long startMillis;
    private volatile @Nullable PullMessage last;
    private volatile boolean hasLargeCollections;
    private final AtomicInteger format = new AtomicInteger(BackupFormat.COLLECTIONS);

    private record Choice(int attempt, Consistency level) {}

    private SnapshotReader(
            RequestPorts port,
            Topology topology,
            PartitionId partition,
            Choice choice,
            Function<List<KeyedRow>, CompletionStage<?>> taker) {
        this.port = port;
        this.topology = topology;
        this.partition = partition;
        this.taker = taker;
        this.level = choice.level;
        this.startMillis = port.clock().wallMillis();
        List<NodeId> readers = topology.readersOf(partition, level);
        this.replicas = Arrays.stream(topology.preferred(partition))
                .filter(replica -> readers.contains(replica.node()))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(replicas, choice.attempt);
    }

    /** @param attempt rotates the order of the replicas, so that a retry tries another one first */
    static CompletionStage<Result<Snapshot>> read(
            RequestPorts port,
            Topology topology,
            PartitionId partition,
            int attempt,
            Function<List<KeyedRow>, CompletionStage<?>> taker) {
        SnapshotReader all =
                new SnapshotReader(port, topology, partition, new Choice(attempt, Consistency.QUORUM), taker);
        return all.start()
                .thenCompose(result -> result instanceof Result.Done || !topology.hasRegions() || all.last != null
                        ? CompletableFuture.completedFuture(result)
                        : new SnapshotReader(
                                        port, topology, partition, new Choice(attempt, Consistency.LOCAL_QUORUM), taker)
                                .start());
    }

    /** Reads the rows that a home has kept of an instant. */
    static CompletionStage<Result<Snapshot>> read(
            RequestPorts port,
            Topology topology,
            PartitionId partition,
            BackupOperation.Pinned pinned,
            Function<List<KeyedRow>, CompletionStage<?>> taker) {
        SnapshotReader reader = new SnapshotReader(port, topology, partition, new Choice(0, Consistency.QUORUM), taker);
        return topology.find(pinned.home())
                .map(home -> reader.pull(home, DotSet.EMPTY, pinned.id()))
                .orElseGet(() -> reader.unavailable("its home at the instant of the backup is no member any more"));
    }

    private boolean isLocal() {
        return level == Consistency.LOCAL_QUORUM;
    }

    private CompletionStage<Result<Snapshot>> start() {
        return voters().thenCompose(voters ->
                voters.areEnough() ? choose(voters.all(), voters.union(), POLLS) : unavailable(voters.whyTooFew()));
    }

    private CompletionStage<Voters> voters() {
        return ReplicaClocks.ask(replicas, Set.of(partition))
                .thenApply(clocks -> Voters.among(
                        replicas, replica -> clocks.of(replica, partition), isLocal(), topology.placement()));
    }

    private CompletionStage<Result<Snapshot>> choose(List<Voters.Voter> voters, DotSet required, int polls) {
        // Wait for a near voter. A far voter often has the newest writes sooner, but all its rows would have to cross
        // the link between the regions.
        boolean waitsForNear =
                polls > 0 && voters.stream().anyMatch(voter -> !voter.replica().isFar());
        for (Voters.Voter voter : voters) {
            if (voter.clock().containsAll(required)
                    && !(waitsForNear && voter.replica().isFar())) {
                return pull(voter.replica(), required, 0);
            }
        }
        if (polls == 0) {
            return unavailable("no replica has all writes of the others yet");
        }
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        port.timers().run(() -> pause.complete(true), POLL_NANOS);
        return pause.thenCompose(over -> voters()).thenCompose(again -> choose(again.all(), required, polls - 1));
    }

    private CompletionStage<Result<Snapshot>> pull(ReplicaClient replica, DotSet required, long pin) {
        return replica.storage()
                .pull(Requests.Pull.ofBackup(topology.placement(), partition, pin), this::take)
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Outcome.Done<Integer>)) {
                        return unavailable(replica.node() + ": " + outcome.trouble());
                    } else if (last instanceof PullMessage.Unavailable refused) {
                        return unavailable(
                                replica.node() + ": " + refused.refusal().detail());
                    }
                    return last instanceof PullMessage.End end
                                    && end.full()
                                    && ((isLocal() || pin != 0) ? end.votesLocally() : end.voting())
                                    && end.clock().containsAll(required)
                            ? Result.done(new Snapshot(
                                    replica.node(),
                                    startMillis,
                                    end.clock(),
                                    hasLargeCollections,
                                    format.get(),
                                    isLocal() ? replica.region() : ""))
                            : unavailable(replica.node() + " has sent no complete snapshot");
                });
    }

    /**
     * The row that a backup saves for a delta. Some leaves, such as cancels, change the meaning of other leaves, which
     * keep their old dots. So the dot of such a leaf goes into the context of the saved row, where it tells an
     * incremental backup that the row has changed.
     */
    private static Row saved(Delta delta, DotSet base) {
        List<Leaf> leaves = SavedRows.isGroup(delta.key()) ? delta.leaves() : Cancels.applied(delta.leaves());
        DotSet cancels = Row.dotsOf(delta.leaves().stream()
                .filter(leaf -> LeafKind.of(leaf).describesOthers())
                .toList());
        return new Row(leaves, delta.context().minus(base).union(cancels).minus(Row.dotsOf(leaves)));
    }

    private CompletionStage<?> take(PullMessage message) {
        last = message;
        if (!(message instanceof PullMessage.Rows rows)) {
            return CompletableFuture.completedFuture(true);
        }
        if (!rows.unreadable().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new MalformedException(rows.unreadable().getFirst()));
        }
        if (rows.deltas().stream().anyMatch(delta -> delta.key().bytes().startsWith(ElementRows.PREFIX))) {
            hasLargeCollections = true;
        }
        List<KeyedRow> saved = rows.deltas().stream()
                .filter(delta -> isBackedUp(delta.key()))
                .map(delta -> new KeyedRow(delta.key(), saved(delta, rows.base())))
                .filter(keyed -> !keyed.row().leaves().isEmpty())
                .toList();
        format.accumulateAndGet(BackupFormat.of(saved), Math::max);
        return taker.apply(saved);
    }

    /**
     * A backup has the rows of ordinary keys with their element rows, and the rows of strict groups except the progress
     * of restores and archived receipts. It omits all other internal rows, such as the history of changes and the
     * records of unconfirmed pops. {@link SavedRows#isGroup} is true for every internal row that belongs to no large
     * collection, and {@link KeySpace#isGroup} only for strict groups.
     */
    private static boolean isBackedUp(Key key) {
        return !SavedRows.isGroup(key)
                || (KeySpace.isGroup(key)
                        && !key.bytes().startsWith(KeySpace.RESTORES.prefix())
                        && !key.bytes().startsWith(KeySpace.RECEIPTS.prefix()));
    }

    private CompletionStage<Result<Snapshot>> unavailable(String why) {
        return Result.refused(new Failure(
                Failure.Reason.TOO_FEW_REPLICAS,
                "Partition " + partition + " cannot be backed up at present: " + why + "."));
    }
}
