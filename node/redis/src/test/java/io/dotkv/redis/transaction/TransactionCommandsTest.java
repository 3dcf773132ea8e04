package io.dotkv.redis.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionCommandsTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRefusedCommandDiscardsItsTransactionAndAFailedOneDoesNot(int database) {
        SessionClient client = redis.client(0, database);
        client.expect("EXEC > -ERR EXEC without MULTI");
        client.expect("MULTI > OK");
        client.expect("SET spoiled 1 > QUEUED");
        client.expect("NOSUCH a > -ERR unknown command 'NOSUCH', with args beginning with: 'a' ");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.exec("GET spoiled", "SET spoiled x", "INCR spoiled", "PING", "BLPOP spoiled 0"))
                .startsWith("[null, OK, -ERR value is not an integer or out of range, PONG, -WRONGTYPE");
    }

    @Test
    void aTransactionOverSeveralGroupsRunsInOrderOrIsRefusedWhereItIsStrict() {
        String[] commands = {"SET apart:a 1", "RENAME apart:a apart:b", "MGET apart:a apart:b"};
        assertThat(redis.client().exec(commands)).isEqualTo("[OK, OK, [null, 1]]");
        SessionClient strict = redis.client(0, 1);
        assertThat(strict.exec(commands)).startsWith("-CROSSSLOT");
        strict.expect("EXISTS apart:a apart:b > 0");
    }

    @Test
    void aFailedWatchLetsNothingCommit() {
        SessionClient client = redis.client();
        String tooMany = IntStream.range(0, 5_000)
                .mapToObj(at -> " " + "k".repeat(3_900) + at)
                .collect(Collectors.joining());
        assertThat(client.call("WATCH" + tooMany)).startsWith("-ERR the watched keys of a client take at most 16 MiB");
        assertThat(client.exec("SET unguarded 1")).startsWith("-EXECABORT");
        assertThat(client.exec("GET unguarded")).isEqualTo("[null]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"many:", "{many}:"})
    void aClientWatchesMoreKeysThanAProgramLatchesAhead(String prefix) {
        SessionClient client = redis.client(1, 0);
        SessionClient writer = redis.client(2, 0);
        String watch = "WATCH"
                + IntStream.range(0, 12_000).mapToObj(at -> " " + prefix + at).collect(Collectors.joining());
        client.expect(watch + " > OK");
        writer.expect("SET " + prefix + "11999 1 > OK");
        assertThat(client.exec("INCR " + prefix + "runs")).isEqualTo("null");
        client.expect(watch + " > OK");
        assertThat(client.exec("INCR " + prefix + "runs")).isEqualTo("[1]");
    }

    @Test
    void theLastOfVeryManyWatchedKeysStaysUnchangedUntilTheCommit() {
        SessionClient client = redis.client(1, 0);
        SessionClient writer = redis.client(2, 0);
        client.expect(
                "WATCH" + IntStream.range(0, 12_000).mapToObj(at -> " k" + at).collect(Collectors.joining()) + " > OK");
        Stream.of("MULTI", "APPEND k11999 transaction,").forEach(client::call);
        AtomicBoolean isChecked = new AtomicBoolean();
        redis.delayCommands(
                command -> command.verb().name().equals("append") && !isChecked.getAndSet(true),
                Duration.ofMillis(300));
        client.send("EXEC");
        while (!isChecked.get()) {
            redis.pass(Duration.ofMillis(10));
        }
        writer.call("APPEND k11999 writer");
        assertThat(client.read()).isEqualTo("[12]");
        writer.expect("GET k11999 > transaction,writer");
    }

    @Test
    void watchedKeysShareTheMemoryOfTheirNodeAndGiveItBack() {
        SessionClient client = redis.client();
        ByteBudget budget = client.session().databases().settings().memory().watchedKeys();
        String many = IntStream.range(0, 1_024).mapToObj(at -> " k" + at).collect(Collectors.joining());
        budget.add(budget.maxBytes());
        client.expect("WATCH" + many + " > OK");
        assertThat(client.call("WATCH further")).startsWith("-ERR the watched keys of all clients take at most");
        budget.release(budget.maxBytes());
        assertThat(client.exec("SET unguarded 1")).startsWith("-EXECABORT");
        assertThat(budget.heldBytes()).isZero();

        for (Runnable end : List.<Runnable>of(
                () -> client.call("UNWATCH"),
                () -> client.exec("SET k1 1"),
                client.session()::reset,
                client::disconnect)) {
            client.expect("WATCH further" + many + " > OK");
            assertThat(budget.heldBytes()).isPositive();
            end.run();
            assertThat(budget.heldBytes()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void transactionsThroughAllNodesDoNotInterleave(int database) {
        List<SessionClient> clients = IntStream.range(0, 6)
                .mapToObj(node -> redis.client(node, database))
                .toList();
        for (SessionClient client : clients) {
            Stream.of("MULTI", "INCR {t}a", "INCR {t}b", "DECR {t}a", "DECR {t}b")
                    .forEach(client::call);
        }
        clients.forEach(client -> client.send("EXEC"));
        assertThat(clients).map(SessionClient::read).containsOnly("[1, 1, 0, 0]");
    }
}
