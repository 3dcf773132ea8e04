package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts and pipelines of database 0, in a cluster without a home: their keys are at several replicas and shards. */
@Tag("simulation")
class ProgramsTest {

    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j");

    private final Map<NodeId, Engine> engines = new TreeMap<>();

    /** The nodes that have confirmed a batch with a key. */
    private final SetMultimap<Key, NodeId> holders = LinkedHashMultimap.create();

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(4).with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine simulated) {
                    engines.put(node, simulated);
                    return simulated;
                }

                @Override
                public Storage storage(NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(
                                    BatchCall.Replicate.class,
                                    call -> real.call(call).whenComplete((outcome, _) -> {
                                        if (outcome instanceof Outcome.Done && call.batch() != null) {
                                            call.batch()
                                                    .writes()
                                                    .forEach(write -> holders.put(
                                                            write.delta().key(), node));
                                        }
                                    }));
                }
            }));
    private final List<Client> clients = c.nodes().stream().map(Client::new).toList();
    private final Client first = clients.getFirst();

    ProgramsTest() {
        c.pass(35 * SECOND);
    }

    @Test
    void aScriptReadsItsWritesBeforeAnyDiskHasThemAndNobodyHearsOfThemBeforeAQuorumHas() {
        List<Long> copiesWhenHeard = new ArrayList<>();
        CompletableFuture<Void> computed = new CompletableFuture<>();
        CompletionStage<Reply> script = first.script(
                KEYS,
                keyspace -> each(keyspace, "append", KEYS, "v")
                        .thenCompose(_ -> each(keyspace, "get", KEYS))
                        .thenCompose(read -> {
                            copiesWhenHeard.add(
                                    KEYS.stream().mapToLong(this::copiesOf).sum());
                            keyspace.holdBack(() -> Result.done(copiesWhenHeard.add(leastCopies())), 1);
                            return computed.thenApply(_ -> read);
                        }));
        c.passUntil(() -> !copiesWhenHeard.isEmpty());
        CompletionStage<Long> seen =
                clients.getLast().pipeline("get", List.of("a")).thenApply(_ -> leastCopies());
        c.pass(100 * MILLI);

        assertThat(copiesWhenHeard).containsExactly(0L);
        computed.complete(null);
        assertThat(c.await(script)).isEqualTo(Reply.text("v"));
        assertThat(copiesWhenHeard.getLast()).isGreaterThanOrEqualTo(2);
        assertThat(c.await(seen)).isGreaterThanOrEqualTo(2);
    }

    @Test
    void aQuorumHasTheWritesBeforeABarrierWhenTheScriptGoesOn() {
        CompletionStage<Reply> script = first.script(
                KEYS,
                keyspace -> each(keyspace, "incr", KEYS)
                        .thenCompose(_ -> keyspace.barrier())
                        .thenApply(_ -> Reply.of(leastCopies())));

        assertThat(c.await(script)).isIn(Reply.of(2), Reply.of(3));
    }

    @Test
    void aTransactionWhoseReplicaDiesBeforeTheCommitRunsAgain() {
        assertThat(incrementAllAnd(Bytes.EMPTY, () -> {
                    c.node("n3").kill();
                    c.pass(10 * MILLI);
                }))
                .isEqualTo(Reply.of(1));
        c.node("n3").start();
        c.pass(40 * SECOND);

        assertThat(c.await(first.pipeline("get", KEYS))).containsOnly(Reply.text("1"));
    }

    @Test
    void noCounterOfAScriptGoesDownWhenItsReplicaReturns() {
        Reply reply = incrementAllAnd(() -> {
            c.pass(SECOND);
            c.node("n3").kill();
        });
        c.node("n3").start();
        for (int look = 0; look < 100; look++) {
            c.pass(20 * MILLI);
            assertThat(c.await(first.pipeline("get", KEYS))).doesNotContain(Reply.text("2"));
        }

        assertThat(reply).isEqualTo(Reply.of(1));
    }

    @Test
    void aScriptWhoseLatchesHaveExpiredInAPauseOfItsNodeRunsAgain() {
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        AtomicInteger runs = new AtomicInteger();
        CompletionStage<Reply> script = first.script(
                KEYS,
                keyspace -> each(keyspace, "get", KEYS)
                        .thenRun(runs::incrementAndGet)
                        .thenCompose(_ -> resumed)
                        .thenCompose(_ -> each(keyspace, "incr", KEYS)));
        c.pass(300 * MILLI);
        c.node("n1").pause(3 * SECOND);
        c.pass(5 * SECOND);

        resumed.complete(null);

        assertThat(c.await(script)).isEqualTo(Reply.of(1));
        assertThat(runs).hasValue(2);
        assertThat(c.await(first.pipeline("get", KEYS))).containsOnly(Reply.text("1"));
    }

    @Test
    void aScriptWhoseReplicaHasRestartedIsNotAcknowledged() {
        Reply reply = incrementAllAnd(() -> {
            c.node("n3").kill();
            c.node("n3").start();
            c.pass(20 * SECOND);
        });

        assertThat(reply).asString().contains("UNKNOWN", "in part");
    }

    @Test
    void aNodeThatTakesNoMoreRequestsStillCommitsAndReleasesItsScripts() {
        assertThat(incrementAllAnd(() -> c.node("n1").replication().limitRequests(0)))
                .isEqualTo(Reply.of(1));
        CompletableFuture<List<Reply>> read =
                clients.getLast().pipeline("get", KEYS).toCompletableFuture();
        c.pass(100 * MILLI);

        assertThat(read.getNow(List.of())).containsOnly(Reply.text("1"));
    }

    @Test
    void scriptsWaitForASlowOneLongerThanALeaseAndNoneIsEnded() {
        for (String taken : KEYS.subList(0, 3)) {
            CompletableFuture<Reply> slow = new CompletableFuture<>();
            var _ = clients.getLast().script(List.of(taken), _ -> slow);
            c.pass(50 * MILLI);
            List<CompletionStage<Reply>> waiting = clients.stream()
                    .map(client -> client.script(KEYS, keyspace -> each(keyspace, "incr", KEYS)))
                    .toList();
            c.pass(4 * SECOND);
            slow.complete(Reply.OK);

            assertThat(waiting.stream().map(c::await))
                    .allMatch(Reply.Int.class::isInstance)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aScriptWhoseNodeDiesAtAnyMomentLeavesAMovedElementInOneOfItsKeys() {
        boolean hasEnded = false;
        for (int round = 0; !hasEnded; round++) {
            List<String> keys = List.of("from" + round, "to" + round);
            c.await(first.pipeline("rpush", keys.subList(0, 1), "job"));
            CompletableFuture<Reply> script = new Client(c.node("n3"))
                    .script(
                            keys,
                            keyspace -> each(keyspace, "lpop", keys.subList(0, 1))
                                    .thenCompose(_ -> each(keyspace, "get", KEYS.subList(0, 3)))
                                    .thenCompose(_ -> each(keyspace, "rpush", keys.subList(1, 2), "job")))
                    .toCompletableFuture();
            c.pass(round * MILLI);
            hasEnded = script.isDone();
            c.node("n3").kill();
            c.node("n3").start();
            c.pass(6 * SECOND);

            List<Reply> lengths = c.await(first.pipeline("llen", keys));
            assertThat(lengths).contains(Reply.of(1));
            assertThat(!hasEnded || lengths.equals(List.of(Reply.of(0), Reply.of(1))))
                    .isTrue();
        }
    }

    @Test
    void aScriptThatAFaultEndsRemovesNothing() {
        List<String> list = List.of("list");
        c.await(first.pipeline("rpush", list, "job"));
        Reply reply = c.await(first.script(
                list,
                keyspace -> each(keyspace, "lpop", list).thenCompose(_ -> {
                    c.node("n1").replication().limitRequests(0);
                    return each(keyspace, "rpush", KEYS, "job");
                })));

        assertThat(reply).asString().contains("TRYAGAIN");
        assertThat(c.await(clients.getLast().pipeline("llen", list))).containsExactly(Reply.of(1));
    }

    @Test
    void aScriptThatPostponesItsRemovalsRepliesAsSingleCommandsDo() {
        List<String> lines = List.of(
                "rpush a b a",
                "lpush c",
                "lpop",
                "rpop 9",
                "lrem 0 a",
                "ltrim 1 0",
                "ltrim 1 2",
                "llen",
                "lrange 0 -1",
                "zadd 1 a 2 b",
                "zpopmin",
                "zrem b",
                "zremrangebyscore 0 9",
                "zcard",
                "sadd a",
                "spop",
                "srem a",
                "scard",
                "expire 999",
                "persist",
                "lpop x",
                "type");
        RandomSource random = new SeededRandom(1);
        for (int round = 0; round < 40; round++) {
            List<Command> calls = new ArrayList<>();
            List<Reply> expected = new ArrayList<>();
            while (calls.size() < 30) {
                String[] words = lines.get(random.nextInt(lines.size())).split(" ", -1);
                String[] arguments = Arrays.copyOfRange(words, 1, words.length);
                calls.addAll(commands(words[0], List.of("scripted"), arguments));
                expected.addAll(c.await(first.pipeline(words[0], List.of("single"), arguments)));
            }
            List<Reply> replies = new ArrayList<>();
            Reply all = c.await(first.script(
                    List.of("scripted"),
                    keyspace -> Requester.repeat(() -> keyspace.run(calls.get(replies.size()))
                                    .thenApply(reply -> replies.add(reply) && replies.size() < calls.size()))
                            .thenApply(_ -> Reply.array(replies))));

            assertThat(all).isEqualTo(Reply.array(expected));
        }
    }

    @Test
    void latchesThatWereTakenInPlaceOfAnAbsentReplicaAreReleasedAfterItsReturn() {
        c.node("n3").kill();
        c.pass(5 * SECOND);
        CompletableFuture<Reply> slow = new CompletableFuture<>();
        var _ = first.script(KEYS, _ -> slow);
        c.pass(50 * MILLI);
        List<CompletableFuture<List<Reply>>> waiting = KEYS.stream()
                .map(key -> first.pipeline("get", List.of(key)).toCompletableFuture())
                .toList();
        c.node("n3").start();
        c.pass(1_500 * MILLI);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        slow.complete(Reply.OK);
        c.pass(100 * MILLI);

        assertThat(waiting).allMatch(CompletableFuture::isDone);
    }

    private Reply incrementAllAnd(Runnable beforeCommit) {
        return incrementAllAnd(Bytes.utf8("script"), beforeCommit);
    }

    /** @param name of the script; empty for a transaction */
    private Reply incrementAllAnd(Bytes name, Runnable beforeCommit) {
        CompletableFuture<Reply> written = new CompletableFuture<>();
        CompletableFuture<Void> computed = new CompletableFuture<>();
        CompletionStage<Reply> script = first.script(
                name,
                KEYS,
                keyspace -> each(keyspace, "incr", KEYS).thenCompose(last -> {
                    written.complete(last);
                    return computed.thenApply(_ -> last);
                }));
        c.await(written);
        beforeCommit.run();
        computed.complete(null);
        return c.await(script);
    }

    @Test
    void scriptsThatNameTheirKeysInAnyOrderAllSucceed() {
        assertThat(crossing(KEYS.size(), "incr"))
                .allMatch(Reply.Int.class::isInstance)
                .doesNotHaveDuplicates();
    }

    @Test
    void scriptsThatNameNoKeyTakeTurns() {
        assertThat(crossing(0, "incr")).containsExactlyInAnyOrder(Reply.of(2), Reply.of(4));
    }

    @Test
    void aScriptThatHasNotWrittenLeavesADeadlockUnnoticed() {
        assertThat(crossing(1, "get")).containsExactlyInAnyOrder(Reply.of(1), Reply.of(2));
    }

    @Test
    void ofTwoWritersInADeadlockOneIsUndoneAndRunsAgain() {
        assertThat(crossing(1, "incr")).containsExactlyInAnyOrder(Reply.of(2), Reply.of(4));
    }

    @Test
    void aScriptWhoseNodeDiesBeforeTheCommitLeavesNothingAtAnyHome() {
        var _ = first.script(
                KEYS, keyspace -> each(keyspace, "incr", KEYS).thenCompose(_ -> new CompletableFuture<>()));
        c.pass(SECOND);
        c.node("n1").kill();
        c.node("n1").start();
        c.pass(20 * SECOND);

        assertThat(c.await(clients.getLast().pipeline("get", KEYS))).containsOnly(Reply.NIL);
    }

    @Test
    void aTransactionWithAThousandKeysAtAllHomesIsNeverSeenInPart() {
        List<String> keys =
                IntStream.range(0, 1_000).mapToObj(number -> "k" + number).toList();
        CompletableFuture<Reply> writer = first.script(
                        Bytes.EMPTY,
                        keys,
                        keyspace -> keyspace.require(commands("append", keys.subList(0, 500), "v"))
                                .thenCompose(_ -> keyspace.require(commands("append", keys.subList(500, 1_000), "v")))
                                .thenApply(_ -> Reply.OK))
                .toCompletableFuture();
        do {
            assertThat(c.await(clients.getLast().pipeline("strlen", List.of("k0", "k999"))))
                    .isNotEqualTo(List.of(Reply.of(1), Reply.of(0)));
            c.pass(MILLI);
        } while (!writer.isDone());

        assertThat(writer).isCompletedWithValue(Reply.OK);
    }

    /** Two scripts go through the keys in opposite orders, first with this verb and then with increments. */
    private List<Reply> crossing(int declared, String verb) {
        List<CompletableFuture<Reply>> replies = new ArrayList<>();
        for (List<String> keys : List.of(KEYS, KEYS.reversed())) {
            replies.add(clients.get(replies.size())
                    .script(
                            keys.subList(0, declared),
                            keyspace -> each(keyspace, verb, keys).thenCompose(_ -> each(keyspace, "incr", keys)))
                    .toCompletableFuture());
        }
        c.pass(400 * MILLI);
        assertThat(replies).allMatch(CompletableFuture::isDone);
        return replies.stream().map(CompletableFuture::join).toList();
    }

    @Test
    void nobodySeesALaterCommandOfAPipelineWithoutTheEarlierOnes() {
        AtomicInteger rounds = new AtomicInteger();
        CompletableFuture<Void> writer = Requester.repeat(
                        () -> first.pipeline("append", KEYS, "v").thenApply(_ -> rounds.incrementAndGet() < 150))
                .toCompletableFuture();
        List<CompletionStage<Void>> readers = new ArrayList<>();
        for (Client reader : clients) {
            RandomSource random = new SeededRandom(readers.size());
            readers.add(Requester.repeat(() -> reader.pipeline(
                            "strlen",
                            KEYS.reversed().stream()
                                    .filter(key -> key.equals("a") || random.nextInt(4) == 0)
                                    .toList())
                    .thenApply(lengths -> {
                        assertThat(lengths)
                                .extracting(length -> ((Reply.Int) length).value())
                                .isSorted();
                        return !writer.isDone();
                    })));
        }

        readers.forEach(c::await);
        assertThat(c.await(first.pipeline("strlen", KEYS))).containsOnly(Reply.of(150));
    }

    private long copiesOf(String key) {
        return engines.entrySet().stream()
                .filter(each -> holders.containsEntry(Key.of(key), each.getKey())
                        || each.getValue().get(new EngineKeys(c.partitionOf(key)).row(Key.of(key))) != null)
                .count();
    }

    private long leastCopies() {
        return KEYS.stream().mapToLong(this::copiesOf).min().orElseThrow();
    }

    /** Calls a verb on one key after the other, and gives the last reply. */
    private static CompletionStage<Reply> each(Keyspace keyspace, String verb, List<String> keys, String... arguments) {
        CompletionStage<Reply> last = CompletableFuture.completedFuture(Reply.NIL);
        for (Command command : commands(verb, keys, arguments)) {
            last = last.thenCompose(_ -> keyspace.require(command));
        }
        return last;
    }

    private static List<Command> commands(String verb, List<String> keys, String... arguments) {
        return keys.stream()
                .map(key -> new Command(
                        Verbs.named(verb),
                        Key.of(key),
                        Stream.of(arguments).map(Bytes::utf8).toList()))
                .toList();
    }

    private static final class Client {

        private final Database database;
        private final Requester caller;

        Client(ScriptedNode node) {
            Clock clock = node.machine().clock();
            Databases databases = new Databases(
                    new LocalClientApi(node.replication(), clock),
                    clock,
                    new SeededRandom(node.name().hashCode()),
                    new DatabaseSettings(Consistency.QUORUM, 5 * SECOND, 1 << 20, Long.MAX_VALUE),
                    Databases.Listeners.NONE);
            this.database = databases.get(0);
            this.caller = databases.newRequester(node.machine().endpoint().scheduler());
            caller.context(
                    new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE));
        }

        CompletionStage<Reply> script(List<String> keys, KeyProgram program) {
            return script(Bytes.utf8("script"), keys, program);
        }

        /** A program without a name is a transaction. */
        CompletionStage<Reply> script(Bytes name, List<String> keys, KeyProgram program) {
            Scope scope = new Scope(keys.stream().map(Bytes::utf8).toList(), false, true);
            return database.run(caller, name.isEmpty() ? scope.ofTransaction(false) : scope.ofScript(name), program);
        }

        CompletionStage<List<Reply>> pipeline(String verb, List<String> keys, String... arguments) {
            List<Reply> replies = new ArrayList<>();
            return Requester.repeat(() -> database.run(
                                    caller, commands(verb, keys.subList(replies.size(), keys.size()), arguments))
                            .thenApply(some -> {
                                some.forEach(each -> replies.add(each.reply()));
                                return replies.size() < keys.size();
                            }))
                    .thenApply(_ -> replies);
        }
    }
}
