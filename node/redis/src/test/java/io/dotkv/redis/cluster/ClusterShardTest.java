package io.dotkv.redis.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.net.HostPort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterShardTest {
    private static final HostPort A = new HostPort("a", 1);
    private static final HostPort B = new HostPort("::1", 2);

    @ParameterizedTest
    @CsvSource({
        "123456789, 12739",
        "x{123456789}{y}, 12739",
        "}{123456789}, 12739",
        "'', 0",
        "foo{}{bar}, 8363",
        "foo{{bar}}zap, 4015"
    })
    void aKeyHasTheSlotThatRedisGivesIt(String key, int slot) {
        assertThat(RedisSlots.of(key.getBytes(UTF_8))).isEqualTo(slot);
    }

    @Test
    void aNodeThatDoesNotServeListsItselfAsFailedAndSendsKeysOn() {
        ShardReplies replies = new ShardReplies(ClusterShard.ofFirst(List.of(B), A), UnaryOperator.identity());
        String primary = ClusterShard.idOf(B);

        assertThat(replies.nodes())
                .isEqualTo(Reply.text(primary + " ::1:2@0 master - 0 0 0 connected 0-16383\n" + ClusterShard.idOf(A)
                        + " a:1@0 myself,slave,fail " + primary + " 0 0 0 connected\n"));
        assertThat(replies.moved("123456789".getBytes(UTF_8))).isEqualTo(new Reply.Failed("MOVED 12739 ::1:2"));
    }

    @Test
    void nodesBehindOneAddressAreOneNode() {
        assertThat(ClusterShard.ofFirst(List.of(A, A, A), A).members())
                .containsExactly(new ClusterShard.ListedNode(A, true, false));
    }

    @Test
    void withoutAHomeHostsSpreadAndOnlyThoseOfAFailedNodeMove() {
        List<HostPort> five =
                IntStream.range(0, 5).mapToObj(port -> new HostPort("db", port)).toList();
        List<HostPort> four = five.subList(1, 5).reversed();
        Set<HostPort> used = new HashSet<>();

        for (int host = 0; host < 50; host++) {
            HostPort before = ClusterShard.ofHost("192.0.2." + host, five, five.getFirst())
                    .primary()
                    .address();
            HostPort after = ClusterShard.ofHost("192.0.2." + host, four, five.getLast())
                    .primary()
                    .address();
            assertThat(after).isIn(four.contains(before) ? List.of(before) : four);
            used.add(before);
        }

        assertThat(used).hasSize(5);
    }
}
