package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseCopyTest {
    private final SimulatedRedis redis = new SimulatedRedis();

    @AfterEach
    void close() {
        redis.close();
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "3, 2", "2, 1", "1, 0"})
    void aKeyGoesToAnotherDatabaseWithItsExpiry(int from, int to) {
        SessionClient source = redis.client(0, from);
        source.expect("""
                MOVE k TO > 0
                RPUSH k a b > 2
                EXPIRE k 100 > 1
                COPY k c DB TO > 1
                MOVE k TO > 1
                SETNX k new > 1
                MOVE k TO > 0
                COPY k c DB TO > 0
                COPY k c DB TO REPLACE > 1
                GET k > new
                """.replace("TO", Integer.toString(to)));
        redis.client(1, to).expect("LRANGE k 0 -1 > [a, b]\nTTL k > 100\nGET c > new\nTTL c > -1");
        source.expect("MOVE k " + from + " > -ERR source and destination objects are the same");
        assertThat(source.exec("COPY k k DB " + to)).startsWith(from == 1 || to == 1 ? "-EXECABORT" : "[0]");
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "2, 1", "1, 2"})
    void aMoveLosesAndDoublesNothingBesideAnotherClient(int from, int to) {
        SessionClient mover = redis.client(0, from);
        SessionClient rival = redis.client(1, from);
        SessionClient target = redis.client(2, to);
        for (int round = 0; round < 12; round++) {
            String key = "k" + round;
            mover.expect("RPUSH " + key + " a > 1");
            mover.send("MOVE " + key + " " + to);
            redis.pass(Duration.ofNanos(round * 100_000L));
            boolean pops = round % 2 == 0;
            String reply = rival.call(pops ? "LPOP " + key : "RPUSH " + key + " b");
            assertThat(mover.read()).isEqualTo(reply.equals("a") ? "0" : "1");
            assertThat(Integer.parseInt(mover.call("LLEN " + key)) + Integer.parseInt(target.call("LLEN " + key)))
                    .isEqualTo(!pops ? 2 : reply.equals("a") ? 0 : 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2, k", "2, 0, {t}k", "3, 2, {t}k"})
    void aMoveIsOneCommitThatCanRunAgainAndWakesWaiters(int from, int to, String key) {
        SessionClient mover = redis.client(0, from);
        SessionClient target = redis.client(0, to);
        mover.expect("RPUSH " + key + " a > 1");
        redis.undoCommitAfter(0);
        target.block("BLPOP " + key + " 0");
        int before = redis.commits();

        mover.expect("MOVE " + key + " " + to + " > 1");

        assertThat(redis.commits()).as("the undone one and its repetition").isEqualTo(before + 2);
        assertThat(target.hasReply()).isTrue();
        assertThat(target.read()).isEqualTo("[" + key + ", a]");
        mover.expect("EXISTS " + key + " > 0");
    }

    @Test
    void movesInOppositeDirectionsDoNotWaitForEachOther() {
        SessionClient up = redis.client(0, 2);
        SessionClient down = redis.client(1, 3);
        up.expect("SET k v > OK");
        up.send("MOVE k 3");
        down.send("MOVE k 2");
        redis.pass(Duration.ofMillis(100));
        assertThat(up.hasReply() && down.hasReply()).isTrue();
        assertThat(up.read()).isEqualTo("1");
    }
}
