package io.dotkv.redis.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.redis.FaultyStreams;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import io.dotkv.replication.CountingNodes;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Node a is the home, and the client is at node b. */
class ProgramForwarderTest {

    private static final String SCRIPT = "EVAL incr,get 1 {q}n";

    private final SimulatedRedis redis = new SimulatedRedis();
    private final SessionClient client = redis.client(1, 0);
    private final FaultyStreams lines = redis.lines(1);

    @AfterEach
    void close() {
        redis.close();
    }

    @Test
    void anotherNodeMakesOneCallForAProgramAndTheHomeForwardsNothing() {
        SessionClient atHome = redis.client(0, 0);
        List<Double> calls = Stream.of(atHome, atHome, client)
                .map(each -> {
                    redis.pass(Duration.ofSeconds(5));
                    CountingNodes.Cost before = redis.cost();
                    assertThat(each.call(SCRIPT)).doesNotStartWith("-");
                    assertThat(each.exec("INCR {q}n", "RPUSH {q}list a")).startsWith("[");
                    return redis.cost().since(before, 1).calls();
                })
                .toList();

        assertThat(lines.sentTo()).containsExactly("a", "a");
        assertThat(redis.operations(1)).isZero();
        assertThat(redis.lines(0).sentTo()).isEmpty();
        assertThat(calls.getLast()).as("calls to other storages").isEqualTo(calls.get(1));
        assertThat(List.of(redis.lines(0).counted(), lines.counted())).containsExactly(4, 2);
    }

    @Test
    void aNodeThatTakesAnotherForTheHomeSendsNothingOn() {
        lines.passOverTo("c");

        client.expect(SCRIPT + " > 1");
        assertThat(lines.sentTo()).containsExactly("c");
        assertThat(redis.lines(2).sentTo()).isEmpty();
    }

    @Test
    void theConnectionGoesOnAsIfTheTransactionHadRunAtItsNode() {
        SessionClient waiter = redis.client(1, 2);
        waiter.block("BLPOP jobs 0");

        assertThat(client.exec("SELECT 2", "RPUSH jobs a", "PING")).isEqualTo("[OK, 1, PONG]");
        assertThat(waiter.hasReply()).as("was served before the reply").isTrue();
        assertThat(client.session().database()).isEqualTo(2);
        client.expect("WAIT 2 0 > 1");
        assertThat(lines.sentTo()).hasSize(1);
    }

    @Test
    void watchedKeysTravelWithTheirTransaction() {
        client.expect("WATCH k > OK");
        assertThat(client.exec("INCR k")).isEqualTo("[1]");
        client.expect("WATCH k > OK");
        redis.client(2, 0).expect("INCR k > 2");

        assertThat(client.exec("SELECT 0", "INCR k")).isEqualTo("null");
        assertThat(lines.sentTo()).hasSize(2);
    }

    @Test
    void messagesGoOnceOverTheBusOfTheClientsNode() {
        SessionClient subscriber = redis.client(2, 0);
        subscriber.expect("SUBSCRIBE news > [subscribe, news, 1]");
        String large = "x".repeat(200_000);
        lines.hold(ToHome.Proceed.class::isInstance);

        send("INCR k", "PUBLISH news " + large, "PUBLISH news " + large, "PUBLISH news third");
        redis.pass(Duration.ofSeconds(1));
        assertThat(client.hasReply()).as("waits for room").isFalse();
        lines.release();
        assertThat(client.read()).isEqualTo("[1, 1, 1, 1]");
        client.expect("PUBLISH news last > 1");

        assertThat(Stream.generate(subscriber::read).limit(4).map(line -> line.replace(large, "large")))
                .containsExactly(
                        "[message, news, large]",
                        "[message, news, large]",
                        "[message, news, third]",
                        "[message, news, last]");
        assertThat(subscriber.hasReply()).isFalse();
    }

    @Test
    void programsThatConcernTheirNodeOrTakeNoLatchesStay() {
        assertThat(client.exec("INCR k", "PUBSUB NUMPAT")).isEqualTo("[1, 0]");
        assertThat(client.exec(Stream.generate(() -> "SET k " + "x".repeat(900_000))
                        .limit(5)
                        .toArray(String[]::new)))
                .startsWith("[OK");
        assertThat(client.exec("INCR n", "SELECT 2", "INCR n")).isEqualTo("[1, OK, 1]");
        client.expect("SELECT 1 > OK\n" + SCRIPT + " > 1");
        client.expect("SELECT 0 > OK");
        client.session().protocol(3);
        client.expect("SUBSCRIBE news > [subscribe, news, 1]\n" + SCRIPT + " > 1");

        assertThat(lines.sentTo()).isEmpty();
    }

