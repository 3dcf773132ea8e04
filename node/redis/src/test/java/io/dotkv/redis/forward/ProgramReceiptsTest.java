package io.dotkv.redis.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.redis.FaultyStreams;
import io.dotkv.redis.Request;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node a is the home, and the line from the client's node b breaks. */
class ProgramReceiptsTest {

    private static final String SCRIPT = "EVAL incr,get 1 {q}n";
    private static final String LONG_PUSH = "RPUSH q" + " x".repeat(30_000);
    private static final Duration MOMENT = Duration.ofMillis(50);

    private final SimulatedRedis redis = new SimulatedRedis();
    private final SessionClient client = redis.client(1, 0);
    private final FaultyStreams lines = redis.lines(1);

    @AfterEach
    void close() {
        redis.close();
    }

    @Test
    void theConnectionGoesOnAsIfTheAnswerHadArrived() {
        SessionClient waiter = redis.client(1, 0);
        waiter.block("BLPOP jobs 0");
        client.expect("WATCH jobs > OK");

        assertThat(execLosing(FromHome.Ended.class, "RPUSH jobs a", "SELECT 2")).isEqualTo("[1, OK]");

        assertThat(waiter.hasReply()).isTrue();
        assertThat(client.session().database()).isEqualTo(2);
        client.expect("WAIT 2 0 > 1");
    }

    @ParameterizedTest
    @CsvSource({"65536,'[1, xxx'", "200000,-UNKNOWN"})
    void onlyALargeReplyIsUnknown(int bytes, String beginning) {
        client.expect("SET large " + "x".repeat(bytes) + " > OK");

        assertThat(execLosing(FromHome.Ended.class, "INCR n", "GET large")).startsWith(beginning);

        client.expect("GET n > 1");
    }

    @Test
    void aPipelineEndsBeforeItsRepliesExceedItsReceipt() {
        String large = "x".repeat(64 << 10);
        client.expect("SET {q}large " + large + " > OK");
        lines.hold(FromHome.Ended.class::isInstance);
        sendTogether(client, SCRIPT, "EVAL get 1 {q}large", "EVAL get 1 {q}large", SCRIPT);
        redis.pass(MOMENT);

        lines.breakAll();

        assertThat(Stream.generate(client::read).limit(4).map(reply -> reply.replace(large, "large")))
                .containsExactly("1", "large", "large", "2");
    }

    @ParameterizedTest
    @CsvSource({"INCR n,true", "INCR n,false", "GET n,true", "GET n,false"})
    void eachMessageIsPublishedOnce(String command, boolean haveMessagesArrived) {
        SessionClient subscriber = redis.client(2, 0);
        subscriber.expect("SUBSCRIBE news > [subscribe, news, 1]");
        lines.hold(
                each -> each instanceof FromHome.Ended || (!haveMessagesArrived && each instanceof FromHome.Relayed));

        assertThat(execAndBreak(command, "PUBLISH news a", "PUBLISH news b")).endsWith(", 1, 1]");

        client.expect("PUBLISH news c > 1");
        assertThat(Stream.generate(subscriber::read).limit(3))
                .containsExactly("[message, news, a]", "[message, news, b]", "[message, news, c]");
    }

    @Test
    void aProgramWhoseMessagesHadToLeaveDoesNotRunAgain() {
        assertThat(execLosing(FromHome.Ended.class, "GET n", "PUBLISH news " + "x".repeat(300_000)))
                .startsWith("-UNKNOWN");
    }

    @Test
    void aCancelledScriptFailsNoOtherOfItsCommit() {
        List<SessionClient> all = List.of(redis.client(0, 0), client, redis.client(2, 0), redis.client(0, 0));
        client.expect("GET {q}n > null");
        redis.delayCommands(command -> command.verb().name().equals("incr"), MOMENT.multipliedBy(6));
        for (SessionClient each : all) {
            sendTogether(each, SCRIPT, SCRIPT);
            redis.pass(MOMENT);
        }

        lines.breakAll();

        assertThat(all.stream().flatMap(each -> Stream.of(each.read(), each.read())))
                .containsExactlyInAnyOrder("1", "2", "3", "4", "5", "6", "7", "8");
        redis.pass(Duration.ofSeconds(3));
        client.expect("GET {q}n > 8");
        assertThat(redis.commits())
                .as("two of the first client, one undone, two reruns, two alone")
                .isEqualTo(7);
    }

