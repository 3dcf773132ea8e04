package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client of one node keeps copies of keys that a client of another node changes. */
@Tag("integration")
final class TrackingTest {

    private final RedisNodes nodes = RedisNodes.shared();
    private final RespClient client = nodes.client(0);
    private final RespClient other = nodes.client(1);

    @AfterEach
    void disconnect() {
        client.close();
        other.close();
    }

    private final List<String> invalidated = new ArrayList<>();

    /** Returns the reply, and notes the invalidations before it. */
    private String call(String command) {
        client.send((Object[]) command.split(" ", -1));
        String next = String.valueOf(client.read());
        for (; next.startsWith("[invalidate"); next = String.valueOf(client.read())) {
            invalidated.add(next);
        }
        return next;
    }

    private void track(int database, String options) {
        other.call("SELECT", database);
        call("SELECT " + database);
        call("HELLO 3");
        assertThat(call("CLIENT TRACKING " + options)).isEqualTo("OK");
    }

    private void await(String key) {
        String last;
        do {
            last = String.valueOf(client.read());
            invalidated.add(last);
        } while (!last.contains(key) && !last.contains("null"));
    }

    /** The client reads again only after an invalidation, so a missing one would leave it waiting. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aCopyFollowsConcurrentWritesADeletionAndAnExpiry(int database) {
        track(database, "ON");
        for (int round = 1; round <= 40; round++) {
            other.send("INCR", "{t}copied");
            follow(Integer.toString(round));
            other.read();
        }
        other.call("DEL", "{t}copied");
        await("{t}copied");
        follow("null");
        other.call("SET", "{t}copied", 1, "PX", 100);
        follow("null");
    }

    private void follow(String value) {
        while (!call("GET {t}copied").equals(value)) {
            await("{t}copied");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void noReplicaTellsAClientOfItsOwnWrite(int database) {
        String prefix = "{loop" + database + "}";
        track(database, "ON BCAST NOLOOP PREFIX " + prefix);
        call("HSET " + prefix + "own a 1 b 2");
        other.call("SET", "unrelated", 1);
        other.call("SET", "unrelated", 2);
        call("PING");
        assertThat(invalidated).noneMatch(message -> message.contains("own") || message.contains("unrelated"));

        other.call("HSET", prefix + "own", "a", 2);
        await(prefix + "own");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theExpiryOfAFieldInvalidatesItsHash(int database) {
        track(database, "ON");
        other.call("HSET", "tracked-hash", "a", 1, "b", 2);
        other.call("HPEXPIRE", "tracked-hash", 300, "FIELDS", 1, "a");
        while (!call("HLEN tracked-hash").equals("1")) {
            await("tracked-hash");
        }
    }

    @Test
    void aFullTableInvalidatesItsOldestKeyAndHasOnlyTheKeysThatWereOptedIn() {
        track(0, "ON OPTIN");
        call("GET untracked");
        Stream.of("CLIENT CACHING YES", "MULTI", "GET {t}oldest", "GET {t}newest", "EXEC")
                .forEach(this::call);
        call("CONFIG SET tracking-table-max-keys 1");
        call("CONFIG SET tracking-table-max-keys 1000000");

        assertThat(invalidated).isNotEmpty().isSubsetOf("[invalidate, [{t}oldest]]", "[invalidate, null]");
    }

    @Test
    void aBlockedClientHearsOfALargeCollection() {
        other.call(Stream.concat(
                        Stream.of("SADD", "tracked-set"),
                        IntStream.range(0, 200).boxed())
                .toArray());
        track(0, "ON");
        call("SCARD tracked-set");
        client.send("BLPOP", "tracked-nothing", 0);

        other.call("SREM", "tracked-set", 7);

        await("tracked-set");
    }

    @Test
    void whenANodeEndsTrackingConnectionsAreClosedAndSentinelClientsSwitch() throws IOException {
        try (RedisNodes two = RedisNodes.start(2);
                RespClient tracking = two.client(1);
                RespClient target = two.client(1);
                RespClient asking = two.client(0);
                RespClient sentinel = two.client(1)) {
            asking.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "shop");
            // The confirmation shows that the other node has heard all that this one had to tell.
            asking.call("SUBSCRIBE", "any");
            Until.isTrue(
                    Duration.ofMinutes(1),
                    "the nodes know each other",
                    () -> sentinel.text("SENTINEL", "SENTINELS", "any").contains("sentinel")
                            && tracking.text("CLIENT", "TRACKING", "ON", "REDIRECT", target.text("CLIENT", "ID"))
                                    .equals("OK"));
            sentinel.call("SUBSCRIBE", "+switch-master");
            sentinel.call("PSUBSCRIBE", "+s[l]ave");
            String former = "127.0.0.1 " + two.node(0).redisPort();
            String master = "127.0.0.1 " + two.node(1).redisPort();

            two.node(0).close();

            assertThat(tracking.rest()).isEmpty();
            assertThat(target.rest()).isEmpty();
            assertThat(sentinel.read())
                    .isEqualTo(List.of("message", "+switch-master", "shop " + former + " " + master));
            assertThat(sentinel.read()).asString().endsWith(former + " @ shop " + master + "]");
        }
    }
}