    @Test
    void withoutATicketAProgramWhoseLineBreaksIsUnknownAndNeverRunsAgain() {
        lines.issueNoTickets();
        lines.hold(FromHome.Ended.class::isInstance);
        client.send(SCRIPT);
        redis.pass(Duration.ofMillis(50));
        lines.breakAll();

        assertThat(client.read()).startsWith("-UNKNOWN").contains("node a");
        lines.release();
        client.expect(SCRIPT + " > 2");
        assertThat(lines.sentTo()).as("the next one stays").hasSize(1);
        redis.pass(Duration.ofSeconds(1));
        client.expect(SCRIPT + " > 3");
        assertThat(lines.sentTo()).hasSize(2);
    }

    @Test
    void aProgramThatOnlyReadsRunsAgain() {
        lines.hold(FromHome.Ended.class::isInstance);
        send("GET {q}a", "LLEN {q}b");
        redis.pass(Duration.ofMillis(50));
        lines.breakAll();

        assertThat(client.read()).isEqualTo("[null, 0]");
    }

    @Test
    void withoutTicketsOnlyTheProgramThatWasSentToASilentHomeIsUnknown() {
        lines.issueNoTickets();
        client.expect(SCRIPT + " > 1");
        lines.hold(_ -> true);
        client.send(SCRIPT);
        redis.pass(Duration.ofMillis(700));
        SessionClient later = redis.client(1, 0);
        later.send(SCRIPT);
        lines.hold(_ -> false);
        lines.passOverTo("c");
        redis.pass(Duration.ofMillis(150));

        assertThat(client.hasReply() && later.hasReply()).isTrue();
        assertThat(client.read()).startsWith("-UNKNOWN");
        assertThat(later.read()).isEqualTo("2");
        assertThat(lines.sentTo()).containsExactly("a", "a", "c");
    }

    @Test
    void aLineThatIsStuckIsGivenUpAlthoughTheHomesStorageResponds() {
        client.expect(SCRIPT + " > 1");
        lines.hold(_ -> true);
        client.send(SCRIPT);
        redis.pass(Duration.ofMillis(700));

        redis.client(1, 0).expect(SCRIPT + " > 2");
        assertThat(client.hasReply()).isFalse();
        assertThat(client.read()).isEqualTo("3");
    }

    @Test
    void aProgramThatArrivesLateIsRefusedAndSentAgain() {
        lines.hold(ToHome.Run.class::isInstance);
        client.send(SCRIPT);
        redis.pass(Duration.ofMillis(1_100));
        lines.release();

        assertThat(client.read()).isEqualTo("1");
        assertThat(lines.sentTo()).hasSize(2);
    }

    @Test
    void aHomeThatStopsEndsItsProgramsAndRefusesFurtherOnes() {
        redis.delayCommands(command -> command.verb().name().equals("incr"), Duration.ofMillis(200));
        client.send(SCRIPT);
        redis.pass(Duration.ofMillis(50));
        var finished = redis.host(0).finish();

        assertThat(finished).isNotDone();
        assertThat(client.read()).isEqualTo("1");
        assertThat(finished).isDone();
        client.expect(SCRIPT + " > 2");
        assertThat(redis.operations(1)).isPositive();
    }

    @Test
    void aHomeWithOtherSettingsRefusesAProgram() {
        lines.hold(ToHome.Run.class::isInstance);
        client.send(SCRIPT);
        redis.pass(Duration.ofMillis(10));
        redis.moveStrictDatabase(5);
        lines.release();

        assertThat(client.read()).isEqualTo("1");
        assertThat(redis.operations(0)).isZero();
    }

    /** Sends a transaction, and does not wait for the reply of its {@code EXEC}. */
    private void send(String... commands) {
        client.expect("MULTI > OK");
        Stream.of(commands).forEach(command -> assertThat(client.call(command)).isEqualTo("QUEUED"));
        client.send("EXEC");
    }
}
