package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Publish and subscribe through three nodes. */
@Tag("integration")
final class PubSubTest {

    @AutoClose
    private final RespClient first = RedisNodes.shared().client(0);

    @AutoClose
    private final RespClient second = RedisNodes.shared().client(1);

    @AutoClose
    private final RespClient third = RedisNodes.shared().client(2);

    @Test
    void aConfirmedSubscriberGetsEveryLaterMessageOfEachPublisherInOrder() {
        assertThat(first.call("SUBSCRIBE", "order")).isEqualTo(List.of("subscribe", "order", 1L));
        for (int number = 0; number < 50; number++) {
            second.send("PUBLISH", "order", "b" + number);
            third.send("PUBLISH", "order", "c" + number);
        }
        List<String> heard = new ArrayList<>();
        for (int number = 0; number < 50; number++) {
            assertThat(List.of(second.read(), third.read())).containsOnly(1L);
            heard.add(payload(first));
            heard.add(payload(first));
        }
        for (String publisher : List.of("b", "c")) {
            assertThat(heard.stream().filter(each -> each.startsWith(publisher)))
                    .isEqualTo(IntStream.range(0, 50)
                            .mapToObj(number -> publisher + number)
                            .toList());
        }
    }

    private static String payload(RespClient subscriber) {
        return String.valueOf(((List<?>) Objects.requireNonNull(subscriber.read())).getLast());
    }

    @Test
    void everyNodeCountsTheSubscribersOfAll() {
        first.call("SUBSCRIBE", "count.a");
        assertThat(first.call("PSUBSCRIBE", "count.*")).isEqualTo(List.of("psubscribe", "count.*", 2L));
        second.call("SUBSCRIBE", "count.a");
        assertThat(third.call("PUBSUB", "NUMSUB", "count.a", "count.b"))
                .isEqualTo(List.of("count.a", 2L, "count.b", 0L));
        assertThat(third.call("PUBSUB", "CHANNELS", "count.*")).isEqualTo(List.of("count.a"));
        assertThat((Long) third.call("PUBSUB", "NUMPAT")).isPositive();
        assertThat(third.call("PUBLISH", "count.a", "x")).isEqualTo(3L);
        assertThat(first.read()).isEqualTo(List.of("message", "count.a", "x"));
        assertThat(first.read()).isEqualTo(List.of("pmessage", "count.*", "count.a", "x"));
    }

    @Test
    void whatWasCountedArrivesBeforeTheEndOfItsSubscription() {
        first.call("SUBSCRIBE", "end");
        assertThat(second.call("PUBLISH", "end", "last")).isEqualTo(1L);
        assertThat(first.call("UNSUBSCRIBE")).isEqualTo(List.of("message", "end", "last"));
        assertThat(first.read()).isEqualTo(List.of("unsubscribe", "end", 0L));
        assertThat(second.call("PUBLISH", "end", "late")).isEqualTo(0L);
        assertThat(first.call("PUNSUBSCRIBE")).isEqualTo(Arrays.asList("punsubscribe", null, 0L));
        assertThat(first.call("PING")).isEqualTo("PONG");
    }

    @Test
    void shardChannelsAreASpaceOfTheirOwn() {
        assertThat(first.call("SSUBSCRIBE", "shard")).isEqualTo(List.of("ssubscribe", "shard", 1L));
        assertThat(second.call("PUBLISH", "shard", "no")).isEqualTo(0L);
        assertThat(second.call("SPUBLISH", "shard", "yes")).isEqualTo(1L);
        assertThat(first.read()).isEqualTo(List.of("smessage", "shard", "yes"));
        assertThat(third.call("PUBSUB", "SHARDNUMSUB", "shard")).isEqualTo(List.of("shard", 1L));
    }

    @Test
    void aConnectionThatClosesIsCountedNoMore() {
        first.call("SUBSCRIBE", "gone");
        first.close();
        Until.isTrue(
                Duration.ofMinutes(1),
                "nobody listens",
                () -> second.text("PUBLISH", "gone", "x").equals("0"));
    }

    @Test
    void messagesThatOutrunTheStreamAllArrive() {
        first.call("SUBSCRIBE", "large");
        String large = "x".repeat(600_000);
        IntStream.range(0, 3).forEach(number -> second.send("PUBLISH", "large", number + large));
        for (int number = 0; number < 3; number++) {
            assertThat(payload(first).equals(number + large)).isTrue();
            assertThat(second.read()).isEqualTo(1L);
        }
    }

    @Test
    void badRequestsGetAnError() {
        assertThat(first.text("SUBSCRIBE", "a", "c".repeat(9_000))).contains("at most 8192 bytes");
        assertThat(first.text("PUBSUB", "NUMPAT", "x")).contains("wrong number of arguments for 'pubsub|numpat'");
        assertThat(first.text("PUBSUB", "WHO")).contains("unknown subcommand 'WHO'");
        assertThat(first.text("CONFIG", "SET", "notify-keyspace-events", "Kq")).contains("Invalid event class");
        assertThat(first.text("CONFIG", "SET", "notify-keyspace-events", "En")).contains("no events for new keys");
    }
}
