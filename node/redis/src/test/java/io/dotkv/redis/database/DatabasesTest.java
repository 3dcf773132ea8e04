package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DatabasesTest {
    private final SimulatedRedis redis = new SimulatedRedis();

    @AfterEach
    void close() {
        redis.close();
    }

    @Test
    void eachDatabaseHasItsOwnKeys() {
        List<Integer> numbers = List.of(0, 1, 2, 15);
        numbers.forEach(n -> redis.client(n, n).expect("MSET k " + n + " only" + n + " x > OK"));
        redis.client(0, 3).expect("SET k 3 > OK\nFLUSHDB > OK\nDBSIZE > 0\nSELECT 16 > -ERR DB index is out of range");
        for (int n : numbers) {
            SessionClient client = redis.client(n + 1, n);
            client.expect("GET k > " + n + "\nDBSIZE > 2\nKEYS o* > [only" + n + "]");
            String first = client.call("SCAN 0 COUNT 1");
            assertThat(client.call("SCAN " + first.substring(1, first.indexOf(','))))
                    .isEqualTo(first.endsWith("[k]]") ? "[0, [only" + n + "]]" : "[0, [k]]");
        }
        redis.client().expect("FLUSHALL > OK");
        numbers.forEach(n -> redis.client(0, n).expect("DBSIZE > 0"));
    }

    @Test
    void theLongestNameHoldsALargeCollectionThatExpires() {
        String key = "k".repeat(4_000);
        SessionClient client = redis.client(0, 2);
        client.expect("RPUSH " + key + " x".repeat(70) + " > 70\nPEXPIRE " + key + " 500 > 1\nDBSIZE > 1");
        redis.client().expect("DBSIZE > 0");
        redis.pass(Duration.ofSeconds(1));
        client.expect("DBSIZE > 0");
    }

    @Test
    void waitersAndWatchesSeeOnlyTheirDatabase() {
        SessionClient waiter = redis.client(0, 2);
        SessionClient watcher = redis.client(1, 3);
        waiter.block("BLPOP {t}q 0");
        watcher.expect("WATCH {t}q > OK");
        redis.client(2, 0).expect("RPUSH {t}q zero > 1\nSELECT 2 > OK\nRPUSH {t}q two > 1");
        redis.pass(Duration.ofMillis(100));
        assertThat(waiter.hasReply()).isTrue();
        assertThat(waiter.read()).isEqualTo("[{t}q, two]");
        assertThat(watcher.exec("LLEN {t}q", "INCR other")).isEqualTo("[0, 1]");
    }

    @Test
    void movingTheStrictDatabaseHidesKeysAndNeverMixesThem() {
        redis.client(0, 1).expect("SET k strict > OK\nSELECT 15 > OK\nSET k available > OK");
        assertThat(redis.client(0, 1).exec("INCR a", "INCR b"))
                .contains("CROSSSLOT", "dotkv cluster database 1 --ordinary");
        redis.moveStrictDatabase(15);
        assertThat(redis.client(0, 1).exec("GET k", "INCR b")).isEqualTo("[null, 1]");
        redis.client(1, 15).expect("GET k > strict\nFLUSHALL > OK\nSET s strict > OK");
        redis.moveStrictDatabase(-1);
        redis.client(2, 15).expect("KEYS * > [k]\nGET k > available\nFLUSHALL > OK");
        redis.moveStrictDatabase(1);
        redis.client(0, 1).expect("KEYS * > [s]");
    }

    @Test
    void aConnectionDoesNotGoOnWithOtherKeysUnderItsNumber() {
        SessionClient waiter = redis.client(0, 1);
        SessionClient bystander = redis.client(0, 2);
        waiter.block("BLPOP q 0");
        bystander.expect("INCR n > 1");
        redis.moveStrictDatabase(15);
        redis.client(0, 1).expect("RPUSH q job > 1");
        assertThat(waiter.read()).startsWith("-").contains("another number");
        waiter.send("LPOP q");
        bystander.expect("INCR n > 2\nSELECT 1 > OK\nLLEN q > 1");
        assertThat(waiter.hasReply()).isFalse();
    }
}
