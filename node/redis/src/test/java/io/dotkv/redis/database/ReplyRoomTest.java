package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.MemoryAccount;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Others have taken the memory for replies at all nodes. Node 0 is the home, and the list is too large to be free. */
final class ReplyRoomTest {
    private static final String JOB = "j".repeat(600_000);

    private final SimulatedRedis redis = new SimulatedRedis();
    private final SessionClient other = redis.client();
    private final List<MemoryAccount> accounts = IntStream.range(0, 3)
            .mapToObj(node -> redis.client(node, 0)
                    .session()
                    .databases()
                    .settings()
                    .memory()
                    .replies())
            .toList();
    private final List<MemoryAccount.Reservation> ofOthers =
            accounts.stream().map(account -> account.new Reservation()).toList();

    @BeforeEach
    void fill() {
        other.expect("RPUSH q " + JOB + " " + JOB + " last > 3");
        ofOthers.forEach(each -> each.resize(accounts.getFirst().maxBytes() + 1));
    }

    @AfterEach
    void allReservationsReturn() {
        makeRoom();
        assertThat(accounts).allMatch(account -> account.heldBytes() == 0 && account.waiters() == 0);
        redis.close();
    }

    private void makeRoom() {
        ofOthers.forEach(MemoryAccount.Reservation::release);
        redis.pass(Duration.ofSeconds(1));
    }

    private static String read(SessionClient client) {
        return client.read().replace(JOB, "job");
    }

    private void assertWaits(SessionClient client) {
        redis.pass(Duration.ofSeconds(10));
        assertThat(client.hasReply()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPopWaitsBeforeItHasAnyEffectAndItsPipelineKeepsItsOrder(int node) {
        SessionClient client = redis.client(node, 0);
        List.of("PING", "INCR n", "LPOP q 2", "INCR n").forEach(client::send);
        assertThat(List.of(read(client), read(client))).containsExactly("PONG", "1");

        assertWaits(client);
        other.expect("LLEN q > 3\nGET n > 1");
        makeRoom();

        assertThat(List.of(read(client), read(client))).containsExactly("[job, job]", "2");
        other.expect("LRANGE q 0 -1 > [last]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aTransactionWaitsWithoutItsLatchesAndTakesEffectOnce(int node) {
        SessionClient client = redis.client(node, 0);
        client.expect("MULTI > OK\nINCR n > QUEUED\nLPOP q > QUEUED\nLPOP q > QUEUED");
        client.send("EXEC");

        assertWaits(client);
        other.expect("LLEN q > 3\nINCR n > 1");
        makeRoom();

        assertThat(read(client)).isEqualTo("[2, job, job]");
        other.expect("LRANGE q 0 -1 > [last]\nGET n > 2");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aTransactionAfterWatchPassesThoseWhoMayWaitForItsLatches(int node) {
        SessionClient client = redis.client(node, 0);
        client.expect("WATCH n > OK");

        assertThat(client.exec("INCR n", "LPOP q 2").replace(JOB, "job")).isEqualTo("[1, [job, job]]");
    }

    @Test
    void aBlockingPopWaitsTooAndLosesNoJob() {
        SessionClient client = redis.client(1, 0);
        client.send("BLMPOP 0 1 q LEFT COUNT 2");

        assertWaits(client);
        makeRoom();

        assertThat(read(client)).isEqualTo("[q, [job, job]]");
        other.expect("LLEN q > 1");
    }

    @Test
    void afterAMinuteAPopIsRefusedAndHasDoneNothing() {
        SessionClient client = redis.client();
        client.send("LPOP q 2");
        redis.pass(Duration.ofSeconds(61));

        assertThat(read(client)).startsWith("-TRYAGAIN");
        other.expect("LLEN q > 3");
    }
}
