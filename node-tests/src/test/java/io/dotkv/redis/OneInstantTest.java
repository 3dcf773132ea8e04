package io.dotkv.redis;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No key expires in the middle of a script or a transaction. */
@Tag("integration")
class OneInstantTest {
    private static final String LIMITER = """
            local began = redis.call('time')
            redis.call('set', KEYS[1], 0, 'px', 1, 'nx')
            for i = 1, 5 do redis.call('incr', KEYS[1]) end
            return {redis.call('pttl', KEYS[1]), redis.call('time')[2] - began[2]}""";

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theKeyOfARateLimiterKeepsItsExpiryInAScript(int database) {
        for (int round = 0; round < 30; round++) {
            try (RespClient client = RedisNodes.shared().client(round % 3)) {
                client.call("SELECT", database);

                assertThat(client.text("EVAL", LIMITER, 1, "instant:script")).matches("\\[[01], 0]");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, instant:multi", "0, instant:other", "1, instant:multi"})
    void theKeyOfARateLimiterKeepsItsExpiryInATransaction(int database, String between) {
        for (int round = 0; round < 30; round++) {
            try (RespClient client = RedisNodes.shared().client(round % 3)) {
                client.call("SELECT", database);
                client.call("MULTI");
                client.call("SET", "instant:multi", 0, "PX", 1, "NX");
                client.call("EXISTS", between, between);
                client.call("INCR", "instant:multi");
                client.call("PTTL", "instant:multi");

                assertThat(((List<?>) requireNonNull(client.call("EXEC"))).getLast())
                        .asString()
                        .matches("[01]");
            }
        }
    }
}
