package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that exceed what one write or one answer of a replica takes. Redis has no such limits. */
@Tag("integration")
class BeyondLimitsTest {

    private static final int MANY = 16_500;
    private static final int MIB = 1 << 20;
    private static final String KEY = "beyond";

    @AutoClose
    private final RespClient client = RedisNodes.shared().client(1);

    @AfterEach
    void delete() {
        client.call("DEL", KEY);
    }

    private static Object[] many(String verb, IntFunction<Stream<Object>> words) {
        return Stream.concat(
                        Stream.of(verb, KEY), IntStream.range(0, MANY).boxed().flatMap(words::apply))
                .toArray();
    }

    private static List<?> listOf(RespClient from, Object... words) {
        return (List<?>) Objects.requireNonNull(from.call(words));
    }

    @Test
    void aScriptTrimsABacklogAndListenersHearOfTheTrim() {
        assertThat(client.call(many("ZADD", at -> Stream.of(at, "m" + at)))).isEqualTo((long) MANY);
        try (RespClient listener = RedisNodes.shared().client(0)) {
            client.call("CONFIG", "SET", "notify-keyspace-events", "Kz");
            listener.call("SUBSCRIBE", "__keyspace@0__:" + KEY);

            String trim = "return {redis.call('zremrangebyscore', KEYS[1], 5, 16489), redis.call('zcard', KEYS[1])}";
            assertThat(client.text("EVAL", trim, 1, KEY)).isEqualTo("[16485, 15]");
            assertThat(String.valueOf(listener.read())).endsWith(", zremrangebyscore]");
        } finally {
            client.call("CONFIG", "SET", "notify-keyspace-events", "");
        }
    }

    @Test
    void aTransactionAddsAndPopsAnyNumber() {
        client.call("MULTI");
        client.call(many("SADD", Stream::of));
        client.call("SPOP", KEY, MANY - 1);
        client.call("SCARD", KEY);
        List<?> replies = listOf(client, "EXEC");

        assertThat(replies.get(0)).isEqualTo((long) MANY);
        assertThat((List<?>) replies.get(1)).hasSize(MANY - 1);
        assertThat(replies.get(2)).isEqualTo(1L);
    }

    @Test
    void noCommandOfAPipelineOvertakesALongOneOnItsKey() {
        assertOrderInPipeline(client);
        try (RedisNodes withoutHome = RedisNodes.start(4);
                RespClient ofFour = withoutHome.client(0)) {
            assertOrderInPipeline(ofFour);
        }
    }

    private static void assertOrderInPipeline(RespClient to) {
        assertThat(to.call(many("RPUSH", Stream::of))).isEqualTo((long) MANY);
        List<String> lines = new ArrayList<>();
        IntStream.range(0, 8).forEach(at -> lines.add("EXISTS beyond:" + at));
        lines.addAll(List.of("LTRIM beyond -2 -1", "RPUSH beyond last", "DEL beyond:0", "LRANGE beyond 0 -1"));
        to.write(String.join("\r\n", lines) + "\r\n");

        assertThat(lines.stream().map(_ -> String.valueOf(to.read())).toList())
                .endsWith("OK", "3", "0", "[16498, 16499, last]");
    }

    @Test
    void longRepliesKeepTheirItemsAndTheirPlacesInAPipeline() {
        List<String> all =
                IntStream.range(0, 4_500).mapToObj(at -> at + "v".repeat(4_000)).toList();
        Lists.partition(all, 500)
                .forEach(some -> client.call(
                        Stream.concat(Stream.of("RPUSH", KEY), some.stream()).toArray()));

        client.write("LRANGE beyond 0 -1\r\nLLEN beyond\r\nLRANGE beyond 1 -1\r\nPING\r\n");

        for (Object expected : List.of(all, 4_500L, all.subList(1, all.size()), "PONG")) {
            assertThat(expected.equals(client.read())).isTrue();
        }
    }

    @Test
    void aGeoSearchReturnsAndStoresAnyNumber() {
        String padding = "v".repeat(4_000);
        for (List<Integer> some :
                Lists.partition(IntStream.range(0, 4_500).boxed().toList(), 500)) {
            client.call(Stream.concat(
                            Stream.of("GEOADD", KEY),
                            some.stream().flatMap(at -> Stream.of(at / 100.0, 0, at + padding)))
                    .toArray());
        }

        List<?> found = listOf(client, "GEORADIUSBYMEMBER", KEY, 0 + padding, 9_000, "km", "DESC");
        assertThat(found.equals(IntStream.range(0, 4_500)
                        .mapToObj(at -> at + padding)
                        .toList()
                        .reversed()))
                .isTrue();
        assertThat(client.call("GEOSEARCHSTORE", KEY, KEY, "FROMLONLAT", 0, 0, "BYRADIUS", 4_900, "km"))
                .isEqualTo(4_406L);
    }

