package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What other clients can rely on when a flush has replied. The cluster is not closed: its sums know no flush. */
@Tag("simulation")
class AfterFlushTest {
    private static final long HOLDER = 7;

    private final SimulatedCluster c = SimulatedCluster.of(3);
    private final ScriptedNode n1 = c.node("n1");
    private final ScriptedNode n3 = c.node("n3");
    private final RedisSessions sessions = new RedisSessions(c.clientAt("n3"));
    private long commands;

    @Test
    void getsScansAndBackupsHaveNoKey() {
        c.commanded("k");
        run("SET k v;FLUSHDB");

        List<RowPage.KeyedRow> saved = new ArrayList<>();
        c.done(n1.replication()
                .backups()
                .snapshot(
                        n1.agreed().clusterId(),
                        c.partitionOf("k").number(),
                        0,
                        more -> CompletableFuture.completedFuture(saved.addAll(more))));
        assertThat(saved).filteredOn(each -> each.key().equals(Key.of("k"))).allMatch(each -> isGone(each.row()));
        assertThat(n1.get("k")).isEmpty();
        assertThat(run("KEYS *")).isEmpty();
    }

    @Test
    void aConsumerThatHasCaughtUpHasTheDelete() {
        run("SET k v");
        List<KeyChange> changes = new ArrayList<>();
        String token = catchUp(new Watch.FromBeginning(), changes);

        run("FLUSHDB");
        c.pass(SECOND);
        catchUp(new Watch.FromToken(token), changes);

        assertThat(changes)
                .extracting(each -> isGone(each.row()))
                .startsWith(false)
                .endsWith(true);
    }

    @Test
    void aFullDatabaseTakesWritesAgain() {
        c.await(n1.machine()
                .changeSettings(all -> all.withCache(2, new CacheLimit(EvictionPolicy.VOLATILE_LRU, 100_000))));
        c.pass(Evictions.LEASE_NANOS);
        run("SELECT 2;SET large " + "v".repeat(120_000));
        c.pass(2 * SECOND);
        assertThat(c.await(send("SELECT 2;SET k v")).words()).anyMatch(word -> word.contains("OOM"));

        run("SELECT 2;FLUSHDB");
        c.pass(2 * SECOND);

        assertThat(run("SELECT 2;SET k v;GET k")).containsExactly("v");
    }

    @Test
    void aReplicaThatHasMissedTheFlushBringsNoAmountBack() {
        c.commanded("n");
        add(n1, Consistency.ALL, 5);
        c.cut("n1", "n2", "n3");
        c.pass(10 * SECOND);

        run("FLUSHDB");
        add(n1, Consistency.ONE, 1);
        c.heal();
        c.pass(15 * SECOND);

        assertThat(run("GET n")).containsExactly("1");
    }

    @Test
    void anIncrementDuringTheFlushComesBeforeOrAfterIt() {
        c.commanded("n");
        for (int round = 0; round < 60; round++) {
            ScriptedNode writer = c.nodes().get(round % 3);
            add(writer, Consistency.ALL, 5);
            CompletableFuture<PipelineAnswer> flush = send("FLUSHDB");
            c.pass(round * SimulatedCluster.MILLI / 4);
            add(writer, Consistency.QUORUM, 1);
            assertThat(c.await(flush).isDone()).isTrue();
            c.pass(SECOND / 10);

            assertThat(run("GET n")).as("round %d", round).containsAnyOf(PipelineAnswer.NIL, "1");
        }
    }

    @Test
    void aRunningProgramWritesNoOldValueBack() {
        run("SET k old");
        inProgram(Command.of(Verbs.GET, Key.of("k")));
        CompletableFuture<PipelineAnswer> flush = send("FLUSHDB");
        c.pass(SECOND / 5);

        inProgram(Command.of(Verbs.SET, Key.of("k"), Bytes.utf8("old+")));
        inProgram(new LatchRequest(LatchRequest.Action.RELEASE, Key.of("k")));

        assertThat(c.await(flush).isDone()).isTrue();
        assertThat(run("GET k")).containsExactly(PipelineAnswer.NIL);
    }

    private static boolean isGone(Row row) {
        return row.shown().leaves().isEmpty();
    }

    private void add(ScriptedNode node, Consistency level, long amount) {
        node.at(level).update("n", new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(amount)));
    }

    private void inProgram(KeyRequest request) {
        RunCommands step = new RunCommands(
                List.of(request), Consistency.QUORUM, new CommandId(1, ++commands), HOLDER, false, n3.deadlineNanos());
        assertThat(c.done(n3.replication().run(step)).getFirst()).isInstanceOf(Result.Done.class);
    }

    private String catchUp(Watch.Start start, List<KeyChange> changes) {
        Watch watch = new Watch(new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false), start);
        try (Feed feed = n1.replication().feeds().open(watch).orElseThrow()) {
            FeedBatch batch;
            do {
                batch = c.done(feed.next());
                batch.pages().forEach(page -> changes.addAll(page.changes()));
            } while (!batch.isCaughtUp() || batch.behind() > 0 || batch.token().isEmpty());
            return batch.token().orElseThrow();
        }
    }

    private List<String> run(String lines) {
        PipelineAnswer answer = c.await(send(lines));
        assertThat(answer.isDone()).as("%s", answer).isTrue();
        return answer.words();
    }

    private CompletableFuture<PipelineAnswer> send(String lines) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        sessions.send(c.clientAt("n3"), new Pipeline(0, List.of(lines.split(";", -1)), _ -> {}), answer::complete);
        return answer;
    }
}
