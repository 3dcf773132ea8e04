package io.dotkv.redis.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.List;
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
        String tooMany = IntStream.range(0, 1_025).mapToObj(at -> " k" + at).collect(Collectors.joining());
        assertThat(client.call("WATCH" + tooMany)).startsWith("-ERR a client watches at most 1024 keys");
        assertThat(client.exec("SET unguarded 1")).startsWith("-EXECABORT");
        assertThat(client.exec("GET unguarded")).isEqualTo("[null]");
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
