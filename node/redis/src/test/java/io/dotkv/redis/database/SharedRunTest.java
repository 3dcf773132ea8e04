package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first script of each test runs alone, and the others queue up behind it. Node 0 is the home. */
class SharedRunTest {
    private static final String COUNT = "EVAL incr 1 n";

    private final SimulatedRedis redis = new SimulatedRedis();
    private final SessionClient client = redis.client();

    @BeforeEach
    void chooseHome() {
        client.expect("SET n 0 > OK");
    }

    @AfterEach
    void close() {
        redis.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPipelineSharesItsCommitsAndKeepsItsOrder(int node) {
        SessionClient sender = redis.client(node, 0);
        IntStream.range(0, 200).forEach(_ -> sender.send(COUNT));
        sender.send("EVAL lpop 1 n");
        sender.send(COUNT);
        sender.send("GET n");

        assertThat(Stream.generate(sender::read).limit(200)).containsExactlyElementsOf(upTo(200));
        assertThat(sender.read()).startsWith("-WRONGTYPE");
        assertThat(List.of(sender.read(), sender.read())).containsExactly("201", "201");
        assertThat(redis.commits()).isBetween(2, 8);
    }

    @Test
    void theClientsOfAllNodesShareTheirCommits() {
        List<SessionClient> all =
                IntStream.range(0, 90).mapToObj(node -> redis.client(node, 0)).toList();
        all.forEach(each -> each.send(COUNT));

        assertThat(all.stream().map(SessionClient::read)).containsExactlyInAnyOrderElementsOf(upTo(90));
        assertThat(redis.commits()).isBetween(2, 8);
    }

    @Test
    void transactionsAndScriptsShareTheirCommits() {
        List<SessionClient> all =
                IntStream.range(0, 45).mapToObj(node -> redis.client(node, 0)).toList();
        all.forEach(each -> Stream.of("MULTI", "INCR n", "EXEC", COUNT).forEach(each::send));

        assertThat(all.stream()
                        .flatMap(each -> Stream.generate(each::read).limit(4).skip(2)))
                .map(reply -> reply.replaceAll("\\D", ""))
                .containsExactlyInAnyOrderElementsOf(upTo(90));
        assertThat(redis.commits()).isBetween(2, 8);
    }

    @Test
    void ofTheTransactionsThatWatchOneKeyOnlyOneWins() {
        List<SessionClient> all =
                IntStream.range(0, 9).mapToObj(node -> redis.client(node, 0)).toList();
        all.forEach(each -> each.expect("WATCH n > OK\nMULTI > OK\nINCR n > QUEUED\nINCR n > QUEUED"));
        client.send("EVAL get 1 n");
        all.forEach(each -> each.send("EXEC"));

        assertThat(all.stream().map(SessionClient::read))
                .filteredOn(reply -> reply.contains("1"))
                .hasSize(1);
        all.getFirst().expect("GET n > 2");
    }

    @Test
    void aWatchHoldsAlthoughTheScriptBehindItsTransactionIsUndone() {
        SessionClient watcher = redis.client();
        SessionClient failing = redis.client();
        watcher.expect("WATCH n > OK\nMULTI > OK\nINCR n > QUEUED");
        redis.loseCommands(command -> command.verb().name().equals("decr"));

        client.send("EVAL get 1 n");
        watcher.send("EXEC");
        failing.send("EVAL decr 1 n");

        assertThat(watcher.read()).isEqualTo("[1]");
        assertThat(failing.read()).startsWith("-TRYAGAIN");
    }

    @Test
    void aScriptThatReadsAnOpenKeyAgainAndAgainIsOneCommit() {
        client.expect("ZADD z 0 " + "m".repeat(30_000) + " > 1");
        AtomicInteger turns = new AtomicInteger();
        define(
                "loop",
                (session, _, keyspace) -> Requester.repeat(() -> call(
                                        session, keyspace, "zadd z " + turns.incrementAndGet() + " a")
                                .thenCompose(_ -> call(session, keyspace, "zrangebyscore z -" + turns + " 0"))
                                .thenApply(reply -> reply instanceof Reply.Items && turns.get() < 3_000))
                        .thenApply(_ -> Reply.of(turns.get())));

        client.expect("LOOP x 1 z > 3000");
        assertThat(redis.commits()).isEqualTo(1);
    }

    @Test
    void noReplyOfABatchIsGivenWithoutItsCommit() {
        define("doom", (_, _, _) -> {
            redis.loseNextCommit();
            return CompletableFuture.completedFuture(Reply.OK);
        });

        assertThat(together(COUNT, COUNT, "DOOM x 1 n", "EVAL get 1 n").subList(1, 4))
                .allMatch(reply -> reply.startsWith("-UNKNOWN"));
        client.expect("GET n > 1");
    }

    @Test
    void aScriptThatIsCutShortFailsAloneAndRunsOnce() {
        AtomicInteger runs = new AtomicInteger();
        define(
                "stuck",
                (session, _, keyspace) -> call(session, keyspace, "incrby n 100")
                        .thenApply(_ -> {
                            runs.incrementAndGet();
                            keyspace.undoIfPossible("ERR too long");
                            return new Reply.Failed("ERR too long");
                        }));

        assertThat(together(COUNT, COUNT, "STUCK x 1 n", COUNT))
                .containsExactlyInAnyOrder("1", "2", "-ERR too long", "3");
        Stream.of(COUNT, COUNT, "STUCK x 1 n", COUNT).forEach(client::send);
        assertThat(Stream.generate(client::read).limit(4)).containsExactly("4", "5", "-ERR too long", "6");
        assertThat(runs).hasValue(2);
    }

    @Test
    void aScriptThatCommitsMidwayTakesEffectOnceAndCommitsNoOther() {
        define(
                "halves",
                (session, _, keyspace) -> call(session, keyspace, "incrby n 100")
                        .thenCompose(_ -> keyspace.commitSoFar())
                        .thenApply(_ -> Reply.Failed.unknown("A fault.")));

        Stream.of(COUNT, COUNT, "HALVES x 1 n", COUNT).forEach(client::send);

        assertThat(Stream.generate(client::read).limit(4)).containsExactly("1", "2", "-UNKNOWN A fault.", "103");
    }

    @Test
    void aFaultInOneScriptUndoesOnlyThatOne() {
        redis.loseCommands(command -> command.verb().name().equals("decr"));

        List<String> replies = together(COUNT, COUNT, "EVAL incr,decr 1 n", COUNT);

        assertThat(replies.get(2)).startsWith("-TRYAGAIN");
        assertThat(replies).contains("1", "2", "3");
        client.expect("GET n > 3");
    }

    @Test
    void eachClientLearnsOfItsOwnWrites() {
        define("push", (session, _, keyspace) -> call(session, keyspace, "rpush jobs a"));
        SessionClient waiter = redis.client();
        waiter.block("BLPOP jobs 0");
        SessionClient reader = redis.client();
        SessionClient pusher = redis.client();

        client.send(COUNT);
        reader.send("EVAL get 1 n");
        pusher.send("PUSH x 1 n");

        assertThat(pusher.read()).isEqualTo("1");
        assertThat(waiter.hasReply()).as("was served before the reply").isTrue();
        assertThat(pusher.session().caller().copies()).isEqualTo(2);
        assertThat(reader.session().caller().copies()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void scriptsBehindOneThatNeverEndsMeetTheirDeadline() {
        define("hang", (_, _, _) -> new CompletableFuture<>());
        client.send("HANG x 1 n");
        long beganNanos = redis.time().monotonicNanos();

        assertThat(together(COUNT, COUNT, COUNT)).allMatch(reply -> reply.startsWith("-TRYAGAIN"));
        assertThat(Duration.ofNanos(redis.time().monotonicNanos() - beganNanos)).isLessThan(Duration.ofSeconds(6));
    }

    @Test
    void aKilledScriptDoesNotRunAgainWhenALaterOneFails() {
        AtomicInteger runs = new AtomicInteger();
        define(
                "killed",
                (_, _, _) ->
                        CompletableFuture.completedFuture(new Reply.Failed(Errors.KILLED + runs.incrementAndGet())));
        redis.loseCommands(command -> command.verb().name().equals("decr"));

        assertThat(together(COUNT, "KILLED x 1 n", "EVAL decr 1 n").getLast()).startsWith("-TRYAGAIN");
        assertThat(runs).hasValue(1);
    }

    @Test
    void aPipelineThatItsHomeRefusesStaysInItsDatabaseAfterItsClientHasLeft() {
        Session leaving = redis.client(1, 2).session();
        var _ = redis.host(0).finish();

        leaving.submit(requestOf(COUNT));
        leaving.submit(requestOf(COUNT));
        leaving.dispatch();
        leaving.close();
        redis.pass(Duration.ofSeconds(2));

        client.expect("GET n > 0");
        redis.client(0, 2).expect("GET n > 2");
    }

    private void define(String name, Handler.OnKeys script) {
        client.session()
                .commands()
                .add(CommandSpec.program(name, 4, KeyPositions.counted(2), script, CommandSpec.Flag.SCRIPT));
    }

    private static CompletionStage<Reply> call(Session session, Keyspace keyspace, String command) {
        return session.call(keyspace, requestOf(command));
    }

    private static Request requestOf(String line) {
        return new Request(Stream.of(line.split(" ", -1)).map(Bytes::utf8).toList());
    }

    /** Sends each request on a connection of its own. */
    private List<String> together(String... requests) {
        List<SessionClient> all =
                Stream.generate(redis::client).limit(requests.length).toList();
        IntStream.range(0, requests.length).forEach(at -> all.get(at).send(requests[at]));
        return all.stream().map(SessionClient::read).toList();
    }

    private static List<String> upTo(int last) {
        return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
    }
}
