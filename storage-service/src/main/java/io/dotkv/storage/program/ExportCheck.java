package io.dotkv.storage.program;

import com.google.common.collect.Sets;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.program.StagedProgram.State;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds out whether data that was read from some partitions may be sent to a feed, a backup or another replica. It may
 * not while it can contain writes of an atomic program that is not committed, because those writes may still be undone.
 * Create the check before the read, and ask it afterwards. The check waits only for the programs that the read can have
 * seen, so later programs do not starve it.
 *
 * <p>Any thread.
 */
public final class ExportCheck {
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StagedPrograms programs;
    private final Function<Key, PartitionId> partitionOf;
    private final Clock clock;
    private final long undoneBefore;
    private final long voidedBefore;
    private final long untilNanos;
    private Set<PartitionId> withheld = Set.of();

    public ExportCheck(StagedPrograms programs, Function<Key, PartitionId> partitionOf, Clock clock) {
        this.programs = programs;
        this.partitionOf = partitionOf;
        this.clock = clock;
        this.undoneBefore = programs.undone();
        this.voidedBefore = programs.voided();
        this.untilNanos = clock.monotonicNanos() + WAIT_NANOS;
    }

    /** Holds these partitions back in any case. */
    public ExportCheck withholding(Set<PartitionId> partitions) {
        withheld = partitions;
        return this;
    }

    /**
     * Those of the partitions in {@code read} whose data must not leave the storage. The data may show writes of a
     * program that was undone, or that is not committed within a second of the creation of this check.
     *
     * @param isForReplica whether the data goes to another replica. A second replica must then also have the committed
     *     program within that second. Replicas copy by partition, so otherwise only a part of the program could survive
     *     the loss of this disk
     */
    public CompletionStage<Set<PartitionId>> heldBack(Set<PartitionId> read, boolean isForReplica) {
        List<StagedProgram> seen = programs.listed();
        if (programs.undone() != undoneBefore) {
            return CompletableFuture.completedFuture(read);
        }
        CompletionStage<Set<PartitionId>> all = CompletableFuture.completedFuture(Sets.intersection(withheld, read));
        for (StagedProgram program : seen) {
            List<PartitionId> shared = program.isShown()
                    ? program.keys().stream()
                            .map(partitionOf)
                            .filter(read::contains)
                            .toList()
                    : List.of();
            if (!shared.isEmpty()) {
                CompletableFuture<Boolean> isOver = new CompletableFuture<>();
                watch(program, isForReplica, isOver);
                all = all.thenCombine(isOver, (held, mayGo) -> mayGo ? held : with(held, shared));
            }
        }
        return all;
    }

    /**
     * Whether a scan of these partitions shows no batch that is void or stays undecided. It does not wait for an open
     * program, whose own scan it may be.
     */
    public CompletionStage<Boolean> showsOnlyCommitted(Predicate<PartitionId> isRead) {
        List<StagedProgram> seen = programs.listed();
        CompletionStage<Boolean> all = CompletableFuture.completedFuture(programs.voided() == voidedBefore);
        for (StagedProgram program : seen) {
            if (program.isSealed()
                    && program.isShown()
                    && program.keys().stream().map(partitionOf).anyMatch(isRead)) {
                CompletableFuture<Boolean> isOver = new CompletableFuture<>();
                watch(program, false, isOver);
                all = all.thenCombine(isOver, Boolean::logicalAnd);
            }
        }
        return all;
    }

    private static Set<PartitionId> with(Set<PartitionId> some, List<PartitionId> more) {
        Set<PartitionId> all = new TreeSet<>(some);
        all.addAll(more);
        return all;
    }

    private void watch(StagedProgram program, boolean isForReplica, CompletableFuture<Boolean> isOver) {
        State state = program.state();
        if (state == State.REPLICATED || (state == State.UNREPLICATED && !isForReplica)) {
            isOver.complete(true);
        } else if (state == State.UNDONE || programs.isClosed() || clock.monotonicNanos() - untilNanos >= 0) {
            isOver.complete(false);
        } else {
            program.await(() -> watch(program, isForReplica, isOver));
        }
    }
}
