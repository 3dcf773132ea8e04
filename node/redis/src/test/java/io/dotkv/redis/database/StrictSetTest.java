package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import io.dotkv.replication.CountingNodes.Cost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StrictSetTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    private final SessionClient client = redis.client(0, 1);

    /** The mean over the three coordinators, for a key that was written before. */
    private Cost costOf(String command) {
        client.expect("SET k v > OK");
        redis.pass(Duration.ofMillis(1));
        Cost before = redis.cost();
        for (int node = 0; node < 3; node++) {
            redis.client(node, 1).expect(command + " > OK");
            redis.pass(Duration.ofMillis(1));
        }
        Cost cost = redis.cost().since(before, 3);
        System.out.println(command + ": " + cost);
        return cost;
    }

    @Test
    void anUnconditionalSetCostsWhatAStrictPutDoes() {
        for (String command : List.of("SET k w", "SET k w EX 100")) {
            Cost cost = costOf(command);
            assertThat(cost.calls()).as("calls to other nodes").isLessThanOrEqualTo(2.7);
            assertThat(cost.reads()).as("reads of engines").isLessThanOrEqualTo(command.contains("EX") ? 3 : 1);
        }
        assertThat(costOf("SET k w XX").calls()).isGreaterThan(3.6);
    }

    @Test
    void itReplacesAnyKindAndItsExpiry() {
        client.expect("""
                SADD k a > 1
                EXPIRE k 100 > 1
                SET k v > OK
                TTL k > -1
                SET k w EX 50 > OK
                SET k x KEEPTTL > OK
                TTL k > 50
                SET k y NX > null
                SET k y GET > x
                """);
    }

    @Test
    void oneThatFailsLeavesTheKeyAsItWas() {
        client.expect("SET k v > OK");
        assertThat(client.call("SET k w EX 0")).startsWith("-ERR invalid expire time");
        client.expect("GET k > v");
    }

    @Test
    void itAbortsATransactionThatWatchesTheKey() {
        client.expect("SET k v > OK");
        client.expect("WATCH k > OK");
        redis.client(1, 1).expect("SET k v > OK");
        assertThat(client.exec("GET k")).isEqualTo("null");
    }
}
