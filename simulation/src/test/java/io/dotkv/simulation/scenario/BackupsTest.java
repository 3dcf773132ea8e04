package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.strict.Leases;
import io.dotkv.replication.strict.Locks;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.RowPage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots and restores under faults. The clusters are not closed: their invariants do not know restored writes. */
@Tag("simulation")
class BackupsTest {
    private static final long SECOND = SimulatedCluster.SECOND;

    private final SimulatedCluster c = SimulatedCluster.of(3);
    private final ScriptedNode n1 = c.node("n1");
    private final ScriptedNode n3 = c.node("n3");
    private final String clusterId = n1.agreed().clusterId();
    private final List<RowPage.KeyedRow> rows = new ArrayList<>();

    private CompletionStage<Result<BackupOperation.Snapshot>> snapshot(ScriptedNode node) {
        rows.clear();
        return node.replication()
                .backups()
                .snapshot(
                        clusterId,
                        c.partitionOf("k").number(),
                        0,
                        more -> CompletableFuture.completedFuture(rows.addAll(more)));
    }

    private void add(ScriptedNode node, String key, long amount) {
        node.at(Consistency.QUORUM)
                .update(key, new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(amount)));
    }

    private void backUpACounterOf12() {
        add(n1, "k", 5);
        add(n3, "k", 7);
        c.done(snapshot(n1));
    }

    private CompletionStage<Result<BackupOperation.Restored>> restore(ScriptedNode node, String key) {
        RestoreJob job = new RestoreJob(
                "b",
                new BackupOperation.Source("other", 1, 0),
                Bytes.utf8("k"),
                Bytes.utf8(key),
                RestoreJob.Mode.ONCE,
                0);
        return node.replication()
                .backups()
                .restore(new BackupOperation.RestoreRows(job, clusterId, 0, rows, true, node.deadlineNanos()));
    }

    private OptionalLong counter(String key) {
        return n1.at(Consistency.ALL).content(key).counter();
    }

    @Test
    void aReplicaThatMissedAnAcknowledgedDeleteIsNotTheSource() {
        n1.at(Consistency.ALL).put("k", "v");
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);
        n1.delete("k");
        assertThat(n3.has("k")).containsExactly("v");
        c.heal();

        while (!(c.await(snapshot(n3)) instanceof Result.Done)) {
            c.pass(SimulatedCluster.MILLI);
        }
        assertThat(rows).isEmpty();
    }

    @Test
    void theFloatSharesOfSeveralNodesComeBackAndGoOnAddingUp() {
        c.pass(10 * SECOND);
        c.cut("n3", "n1", "n2");
        c.pass(20 * SECOND);
        addFloat(n1, "k", "0.25", 1);
        addFloat(n3, "k", "0.25", 2);
        c.heal();
        c.pass(30 * SECOND);

        assertThat(c.done(snapshot(n1)).format()).isEqualTo(3);
        assertThat(rows.getFirst().row().leaves()).hasSize(2);
        c.done(restore(n3, "copy"));
        addFloat(n1, "copy", "0.1", 3);

        assertThat(n1.at(Consistency.ALL).content("copy").values()).containsExactly(Bytes.utf8("0.6"));
    }

    private void addFloat(ScriptedNode node, String key, String amount, long id) {
        Command add = new Command(Verbs.named("incrbyfloat"), Key.of(key), List.of(Bytes.utf8(amount)));
        c.done(node.replication()
                .run(new RunCommands(
                        List.of(add), Consistency.ONE, new CommandId(1, id), 0, false, node.deadlineNanos())));
    }

    @Test
    void aMinorityGivesNoSnapshot() {
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);

        assertThat(c.await(snapshot(n3))).isInstanceOf(Result.Failed.class);
        assertThat(c.await(snapshot(n1))).isInstanceOf(Result.Done.class);
    }

    @Test
    void concurrentRestoresThroughAllNodesCountOnce() {
        backUpACounterOf12();

        c.nodes().stream().map(node -> restore(node, "copy")).toList().forEach(c::await);
        c.pass(20 * SECOND);

        assertThat(counter("copy")).hasValue(12);
        c.nodes().forEach(node -> add(node, "copy", 1));
        assertThat(counter("copy")).hasValue(15);
    }

    @Test
    void aCounterCountsOnceWheneverItsCoordinatorIsKilled() {
        backUpACounterOf12();
        boolean wasLate = false;
        for (int step = 0; !wasLate; step++) {
            String key = "copy" + step;
            ScriptedNode first = c.node(c.holdersOf(key).getFirst());
            ScriptedNode other = c.node(c.holdersOf(key).getLast());
            CompletableFuture<?> attempt = restore(first, key).toCompletableFuture();
            c.pass(step * SimulatedCluster.MILLI / 2);
            wasLate = attempt.isDone();
            // What it writes from now on is only on its own disk.
            c.cut(first.name(), c.holdersOf(key).get(1), other.name());
            c.pass(SECOND);
            first.kill();
            c.pass(10 * SECOND);
            c.await(restore(other, key));
            c.heal();
            first.start();
            c.pass(15 * SECOND);
            c.done(restore(other, key));

            assertThat(counter(key)).as(key).hasValue(12);
        }
    }

    @Test
    void aRepeatedRestoreDoesNotUndoADelete() {
        backUpACounterOf12();
        c.done(restore(n1, "copy"));
        n1.delete("copy");
        c.pass(60 * SECOND);

        assertThat(c.done(restore(n3, "copy")).rows()).containsExactly(RestoreResult.DONE_BEFORE);
        assertThat(counter("copy")).isEmpty();
    }

    @Test
    void aRowThatNoReadCouldDecodeIsRefused() {
        backUpACounterOf12();
        RowPage.KeyedRow saved = rows.removeFirst();
        Leaf leaf = saved.row().leaves().getFirst();
        Leaf broken = new Leaf(leaf.dot(), Bytes.utf8("no path"), leaf.time(), leaf.payload());
        rows.add(new RowPage.KeyedRow(saved.key(), new Row(List.of(broken), DotSet.EMPTY)));

        assertThat(c.await(restore(n1, "copy"))).isInstanceOf(Result.Failed.class);
        assertThat(n1.row("copy").leaves()).isEmpty();
    }

    @Test
    void aLockThatIsTakenWhileARestoreBeginsHasTheHighestToken() {
        Leases leases = new Leases(n1.replication().strict());
        Locks fast = new Locks(n1.replication().strict(), leases);
        Locks slow =
                new Locks(n3.replication().strict(), new Leases(n3.replication().strict()));
        String one = c.done(leases.grant(3_600_000, n1.deadlineNanos())).id();
        String other = c.done(leases.grant(3_600_000, n1.deadlineNanos())).id();
        boolean wasLate = false;
        for (int step = 1; !wasLate; step++) {
            Bytes name = Bytes.utf8("lock");
            CompletableFuture<Result<List<LockOperation.Holder>>> paused = slow.acquire(
                            new LockOperation.Claim(name, 2, one, ""), 0, n3.deadlineNanos())
                    .toCompletableFuture();
            c.pass(step * SimulatedCluster.MILLI / 4);
            wasLate = paused.isDone();
            n3.pause(2 * SECOND);
            RestoreJob job = new RestoreJob(
                    "b",
                    new BackupOperation.Source("other", 1, (long) step << 40),
                    name,
                    name,
                    RestoreJob.Mode.ONCE,
                    0);
            c.done(n1.replication().backups().begin(job, n1.deadlineNanos()));
            LockOperation.Holder between =
                    holder(fast.acquire(new LockOperation.Claim(name, 2, other, ""), 0, n1.deadlineNanos()), other);
            c.done(fast.release(name, other, n1.deadlineNanos()));
            LockOperation.Holder own = holder(paused, one);

            assertThat(own.token() > between.token())
                    .as("%s and %s", own, between)
                    .isEqualTo(own.version() > between.version());
            c.done(fast.release(name, one, n1.deadlineNanos()));
            c.pass(5 * SECOND);
        }
    }

    private LockOperation.Holder holder(CompletionStage<Result<List<LockOperation.Holder>>> acquired, String lease) {
        return c.done(acquired).stream()
                .filter(holder -> holder.lease().equals(lease))
                .findFirst()
                .orElseThrow();
    }
}
