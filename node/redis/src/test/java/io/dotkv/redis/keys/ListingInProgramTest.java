package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that lists keys sees its own changes, and still commits once. */
final class ListingInProgramTest {

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aTransactionListsWhatItHasAddedAndNotWhatItHasRemoved(int database) {
        SessionClient client = redis.client(1, database);
        client.expect("MSET a 1 b 2 c 3 > OK");
        int before = redis.commits();

        assertThat(client.exec(
                        "DEL a b",
                        "RPUSH b x",
                        "SET d 4",
                        "KEYS *",
                        "KEYS d*",
                        "SCAN 0 TYPE list",
                        "DEL b c",
                        "RANDOMKEY"))
                .isEqualTo("[2, 1, OK, [b, c, d], [d], [0, [b]], 2, d]");
        assertThat(redis.commits()).isEqualTo(before + 1);
    }

    @Test
    void aTransactionCountsAndFlushesSeveralPages() {
        SessionClient client = filledWith(2_500);
        int before = redis.commits();

        assertThat(client.exec("MSET a 1 b 1 c 1 d 1 e 1 f 1 k1 1", "DEL k2 k3", "DBSIZE", "FLUSHDB", "SET z 1"))
                .isEqualTo("[OK, 2, 2504, OK, OK]");
        assertThat(redis.commits()).isEqualTo(before + 1);
        client.expect("KEYS * > [z]");
    }

    private SessionClient filledWith(int keys) {
        SessionClient client = redis.client();
        client.expect(IntStream.range(0, keys)
                .mapToObj(at -> " k" + at + " 0")
                .collect(Collectors.joining("", "MSET", " > OK")));
        return client;
    }
}