    @Test
    void aProgramThatListsKeysGetsItsReply() {
        assertThat(execLosing(FromHome.Ended.class, "INCR n", "DBSIZE", "INCR n"))
                .isEqualTo("[1, 1, 2]");

        client.expect("GET n > 2");
    }

    @Test
    void aProgramThatSpillsGetsItsReply() {
        assertThat(execLosing(FromHome.Ended.class, "INCR n", LONG_PUSH, "INCR n"))
                .isEqualTo("[1, 30000, 2]");

        client.expect("GET n > 2");
    }

    @Test
    void aProgramWithSeveralCommitsRunsAgainUntilItsTicketIsWaived() {
        redis.refuseSpills();
        assertThat(execLosing(FromHome.Waive.class, "INCR n", LONG_PUSH, "INCR n"))
                .isEqualTo("[1, 30000, 2]");
    }

    @Test
    void aProgramWithSeveralCommitsIsUnknownAfterwards() {
        redis.refuseSpills();
        assertThat(execLosing(FromHome.Ended.class, "INCR n", LONG_PUSH, "INCR n"))
                .startsWith("-UNKNOWN");

        client.expect("GET n > 2");
    }

    @ParameterizedTest
    @CsvSource({"1,SET a 1", "2,SET a 1", "2,MSET {t}a 1 {t}b 2"})
    void aProgramWritesInNoOtherDatabaseBeforeItsTicketIsWaived(int database, String write) {
        SessionClient other = redis.client(0, database);
        other.expect(write + " > OK");
        lines.hold(ToHome.Waived.class::isInstance);
        send("GET n", "FLUSHALL");
        redis.pass(Duration.ofSeconds(4));

        assertThat(client.read()).contains("has not answered");
        assertThat(other.call("DBSIZE")).isNotEqualTo("0");

        lines.release();
        assertThat(client.exec("GET n", "FLUSHALL")).isEqualTo("[null, OK]");
        other.expect("DBSIZE > 0");
    }

    @Test
    void aLongCommandTakesEffectOnceWhicheverStepIsUndone() {
        redis.refuseSpills();
        String push = "RPUSH list" + " x".repeat(17_000);
        redis.undoCommitAfter(0);
        assertThat(client.call(push)).isEqualTo("17000");

        redis.undoCommitAfter(1);
        assertThat(client.call(push)).isEqualTo("34000");
    }

    @ParameterizedTest
    @CsvSource({"GET n,[null]", "INCR n,[1]"})
    void aProgramRunsAgainIfAReplacedHomeAnswersWithAFault(String command, String reply) {
        redis.loseCommands(_ -> true);
        lines.hold(FromHome.Ended.class::isInstance);
        send(command);
        redis.pass(MOMENT);
        redis.loseCommands(_ -> false);

        lines.passOverTo("c");
        lines.release();

        assertThat(client.read()).isEqualTo(reply);
        assertThat(lines.sentTo()).containsExactly("a", "c");
    }

    /** The client's node still takes the stopping node for the home. */
    @Test
    void aProgramRunsAgainIfItsHostStopsWhileItWaits() {
        lines.hold(FromHome.Ended.class::isInstance);
        redis.delayCommands(command -> command.verb().name().equals("incr"), MOMENT.multipliedBy(2));
        send("INCR n");
        redis.pass(MOMENT);
        redis.stopHosts();
        redis.loseCommands(_ -> true);
        redis.pass(MOMENT.multipliedBy(2));
        redis.loseCommands(_ -> false);

        lines.release();

        assertThat(client.read()).isEqualTo("[1]");
    }

    private String execLosing(Class<?> lost, String... commands) {
        lines.hold(lost::isInstance);
        return execAndBreak(commands);
    }

    private String execAndBreak(String... commands) {
        send(commands);
        redis.pass(MOMENT);
        assertThat(client.hasReply()).isFalse();
        lines.breakAll();
        return client.read();
    }

    private void send(String... commands) {
        client.expect("MULTI > OK");
        Stream.of(commands).forEach(command -> assertThat(client.call(command)).isEqualTo("QUEUED"));
        client.send("EXEC");
    }

    private static void sendTogether(SessionClient from, String... lines) {
        for (String line : lines) {
            from.session()
                    .submit(new Request(
                            Stream.of(line.split(" ")).map(Bytes::utf8).toList()));
        }
        from.session().dispatch();
    }
}
