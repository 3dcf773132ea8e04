package io.dotkv.replication.command;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Asks the homes of a program whether its latches have outlasted a late renewal. They often have, because each command
 * renews the latch of its key. That the program holds a latch would not show this, because a command also takes an
 * expired latch again. Any thread.
 */
final class LatchCheck {
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(RunCommands.LATCH_MILLIS);

    private LatchCheck() {}

    /** Completes with true if no latch has expired in the program's partitions since its last timely renewal. */
    static CompletionStage<Boolean> areKept(ProgramEpochs program, TopologyTargets targets) {
        SortedMap<HomeEpoch, List<PartitionId>> byEpoch = new TreeMap<>();
        program.uses()
                .forEach(use -> byEpoch.computeIfAbsent(use.epoch(), _ -> new ArrayList<>())
                        .add(use.partition()));
        CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
        for (Map.Entry<HomeEpoch, List<PartitionId>> each : byEpoch.sequencedEntrySet()) {
            all = all.thenCombine(
                    ask(each.getKey(), each.getValue(), program.renewedNanos(), targets), Boolean::logicalAnd);
        }
        return all;
    }

    private static CompletionStage<Boolean> ask(
            HomeEpoch epoch, List<PartitionId> partitions, long sinceNanos, TopologyTargets targets) {
        ReplicaClient home = epoch.isNone() ? null : targets.topology().numbered(epoch.home());
        // A home in another region never counts as silent, even when it has been replaced.
        ReplicaClient present = targets.homes().known(targets.topology(), partitions.getFirst());
        if (home == null || !home.responds() || (present != null && !present.equals(home))) {
            return CompletableFuture.completedFuture(false);
        }
        Clock clock = targets.homes().clock();
        CompletableFuture<Boolean> areKept = new CompletableFuture<>();
        // The clock of the home may run a tenth faster.
        home.callHome(
                new HomeCall.CheckLatches(
                        targets.topology().placement(), partitions, epoch, clock.monotonicNanos() + PATIENCE_NANOS),
                outcome -> areKept.complete(outcome instanceof Outcome.Done<Long>(Long unexpiredNanos)
                        && unexpiredNanos > (clock.elapsedNanos() - sinceNanos) * 11 / 10));
        return areKept;
    }
}
