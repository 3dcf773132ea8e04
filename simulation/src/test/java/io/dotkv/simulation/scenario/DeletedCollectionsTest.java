package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.replica.ReplicaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the sweep of a collection that is far larger than the event log costs the replicas. */
@Tag("simulation")
class DeletedCollectionsTest {

    private static final long SECOND = SimulatedCluster.SECOND;
    private static final int MEMBERS = 5_000;
    private static final int LOGGED_EVENTS = 100;

    private final StorageSettings usual = SimulatedCluster.Setup.of(3).storage();
    private final Map<String, Long> largestBatch = new TreeMap<>();
    private long freedAtOnce;
    private int ranges;
    private final Set<String> troubles = new TreeSet<>();
    private long commands;

    private final SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3)
            .with(usual.with(new ReplicaSettings(usual.replicas().keyLimits(), LOGGED_EVENTS, 16 << 10)))
            .with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine simulated) {
                    return new ForwardingEngine(simulated) {
                        @Override
                        public void write(Batch batch, boolean sync) {
                            largestBatch.merge(node.name(), batch.sizeBytes(), Math::max);
                            freedAtOnce = Math.max(freedAtOnce, batch.freedBytes());
                            super.write(batch, sync);
                        }
                    };
                }

                @Override
                public Storage storage(NodeId node, Storage storage) {
                    return new TamperedStorage(storage).on(Requests.Absorb.class, request -> {
                        ranges += request.message() instanceof PullMessage.Rows rows
                                        && rows.whole().isPresent()
                                ? 1
                                : 0;
                        return storage.call(request).whenComplete((outcome, _) -> troubles.add(outcome.trouble()));
                    });
                }
            }));
    private final ScriptedNode n1 = c.node("n1");
    private final ScriptedNode n3 = c.node("n3");

    enum Cause {
        DELETE,
        EXPIRY,
        RESTORE
    }

    @ParameterizedTest
    @EnumSource
    void replicasThatAreUpFollowTheSweepByItsEventsAndRepeatNone(Cause cause) {
        run("set", "plain");
        List<KeyedRow> backup = backUp();
        run("del");
        fill();
        long before = events();
        ranges = 0;

        switch (cause) {
            case DELETE -> run("del");
            case EXPIRY -> run("pexpire", 1_000);
            case RESTORE -> restore(backup);
        }
        awaitNoRows(c.nodes());

        assertThat(ranges).as("the ranges of full answers").isZero();
        assertThat(events() - before).isBetween((long) MEMBERS, MEMBERS + 20L);
    }

    @Test
    void aReplicaThatWasAwayDeletesItsRowsInSmallBatchesAndWithoutEventsOfItsOwn() {
        fill();
        long before = events();
        n3.stop();
        c.pass(10 * SECOND);
        run("del");
        c.pass(70 * SECOND);
        largestBatch.clear();
        // One call of the storage is too short for the range of the collection.
        n3.machine().disk().slowDown(8 * SECOND);

        n3.start();
        c.pass(90 * SECOND);
        n3.machine().disk().slowDown(0);
        awaitNoRows(c.nodes());

        assertThat(troubles)
                .anyMatch(why -> why.contains("disk is so busy"))
                .noneMatch(why -> why.contains("many rows"));
        assertThat(largestBatch.get("n3")).isLessThan(256L << 10);
        assertThat(events() - before).isLessThan(MEMBERS + 20L);
    }

    @Test
    void theOthersFinishTheSweepOfANodeThatIsGone() {
        fill();
        ScriptedNode writer = c.node(c.holdersOf("k").getFirst());
        run("del");
        writer.kill();
        c.pass(130 * SECOND);

        c.nodes().stream()
                .filter(node -> node != writer)
                .forEach(node -> assertThat(node.rows(ElementRows.PREFIX))
                        .allMatch(row -> row.key().equals(controlOf(row.key()))));
    }

    @Test
    void aSmallMessageThatDeletesLargeRowsIsTakenInSeveralBatches() {
        String value = "v".repeat(512 << 10);
        IntStream.range(0, 24).forEach(field -> run("hset", field, value));
        c.pass(15 * SECOND);
        freedAtOnce = 0;

        run("del");
        awaitNoRows(c.nodes());

        assertThat(freedAtOnce).isBetween(1L << 20, 6L << 20);
    }

    private static Key controlOf(Key row) {
        ElementRows collection = ElementRows.of(row);
        return collection == null ? Key.of("none") : collection.control();
    }

    private List<KeyedRow> backUp() {
        List<KeyedRow> rows = new ArrayList<>();
        c.done(n1.replication()
                .backups()
                .snapshot(
                        clusterId(),
                        c.partitionOf("k").number(),
                        0,
                        more -> CompletableFuture.completedFuture(rows.addAll(more))));
        return rows;
    }

    private void restore(List<KeyedRow> rows) {
        RestoreJob job = new RestoreJob(
                "b", new BackupOperation.Source("other", 1, 0), Bytes.EMPTY, Bytes.EMPTY, RestoreJob.Mode.OVERWRITE, 0);
        c.done(n1.replication()
                .backups()
                .restore(new BackupOperation.RestoreRows(job, clusterId(), 0, rows, true, n1.deadlineNanos())));
    }

    private String clusterId() {
        return n1.agreed().clusterId();
    }

    private void fill() {
        for (int first = 0; first < MEMBERS; first += 1_000) {
            run("sadd", IntStream.range(first, first + 1_000).boxed().toArray());
        }
        c.pass(15 * SECOND);
    }

    /** How many events the partition has had, but for those of retired actors. */
    private long events() {
        return n1.machine()
                .clocks(Set.of(c.partitionOf("k")))
                .orElseThrow()
                .getFirst()
                .clock()
                .size();
    }

    private void awaitNoRows(List<ScriptedNode> nodes) {
        for (int turn = 0;
                nodes.stream().anyMatch(node -> !node.rows(ElementRows.PREFIX).isEmpty());
                turn++) {
            assertThat(turn).as("the turns until the rows are gone").isLessThan(10);
            c.pass(20 * SECOND);
        }
    }

    private void run(String verb, Object... words) {
        Bytes[] arguments =
                Stream.of(words).map(word -> Bytes.utf8(word.toString())).toArray(Bytes[]::new);
        RunCommands one = new RunCommands(
                List.of(Command.of(Verbs.named(verb), Key.of("k"), arguments)),
                Consistency.QUORUM,
                new CommandId(1, ++commands),
                0,
                false,
                n1.deadlineNanos());
        c.done(n1.replication().run(one)).getFirst().orElseThrow();
    }
}
