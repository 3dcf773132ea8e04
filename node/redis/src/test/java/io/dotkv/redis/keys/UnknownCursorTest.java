package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnknownCursorTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    /** A long search would return such a cursor as a negative number, which the next command refuses. */
    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775808", "18446744073709551615"})
    void aCursorWithTheHighestBitBeginsAgainWithoutASearch(String cursor) {
        SessionClient client = redis.client();
        client.expect("MSET a 1 b 2 > OK");
        String first = client.call("SCAN 0");
        int operations = redis.operations(0);
        assertThat(client.call("SCAN " + cursor)).isEqualTo(first);
        assertThat(redis.operations(0) - operations).isOne();
    }
}
