package io.dotkv.redis.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the comparison with Valkey cannot show: waiting, steps and approximate trims. */
class StreamCommandsTest {

    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anEntryWakesAllReadersAndOneConsumerOfEachGroup(int database) {
        SessionClient producer = redis.client(0, database);
        producer.expect("""
                XADD s 1 f old > 1-0
                XGROUP CREATE s a $ > OK
                XGROUP CREATE s b $ > OK""");
        List<SessionClient> waiters = Stream.of(
                        "XREAD BLOCK 0 STREAMS s 9",
                        "XREADGROUP GROUP a first BLOCK 0 STREAMS s >",
                        "XREADGROUP GROUP a second BLOCK 0 STREAMS s >",
                        "XREADGROUP GROUP b first BLOCK 0 STREAMS s >",
                        "XREAD BLOCK 0 STREAMS s $",
                        "XREAD BLOCK 0 STREAMS none s $ $")
                .map(read -> blocked(database, read))
                .toList();

        producer.expect("XADD s 2 f new > 2-0");
        redis.pass(Duration.ofMillis(200));

        assertThat(waiters).map(SessionClient::hasReply).containsExactly(false, true, false, true, true, true);
        assertThat(waiters.stream().filter(SessionClient::hasReply).map(SessionClient::read))
                .containsOnly("[s, [[2-0, [f, new]]]]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDeletionEndsTheWaitOfAConsumerButNotOfAReader(int database) {
        SessionClient producer = redis.client(0, database);
        producer.expect("XGROUP CREATE s g $ MKSTREAM > OK");
        SessionClient reader = blocked(database, "XREAD BLOCK 3000 STREAMS s $");
        SessionClient consumer = blocked(database, "XREADGROUP GROUP g c BLOCK 0 STREAMS s >");

        producer.expect("DEL s > 1");

        assertThat(consumer.read()).startsWith("-NOGROUP No such key 's' or consumer group 'g'");
        assertThat(reader.hasReply()).isFalse();
        assertThat(reader.read()).isEqualTo("null");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReadInATransactionSeesItsEntriesAndDoesNotWait(int database) {
        String read = "XREADGROUP GROUP streams c BLOCK 0 STREAMS s >";

        assertThat(redis.client(0, database)
                        .exec("XADD s 1 f v", "XGROUP CREATE s streams 0", read, read, "XTRIM s MAXLEN 0"))
                .isEqualTo("[1-0, OK, [s, [[1-0, [f, v]]]], null, 1]");
    }

    @Test
    void anApproximateTrimRemovesWholeHundreds() {
        filled(0, 350).expect("""
                XTRIM s MAXLEN ~ 251 > 0
                XTRIM s MAXLEN ~ 0 LIMIT 199 > 100
                XTRIM s MAXLEN 240 > 10
                XTRIM s MINID ~ 299 > 90
                XTRIM s MAXLEN ~ 0 > 150
                XADD s 350-* f v > 350-1""");
    }

    @ParameterizedTest
    @CsvSource({"2, 11", "20, 29", "50, 74", "200, 299"})
    void anApproximateTrimStaysNearASmallThreshold(int threshold, int most) {
        SessionClient client = filled(0, threshold);
        IntSummaryStatistics lengths = new IntSummaryStatistics();
        for (int added = 0; added < 110; added++) {
            client.call("XADD s MAXLEN ~ " + threshold + " * f v");
            lengths.accept(Integer.parseInt(client.call("XLEN s")));
        }
        assertThat(List.of(lengths.getMin(), lengths.getMax())).containsExactly(threshold, most);
    }

    @Test
    void anApproximateTrimSparesFewLargeEntries() {
        SessionClient client = filled(0, 1);
        for (int length : List.of(1, 2, 3, 4, 2, 3, 4, 2)) {
            client.call("XADD large MAXLEN ~ 2 * f " + "v".repeat(1_500));
            client.expect("XLEN large > " + length);
        }
    }

    @Test
    void removalsOfMoreThanOneStepAreCompleted() {
        SessionClient client = filled(1, 8_010);
        for (String removal : List.of("XGROUP DESTROY s g > 1", "XGROUP DELCONSUMER s g c > 8010")) {
            client.expect("XGROUP CREATE s g 0 > OK\nXPENDING s g - + 1 > []");
            assertThat(client.call("XREADGROUP GROUP g c STREAMS s >")).endsWith("[8000-0, [f, v]]]]");
            assertThat(client.call("XREADGROUP GROUP g c STREAMS s >")).endsWith("[8010-0, [f, v]]]]");
            client.expect(removal);
        }

        client.expect("XPENDING s g - + 1 > []\nXTRIM s MAXLEN 1 > 8009\nXRANGE s - + > [[8010-0, [f, v]]]");
    }

    @Test
    void aReadWithoutAcknowledgementsKeepsItsEntriesWhenALaterStreamFails() {
        SessionClient consumer = redis.client();
        consumer.expect("XADD a 1 f v > 1-0\nXGROUP CREATE a g 0 > OK\nXGROUP CREATE b g 0 MKSTREAM > OK");
        redis.loseCommands(command ->
                command.verb().equals(Verbs.XREADGROUP) && command.key().bytes().equals(Bytes.utf8("b")));

        assertThat(consumer.call("XREADGROUP GROUP g c NOACK STREAMS a b > >")).isEqualTo("[a, [[1-0, [f, v]]]]");
        assertThat(consumer.call("XREADGROUP GROUP g c NOACK STREAMS a b > >")).startsWith("-UNKNOWN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"s $", "own# s $ $"})
    void readersShareOneRead(String streams) {
        List<SessionClient> readers = IntStream.range(0, 30)
                .mapToObj(at -> blocked(0, "XREAD BLOCK 0 STREAMS " + streams.replace("#", "" + at)))
                .toList();
        List<Command> sent = new ArrayList<>();
        redis.delayCommands(command -> !sent.add(command), Duration.ZERO);

        redis.client().expect("XADD s 1 f v > 1-0");

        assertThat(readers).map(SessionClient::read).containsOnly("[s, [[1-0, [f, v]]]]");
        assertThat(sent)
                .filteredOn(command -> command.verb().equals(Verbs.XREAD))
                .hasSizeBetween(1, 2);
    }

    @Test
    void aSharedReadKeepsTheIdsTheCountAndTheStreamsOfEachReader() {
        List<SessionClient> readers = Stream.of(
                        "STREAMS s 0", "STREAMS s 1", "COUNT 1 STREAMS s 0", "STREAMS s 1", "STREAMS t s 0 1")
                .map(rest -> blocked(0, "XREAD BLOCK 0 " + rest))
                .toList();

        redis.client().exec("XADD s 1 f v", "XADD s 2 f v", "XADD t 3 f v");

        assertThat(readers)
                .map(SessionClient::read)
                .containsExactly(
                        "[s, [[1-0, [f, v]], [2-0, [f, v]]]]",
                        "[s, [[2-0, [f, v]]]]",
                        "[s, [[1-0, [f, v]]]]",
                        "[s, [[2-0, [f, v]]]]",
                        "[t, [[3-0, [f, v]]], s, [[2-0, [f, v]]]]");
    }

    @Test
    void manyKeysArePolledTogetherAndALostWakeUpIsMadeUpFor() {
        redis.separateBuses();
        List<SessionClient> readers =
                Stream.generate(() -> redis.client(1, 0)).limit(200).toList();
        IntStream.range(0, 200).forEach(at -> readers.get(at).send("XREAD BLOCK 0 STREAMS s" + at + " $"));
        redis.pass(Duration.ofSeconds(3));
        int before = redis.operations(1);

        redis.client().expect("XADD s7 1 f v > 1-0");
        redis.pass(Duration.ofSeconds(2));

        assertThat(readers).filteredOn(SessionClient::hasReply).containsExactly(readers.get(7));
        assertThat(redis.operations(1) - before).isLessThan(30);
    }

    private SessionClient filled(int database, int entries) {
        SessionClient client = redis.client(0, database);
        client.exec(IntStream.rangeClosed(1, entries)
                .mapToObj(id -> "XADD s " + id + " f v")
                .toArray(String[]::new));
        return client;
    }

    private SessionClient blocked(int database, String read) {
        SessionClient client = redis.client(1, database);
        client.block(read);
        return client;
    }
}
