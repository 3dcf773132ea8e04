package io.dotkv.storage.commit;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.TermState;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the calls that must not miss a batch. A replica counts towards the majority of a batch before it applies
 * it, so its rows alone can lack an acknowledged write. A call waits only for the batches that are held when it
 * arrives. Any thread.
 */
public final class BatchWaits {
    /** The wait of a call that goes on afterwards in any case. */
    private static final long BRIEF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long PULL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BatchPorts ports;
    private final HeldBatches held;

    /**
     * @param withheld the partitions whose batches have not ended in time
     * @param stamp adds the terms to the end of an answer
     */
    public record Donation(Set<PartitionId> withheld, UnaryOperator<PullMessage> stamp) {}

    public BatchWaits(BatchPorts ports) {
        this.ports = ports;
        this.held = ports.held();
    }

    /** Runs a read when it sees all acknowledged writes of its rows. Refuses it at its deadline. */
    public <T> CompletionStage<Outcome<T>> read(
            ReadRows rows, long deadlineNanos, Supplier<CompletionStage<Outcome<T>>> read) {
        List<HeldBatch> hidden = hiding(rows);
        if (hidden.isEmpty()) {
            return read.get();
        }
        return await(
                        Lists.transform(hidden, each -> each.visible),
                        deadlineNanos - ports.clock().monotonicNanos())
                .thenCompose(isOver -> isOver
                        ? read.get()
                        : CompletableFuture.completedFuture(
                                Outcome.refused(ports.state().expired())));
    }

    /**
     * As {@link #read(ReadRows, long, Supplier)}, but a read that may be stale runs after a brief wait in any case.
     */
    public <T> CompletionStage<Outcome<T>> read(
            ReadRows rows, boolean mayBeStale, long deadlineNanos, Supplier<CompletionStage<Outcome<T>>> read) {
        if (!mayBeStale) {
            return read(rows, deadlineNanos, read);
        }
        List<HeldBatch> hidden = hiding(rows);
        return hidden.isEmpty()
                ? read.get()
                : await(
                                Lists.transform(hidden, each -> each.visible),
                                Math.min(
                                        BRIEF_NANOS,
                                        (deadlineNanos - ports.clock().monotonicNanos()) / 4))
                        .thenCompose(_ -> read.get());
    }

    /** Null if no held batch writes such a row. Otherwise the stage completes when they are applied, or soon. */
    public @Nullable CompletionStage<?> briefly(ReadRows rows) {
        List<HeldBatch> hidden = hiding(rows);
        return hidden.isEmpty() ? null : await(Lists.transform(hidden, each -> each.visible), BRIEF_NANOS);
    }

    /** Whether the rows of these partitions may lack a write of a batch whose reply was given. */
    public boolean hideAnyOf(Set<PartitionId> partitions) {
        return !held.which(each -> each.isHidden()
                        && !Collections.disjoint(partitions, each.batch.header().partitions()))
                .isEmpty();
    }

    private List<HeldBatch> hiding(ReadRows rows) {
        return held.which(each -> each.isHidden()
                && ports.states().get() != null
                && (each.batch.header().hasSegments()
                        ? rows.mayBeOf(each.batch.keysOfSegments())
                        : Iterables.any(each.batch.writes(), write -> hides(write.delta(), rows))));
    }

    /** A pull, or an earlier process, may have applied the write. */
    private boolean hides(Delta write, ReadRows rows) {
        if (rows.includes(write.key())) {
            StorageState state = ports.state();
            Replica replica = state.replicaOf(state.partitionOf(write.key()));
            if (replica != null
                    && !Iterables.all(write.events(), replica.reading().clock()::contains)) {
                return true;
            }
        }
        return Iterables.any(write.parts(), part -> hides(part, rows))
                || write.history().filter(record -> hides(record, rows)).isPresent();
    }

    /**
     * Prepares the answer to a pull. A replica that catches up may have lost batches and terms, or may never have got
     * them. So it gets the terms, and a snapshot that is taken when the batches held in these terms are stable or void.
     */
    public CompletionStage<Donation> donate(StorageState state, Requests.Pull pull) {
        SortedMap<PartitionId, UnaryOperator<PullMessage.End>> stamps = new TreeMap<>();
        for (PartitionClock theirs : pull.clocks()) {
            Replica replica = state.replicaOf(theirs.partition());
            if (replica != null && !theirs.voting()) {
                replica.fencing().raiseFor(pull.node(), theirs);
                boolean isNear = pull.far().isEmpty()
                        && !pull.isOfBackup()
                        && !replica.maintenance().peers().isFar(pull.node());
                long placement = replica.placement();
                TermState terms = isNear ? held.termsOf(theirs.partition()) : TermState.NONE;
                stamps.put(theirs.partition(), end -> end.with(terms, Math.min(placement, end.placement())));
            }
        }
        List<HeldBatch> awaited;
        // The lock waits for a batch whose placement has been checked already.
        synchronized (held) {
            awaited = held.which(each ->
                    !Collections.disjoint(stamps.keySet(), each.batch.header().partitions()));
        }
        Function<HeldBatch, CompletableFuture<Boolean>> end = each -> pull.isOfBackup() ? each.visible : each.gone;
        return await(awaited.stream().map(end).toList(), PULL_NANOS)
                .thenApply(_ -> new Donation(
                        awaited.stream()
                                .filter(each -> !end.apply(each).getNow(false))
                                .flatMap(each -> each.batch.header().partitions().stream())
                                .filter(partition -> stamps.containsKey(partition))
                                .collect(Collectors.toCollection(TreeSet::new)),
                        message -> message instanceof PullMessage.End last
                                ? stamps.getOrDefault(last.partition(), UnaryOperator.identity())
                                        .apply(last)
                                : message));
    }

    /** Completes on the timer, because the ends can complete under the lock of the batches. */
    private CompletionStage<Boolean> await(List<CompletableFuture<Boolean>> ends, long nanos) {
        CompletableFuture<Boolean> isOver = new CompletableFuture<>();
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (CompletableFuture<Boolean> end : ends) {
            // A batch can stay for as long as a cut lasts. With anyOf, a wait that is over leaves nothing at its end.
            all = all.thenCombine(CompletableFuture.anyOf(end, isOver), (so, ended) -> so && ended.equals(true));
        }
        if (all.isDone()) {
            return all;
        }

        Scheduler.Cancellable alarm = ports.timer().schedule(() -> isOver.complete(false), Math.max(0, nanos));
        var _ = all.thenAccept(haveEnded -> {
            alarm.cancel();
            if (!held.isClosed()) {
                ports.timer().execute(() -> isOver.complete(haveEnded));
            } else {
                isOver.complete(false);
            }
        });
        return isOver;
    }
}
