package io.dotkv.redis.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class FlushTest {
    /** So many keys give each lane of a flush more than one page. */
    private static final int ABANDONED = 6_000;

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    private final SessionClient client = redis.client();

    @Test
    void anEmptyClusterCostsOneOperationAndNoCursor() {
        client.expect("FLUSHALL > OK");
        int operations = redis.operations(0);
        long cursors = redis.cursors();
        client.expect("FLUSHALL > OK");
        assertThat(redis.operations(0) - operations).isOne();
        assertThat(redis.cursors() - cursors).isZero();
    }

    @Test
    void aSmallClusterOpensCursorsOnlyWhereItsKeysAre() {
        client.expect("FLUSHALL > OK\nSELECT 5 > OK\nMSET a 1 b 2 > OK");
        int operations = redis.operations(0);
        long cursors = redis.cursors();
        client.expect("FLUSHALL > OK");
        assertThat(redis.operations(0) - operations).isEqualTo(2);
        assertThat(redis.cursors() - cursors).isLessThanOrEqualTo(2 * 3);
        client.expect("DBSIZE > 0");
    }

    @Test
    void eachDatabaseIsFlushedAgainAfterItWasFoundEmpty() {
        for (int database = 0; database < DatabaseKeys.COUNT; database++) {
            redis.client(database, database).expect("FLUSHALL > OK\nSET k v > OK\nFLUSHALL ASYNC > OK\nGET k > null");
        }
    }

    @Test
    void aLargeFlushHasNoLimitOfTime() {
        fillSeveralPages();
        redis.delayNextAnswerOfCommands(Duration.ofMinutes(11));
        client.send("FLUSHDB");
        redis.pass(Duration.ofMinutes(11));
        assertThat(client.read()).isEqualTo("OK");
        client.expect("DBSIZE > 0");
    }

    @Test
    void theKeysOfOneTagAreFlushedUnderItsLatch() {
        client.expect(IntStream.range(0, 800)
                .mapToObj(number -> " {t}" + number + " v")
                .collect(Collectors.joining("", "MSET", " > OK")));
        redis.client(1, 0).expect("FLUSHDB > OK\nDBSIZE > 0");
    }

    @Test
    void aWatchEndsOnlyIfItsKeyExisted() {
        SessionClient other = redis.client(1, 0);
        client.expect("SET k v > OK\nWATCH k > OK");
        other.expect("WATCH absent > OK");
        redis.client(2, 0).expect("FLUSHALL > OK");
        assertThat(client.exec("INCR k")).isEqualTo("null");
        assertThat(other.exec("INCR absent")).isEqualTo("[1]");
    }

    @Test
    void aTransactionFlushesItsOwnEarlierWrites() {
        client.expect("FLUSHALL > OK");
        assertThat(client.exec("SET a 1", "INCRBY n 5", "FLUSHALL", "INCR n", "GET a"))
                .isEqualTo("[OK, 5, OK, 1, null]");
    }

    @Test
    void aLostDeleteFailsTheFlush() {
        client.expect("SET k v > OK");
        redis.loseCommands(command -> command.verb().equals(Verbs.DEL));
        assertThat(client.call("FLUSHDB")).startsWith("-");
    }

    @Test
    void anAbandonedFlushSparesWhatIsWrittenAfterwards() {
        abandonAFlush();

        fill(ABANDONED);
        redis.pass(Duration.ofMinutes(1));

        redis.client().expect("DBSIZE > " + ABANDONED);
    }

    @Test
    void aSlowCallHoldsBackOnlyTheLaterPagesOfItsLane() {
        abandonAFlush();

        assertThat(Integer.parseInt(redis.client().call("DBSIZE"))).isBetween(1, ABANDONED / 4);
    }

    @Test
    void aLostCallFailsALargeFlush() {
        fillSeveralPages();
        redis.loseCommands(PartitionFlush::is);

        assertThat(client.call("FLUSHDB")).startsWith("-");
    }

    /** The client leaves while the flush waits for the answer to its first deletes. */
    private void abandonAFlush() {
        fill(ABANDONED);
        redis.delayNextAnswerOfCommands(Duration.ofSeconds(30));
        client.send("FLUSHDB");
        redis.pass(Duration.ofSeconds(1));
        client.disconnect();
    }

    private void fillSeveralPages() {
        fill(3_000);
    }

    private void fill(int keys) {
        SessionClient writer = redis.client();
        for (int first = 0; first < keys; first += 100) {
            writer.expect(IntStream.range(first, first + 100)
                    .mapToObj(number -> " k" + number + " v")
                    .collect(Collectors.joining("", "MSET", " > OK")));
        }
    }
}
