package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class FlushOrderTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @Test
    void aSmallDatabaseIsEmptiedBeforeALargeOneWithALowerNumber() {
        SessionClient large = redis.client();
        SessionClient small = redis.client(1, 5);
        large.expect(IntStream.range(0, 80)
                .mapToObj(number -> " " + "k".repeat(1_000) + number + " v")
                .collect(Collectors.joining("", "MSET", " > OK")));
        small.expect("SET k old > OK");
        redis.delayCommands(command -> command.key().bytes().length() > 1_000, Duration.ofSeconds(1));
        large.send("FLUSHALL");
        redis.pass(Duration.ofMillis(500));
        small.expect("GET k > null\nSET k new > OK");
        assertThat(large.read()).isEqualTo("OK");
        large.expect("DBSIZE > 0");
        small.expect("GET k > new");
    }
}
