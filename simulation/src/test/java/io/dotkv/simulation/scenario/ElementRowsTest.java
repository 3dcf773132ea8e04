package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.replication.api.AnswerSink;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.ReplicationStatus;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.api.WatchAnswer;
import io.dotkv.replication.backup.SavedRows;
import io.dotkv.replication.feed.FeedOperations;
import io.dotkv.replication.strict.GroupScan;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What repairs, moves, backups and feeds do with large collections. The invariants of the cluster do not know them. */
@Tag("simulation")
class ElementRowsTest {

    private static final long SECOND = SimulatedCluster.SECOND;

    private final StorageSettings usual = SimulatedCluster.Setup.of(3).storage();
    private final Map<NodeId, Engine> engines = new TreeMap<>();
    private final SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3)
            .withLateNodes(1)
            .with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine simulated) {
                    engines.put(node, simulated);
                    return simulated;
                }
            })
            .with(usual.with(usual.replicas()
                    .with(new Retention(new TreeMap<>(Map.of(Bytes.utf8("kept"), 600_000L)), 0)))));
    private final ScriptedNode n1 = c.node("n1");
    private final String clusterId = n1.agreed().clusterId();
    private long commands;
    private String token = "";

    private Reply run(String verb, String key, Object... words) {
        return runAs(++commands, n1, Consistency.QUORUM, verb, key, words);
    }

    private Reply runAs(long id, ScriptedNode node, Consistency level, String verb, String key, Object... words) {
        Command command = Command.of(
                Verbs.named(verb),
                Key.of(key),
                Stream.of(words).map(word -> Bytes.utf8(word.toString())).toArray(Bytes[]::new));
        RunCommands one = new RunCommands(List.of(command), level, new CommandId(1, id), 0, true, node.deadlineNanos());
        return c.done(node.replication().run(one)).getFirst().orElseThrow().reply();
    }

    private void add(String key, int from, int to) {
        assertThat(run("sadd", key, IntStream.range(from, to).boxed().toArray()))
                .isEqualTo(Reply.of(to - from));
    }

    private Content content(String key) {
        return n1.at(Consistency.ALL).content(key);
    }

    /** Asks one storage alone, whose index answers. */
    private void assertSizeAtEachReplica(String key, long size) {
        for (String holder : c.holdersOf(key)) {
            assertThat(c.node(holder).rows(ElementRows.prefixOf(Key.of(key))))
                    .as(holder)
                    .hasSize((int) size);
            assertThat(sizeAt(c.node(holder), key)).as(holder).isEqualTo(Reply.of(size));
        }
    }

    private Reply sizeAt(ScriptedNode node, String key) {
        String[] others = c.nodes().stream()
                .map(ScriptedNode::name)
                .filter(name -> !name.equals(node.name()))
                .toArray(String[]::new);
        c.cut(node.name(), others);
        c.passUntil(() -> node.replication().streams().stream().noneMatch(ReplicationStatus.StreamStatus::isReachable));
        RunCommands size = new RunCommands(
                List.of(Command.of(Verbs.named("scard"), Key.of(key))),
                Consistency.ONE,
                new CommandId(1, ++commands),
                0,
                false,
                node.deadlineNanos());
        Reply reply =
                c.done(node.replication().run(size)).getFirst().orElseThrow().reply();
        c.heal();
        c.pass(10 * SECOND);
        return reply;
    }

    @Test
    void aCollectionSurvivesAMissedWriteADamagedRowAndAMove() {
        add("k", 0, 80);
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);
        add("k", 80, 100);
        run("srem", "k", 70);
        c.heal();
        c.pass(20 * SECOND);
        assertSizeAtEachReplica("k", 99);

        Engine.Batch damage = new Engine.Batch();
        damage.put(
                new EngineKeys(c.partitionOf("k"))
                        .row(new ElementRows(Key.of("k"), Kind.SET).element(Bytes.utf8("90"))),
                new byte[] {7});
        Objects.requireNonNull(engines.get(c.node("n3").id())).write(damage, true);
        ScrubReport report = c.done(n1.replication().scrub(new ScrubJob(Set.of(), 0), _ -> true));
        assertThat(report.damagedRows()).isOne();
        assertThat(report.toString()).contains("key \"k\" (element ");
        assertSizeAtEachReplica("k", 99);

        c.node("n4").start();
        c.passUntil(() -> n1.agreed().toString().contains("n4"));
        c.pass(10 * SECOND);
        c.node("n3").leave();
        c.awaitMoves();
        assertThat(c.holdersOf("k")).containsExactlyInAnyOrder("n1", "n2", "n4");
        assertSizeAtEachReplica("k", 99);
        assertThat(content("k").addWinsSet()).hasSize(99).doesNotContain(Bytes.utf8("70"));
    }

    private List<KeyedRow> backUp(String key) {
        List<KeyedRow> rows = new ArrayList<>();
        c.done(n1.replication()
                .backups()
                .snapshot(
                        clusterId,
                        c.partitionOf(key).number(),
                        0,
                        more -> CompletableFuture.completedFuture(rows.addAll(more))));
        return rows;
    }

    private List<RestoreResult> restore(RestoreJob.Mode mode, List<KeyedRow> rows, boolean isLast) {
        RestoreJob job = new RestoreJob(
                "b", new BackupOperation.Source("other", 1, 0), Bytes.utf8("k"), Bytes.utf8("copy"), mode, 0);
        return c.done(n1.replication()
                        .backups()
                        .restore(new BackupOperation.RestoreRows(job, clusterId, 0, rows, isLast, n1.deadlineNanos())))
                .rows();
    }

    /** Adds 10 and then a doubled 1 at each side of a cut. */
    private void addAtBothSides(String verb, String key, String words) {
        ScriptedNode n3 = c.node("n3");
        for (ScriptedNode node : List.of(n1, n3)) {
            runAs(++commands, node, Consistency.ONE, verb, key, (Object[])
                    words.replace("%s", "10").split(" ", -1));
        }
        long doubled = ++commands;
        for (ScriptedNode node : List.of(n1, n3)) {
            runAs(doubled, node, Consistency.ONE, verb, key, (Object[])
                    words.replace("%s", "1").split(" ", -1));
        }
    }

    private void assertCountedOnce(String prefix) {
        assertThat(List.of(
                        run("get", prefix + "-float"),
                        run("hget", prefix + "-hash", "whole"),
                        run("hget", prefix + "-hash", "float")))
                .containsOnly(Reply.text("21"));
        assertThat(run("zrangebyscore", prefix + "-scores", 21, 21)).isEqualTo(Reply.array(List.of(Reply.text("m"))));
    }

    @Test
    void doubledIncrementsCountOnceAfterAMoveAndInABackup() {
        run("hset", "k-hash", IntStream.range(0, 140).boxed().toArray());
        run("zadd", "k-scores", IntStream.range(100, 240).boxed().toArray());
        // A replica that lacked the collections would write into the rows of their keys: see decision 0014.
        c.passUntil(() -> Stream.of("k-hash", "k-scores")
                .noneMatch(key -> c.node("n3").row(key).leaves().isEmpty()));
        c.cut("n3", "n1", "n2");
        c.pass(20 * SECOND);
        addAtBothSides("incrbyfloat", "k-float", "%s");
        addAtBothSides("hincrby", "k-hash", "whole %s");
        addAtBothSides("hincrbyfloat", "k-hash", "float %s");
        addAtBothSides("zincrby", "k-scores", "%s m");
        c.heal();
        c.node("n4").start();
        c.passUntil(() -> n1.agreed().toString().contains("n4"));
        c.pass(10 * SECOND);
        c.node("n3").leave();
        c.awaitMoves();
        assertCountedOnce("k");
        // A dump writes the contents, from which a load makes new leaves.
        assertThat(content("k-float").values()).containsExactly(Bytes.utf8("21"));
        Map<Bytes, Content> fields = content("k-hash").fields();
        assertThat(fields).extractingByKey(Bytes.utf8("whole")).returns(OptionalLong.of(21), Content::counter);
        assertThat(fields)
                .extractingByKey(Bytes.utf8("float"))
                .returns(Optional.of(Bytes.utf8("21")), Content::lastWrite);
        assertThat(content("k-scores").sortedSet().getFirst().score()).isEqualTo(21);

        for (String key : List.of("k-float", "k-hash", "k-scores")) {
            List<Leaf> moved = new ArrayList<>(c.node("n4").row(key).leaves());
            c.node("n4")
                    .rows(ElementRows.prefixOf(Key.of(key)))
                    .forEach(row -> moved.addAll(row.row().leaves()));
            assertThat(moved).anyMatch(CancelLeaves::isCancel);
            List<KeyedRow> rows = backUp(key);
            // The formats of backups know neither cancels nor spans.
            assertThat(rows)
                    .allSatisfy(row -> assertThat(row.row().leaves())
                            .isEqualTo(Cancels.applied(row.row().leaves())));
            // An incremental backup must notice that a cancel has changed a share.
            assertThat(moved)
                    .filteredOn(CancelLeaves::isCancel)
                    .allSatisfy(cancel ->
                            assertThat(rows).anyMatch(row -> row.row().context().contains(cancel.dot())));
            restore(RestoreJob.Mode.MISSING, rows, true);
        }
        assertCountedOnce("copy");
    }

    @Test
    void aBackupHasNeitherMarksNorTheElementsThatTheyCover() {
        add("k", 0, 100);
        // A replica that does not run the commands of the key.
        c.cut("n2", "n1", "n3");
        run("del", "k");
        add("k", 1_000, 1_070);

        List<KeyedRow> rows = backUp("k");

        assertThat(rows).hasSize(1 + 70);
        assertThat(rows.getFirst().key().bytes()).isEqualTo(ElementRows.prefixOf(Key.of("k")));
        assertThat(LargeCollections.clocksOf(
                        LargeCollections.heads(rows.getFirst().row(), Kind.SET)))
                .isEqualTo(DotSet.EMPTY);
    }

    @Test
    void anInterruptedRestoreIsCompletedWithItsDeadlineAndThenUndoesNoRemoval() {
        add("k", 0, 80);
        run("expire", "k", 3_600);
        List<KeyedRow> rows = backUp("k");

        restore(RestoreJob.Mode.MISSING, rows.subList(0, 4), false);
        c.pass(30 * SECOND);
        add("copy", 80, 81);
        Lists.partition(rows, 30)
                .forEach(some -> restore(RestoreJob.Mode.MISSING, some, some.contains(rows.getLast())));

        assertThat(run("scard", "copy")).isEqualTo(Reply.of(81));
        assertThat(run("pexpiretime", "copy")).isEqualTo(run("pexpiretime", "k"));
        run("srem", "copy", 70);
        assertThat(restore(RestoreJob.Mode.MISSING, rows, true)).containsOnly(RestoreResult.KEPT);
        assertThat(run("scard", "copy")).isEqualTo(Reply.of(80));
    }

    @Test
    void aCollectionIsWholeAtOnceThoughItsHeadWasSweptBeforeItsElementsCame() {
        add("k", 0, 80);
        run("expire", "k", 3_600);
        List<KeyedRow> rows = backUp("k");

        restore(RestoreJob.Mode.ONCE, rows.subList(0, 1), false);
        c.pass(30 * SECOND);
        restore(RestoreJob.Mode.ONCE, rows, true);

        assertThat(content("copy")).isEqualTo(content("k"));
    }

    @Test
    void overwritingLeavesNothingOfALargeCollection() {
        add("k", 0, 70);
        List<KeyedRow> large = backUp("k");
        run("set", "k", "plain");
        List<KeyedRow> small = backUp("k");
        add("copy", 5, 100);

        assertThat(restore(RestoreJob.Mode.MISSING, large, true)).containsOnly(RestoreResult.KEPT);
        assertThat(restore(RestoreJob.Mode.OVERWRITE, large, true)).containsOnly(RestoreResult.WRITTEN);
        c.pass(30 * SECOND);
        assertThat(content("copy").addWinsSet()).hasSize(70);
        assertThat(run("scard", "copy")).isEqualTo(Reply.of(70));

        restore(RestoreJob.Mode.OVERWRITE, small, true);
        c.pass(90 * SECOND);
        assertThat(content("copy").types()).containsExactly(DataType.REGISTER);
        assertThat(n1.rows(ElementRows.prefixOf(Key.of("copy")))).isEmpty();
    }

    @Test
    void aRestoreRefusesAnElementInTheRowOfAnother() {
        add("k", 0, 70);
        List<KeyedRow> rows = backUp("k");

        assertThatThrownBy(() -> SavedRows.check(
                        new KeyedRow(rows.get(1).key(), rows.get(2).row())))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void aNodeOfTheReleaseWouldRefuseTheRowsAsStrictKeys() {
        run("hset", "k", IntStream.range(0, 140).boxed().toArray());

        assertThat(backUp("k"))
                .hasSize(71)
                .allSatisfy(saved -> assertThatThrownBy(() -> Proposal.newest(List.of(saved.row())))
                        .isInstanceOf(MalformedException.class));
    }

    /** The changes since the last call, as words. */
    private List<String> watch(FeedFilter.Mode mode, String prefix, boolean hasElements) {
        List<String> seen = new ArrayList<>();
        c.pass(SECOND);
        CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        AnswerSink<WatchAnswer> sink = new AnswerSink<>(AnswerSpace.UNLIMITED, answer -> {
            answer.changes().forEach(change -> seen.add(describe(change)));
            answer.token().filter(_ -> answer.isCaughtUp()).ifPresent(next -> {
                token = next;
                caughtUp.complete(true);
            });
            return CompletableFuture.completedFuture(!caughtUp.isDone());
        });
        var _ = new FeedOperations(
                        n1.replication().feeds(),
                        new GroupScan(n1.replication().strict(), n1.replication()),
                        n1.machine().clock())
                .begin(
                        Principal.ANONYMOUS,
                        new FeedOperation.Follow(
                                new FeedFilter(mode, Bytes.utf8(prefix), false, hasElements),
                                false,
                                token.isEmpty() ? new Watch.FromBeginning() : new Watch.FromToken(token),
                                0,
                                false,
                                sink));
        c.await(caughtUp);
        return seen;
    }

    private static String describe(WatchAnswer.Change change) {
        return switch (change) {
            case WatchAnswer.OfKey key ->
                key.content().isEmpty() ? "deleted" : "written " + key.content().large();
            case WatchAnswer.OfElement element ->
                (element.content().isPresent() ? "+" : "-")
                        + element.name()
                                .map(name -> new String(name.array(), StandardCharsets.UTF_8))
                                .orElseGet(() -> element.id().toString());
            case WatchAnswer.Cleared _ -> "cleared";
            case WatchAnswer.Resync _, WatchAnswer.OfGroup _ -> change.toString();
        };
    }

    @Test
    void aWatchOfStatesShowsTheElementsOfItsKeysAndADeleteAsOneChange() {
        for (String other : List.of("j", "l", "jj", "ll", "jjj", "lll")) {
            add(other, 100, 165);
        }
        add("kk", 0, 64);
        add("kk", 64, 66);
        String written = "written [ADD_WINS_SET]";

        assertThat(watch(FeedFilter.Mode.STATES, "kk", false)).containsExactly(written);
        token = "";
        assertThat(watch(FeedFilter.Mode.STATES, "kk", true)).containsExactlyInAnyOrder(written, "+64", "+65");
        add("kk", 66, 67);
        run("srem", "kk", 65);
        assertThat(watch(FeedFilter.Mode.STATES, "kk", true))
                .containsExactlyInAnyOrder(written, "+66", "-" + Element.digestOf(Bytes.utf8("65")));
        run("del", "kk");
        c.pass(45 * SECOND);
        assertThat(n1.rows(ElementRows.prefixOf(Key.of("kk")))).isEmpty();
        assertThat(watch(FeedFilter.Mode.STATES, "kk", true)).containsExactly("deleted");
    }

    @Test
    void theHistoryNamesRemovedElementsAndTellsAReplacementFromADelete() {
        add("kept", 0, 64);
        add("kept", 64, 66);
        run("srem", "kept", 65);
        List<Object> load = new ArrayList<>(List.of("SET", 1, 0));
        IntStream.range(100, 165).forEach(member -> load.addAll(List.of(member, "", "")));
        run(".load", "kept", load.toArray());
        run("del", "kept");
        c.pass(30 * SECOND);
        String written = "written [ADD_WINS_SET]";

        assertThat(watch(FeedFilter.Mode.CAUSAL_EVENTS, "kept", true))
                .startsWith("written []", "+64", "+65", written, "-65", written, "cleared", "+100")
                .endsWith("+164", written, "deleted")
                .hasSize(7 + 65 + 2);
    }
}