    @Test
    void aReplyIsLimitedOnlyByTheMemoryOfTheNode() {
        IntStream.range(0, 18).forEach(at -> client.call("HSET", KEY, at, "v".repeat(MIB)));

        assertThat(listOf(client, "HGETALL", KEY).size()).isEqualTo(36);
    }

    @ParameterizedTest
    @CsvSource({"HSET beyond f, HGET beyond f", "RPUSH beyond, BLPOP beyond 1", "XADD beyond * f, XRANGE beyond - +"})
    void anElementTakesWhatSetTakes(String write, String read) {
        Function<Object, String> writing = value -> client.text(
                Stream.concat(Stream.of(write.split(" ")), Stream.of(value)).toArray());
        String value = "v".repeat(3 * MIB);

        assertThat(writing.apply(value)).doesNotStartWith("-");
        assertThat(writing.apply(new byte[16 * MIB + 1])).contains("(16777216 bytes); compress the value");
        assertThat(client.text((Object[]) read.split(" ")).contains(value)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"BLPOP KEYS 0, RPUSH beyond job", "XREAD BLOCK 0 STREAMS KEYS IDS, XADD beyond * f job"})
    void aCommandWaitsForThousandsOfKeys(String waiting, String push) {
        IntFunction<Object[]> request = count -> Stream.of(waiting.split(" "))
                .flatMap(word -> switch (word) {
                    case "KEYS" -> IntStream.range(0, count).mapToObj(at -> at < count - 1 ? "idle" + at : KEY);
                    case "IDS" -> Collections.nCopies(count, "0").stream();
                    default -> Stream.of(word);
                })
                .toArray();
        try (RespClient waiter = RedisNodes.shared().client(0)) {
            waiter.send(request.apply(1_500));
            for (int tries = 0; !isBlocked(); tries++) {
                assertThat(tries).as("looks for the blocked client").isLessThan(1_000);
                Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(20));
            }
            client.call((Object[]) push.split(" "));
            assertThat(String.valueOf(waiter.read())).contains(KEY, "job");
        }
    }

    private static boolean isBlocked() {
        try (RespClient other = RedisNodes.shared().client(0)) {
            return other.text("CLIENT", "LIST").matches("(?s).*flags=b .*cmd=(blpop|xread).*");
        }
    }

    @Test
    void setStoresWhatAppendCan() {
        String page = "p".repeat(MIB + 1);

        assertThat(client.call("SET", KEY, page, "EX", 1_000)).isEqualTo("OK");
        assertThat(client.call("SET", KEY, page + "q", "KEEPTTL")).isEqualTo("OK");
        assertThat((Long) client.call("TTL", KEY)).isBetween(1L, 1_000L);
        assertThat(client.text("GETSET", KEY, "short").equals(page + "q")).isTrue();
        assertThat(client.call("MSET", KEY, page)).isEqualTo("OK");
        assertThat(client.call("TTL", KEY)).isEqualTo(-1L);
        assertThat(client.text("GET", KEY).equals(page)).isTrue();
        assertThat(client.call("APPEND", KEY, "end")).isEqualTo(MIB + 4L);
        assertThat(client.call("SETRANGE", KEY, 32_767, "xy")).isEqualTo(MIB + 4L);
        assertThat(client.call("SETBIT", KEY, 8 * 32_769 + 7, 1)).isEqualTo(0L);
        assertThat(client.text("GETRANGE", KEY, 32_766, 32_770) + client.text("GETRANGE", KEY, -4, -1))
                .isEqualTo("pxyqppend");
        assertThat(client.text("SET", KEY, new byte[16 * MIB + 1])).contains("(16777216 bytes); compress the value");
    }

    /** Sidekiq and Laravel keep whole jobs as the members of sorted sets. */
    @Test
    void longMembersOfASortedSetStayApart() {
        String start = "j".repeat(40_000);
        assertThat(client.call("ZADD", KEY, 1, start + "a", 1, start + "b", 0, "first", 2, start))
                .isEqualTo(4L);

        List<String> tails = listOf(client, "ZRANGE", KEY, 0, -1).stream()
                .map(member -> member.toString().replace(start, "…"))
                .toList();
        assertThat(tails).startsWith("first").endsWith("…").contains("…a", "…b");
        assertThat(client.call("ZRANK", KEY, start + "b")).isEqualTo((long) tails.indexOf("…b"));
        assertThat(client.call("ZREM", KEY, start + "a")).isEqualTo(1L);
        assertThat(listOf(client, "ZRANGEBYSCORE", KEY, 1, 1).equals(List.of(start + "b")))
                .isTrue();
    }
}
