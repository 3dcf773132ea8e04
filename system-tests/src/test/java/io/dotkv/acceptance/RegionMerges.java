package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands that the regions of {@link RegionDrillTest} send on the two sides of a cut, and what they must merge
 * to: a reset takes only what it has seen, a key has one expiry, a value that has lost stays away, and bits merge.
 */
final class RegionMerges {
    /** A Unix time in the year 2100. */
    private static final long END = 4_102_444_800L;

    private static final int FAR_BIT = 100_000;

    private final RunningNode one;
    private final RunningNode other;
    private final String prefix;

    /** Takes a node of each region, and a prefix that no key has yet. */
    RegionMerges(RunningNode one, RunningNode other, String prefix) {
        this.one = one;
        this.other = other;
        this.prefix = prefix;
    }

    /** Writes what both regions must have before the cut. */
    void prepare() {
        call(other, "INCRBY", "quota", 5_000);
        call(one, "SETBIT", "days", FAR_BIT, 1);
    }

    void writeInCut() {
        assertThat(call(one, "GETDEL", "quota")).isEqualTo("5000");
        call(other, "INCRBY", "quota", 2);

        call(one, "INCR", "limit");
        call(one, "EXPIREAT", "limit", END);
        call(other, "INCR", "limit");

        call(other, "SET", "price", "loser");
        call(one, "SET", "price", "winner", "EXAT", END);
        call(other, "SET", "offer", "loser");
        call(one, "SET", "offer", "winner");
        call(one, "DEL", "offer");

        call(one, "SETBIT", "days", 1, 1);
        call(other, "SETBIT", "days", 2, 1);
        call(one, "HSET", "job", "name", "mail", "to", "ann");
        call(other, "HSET", "job", "name", "mail", "to", "bob");
    }

    /** Checks both regions after they have converged. */
    void check() {
        for (RunningNode node : List.of(one, other)) {
            assertThat(call(node, "GET", "quota")).as("what a reset has left").isEqualTo("2");
            assertThat(call(node, "GET", "limit")).isEqualTo("2");
            assertThat(call(node, "EXPIRETIME", "limit")).as("the one expiry").isEqualTo(END);
            assertThat(call(node, "GET", "price")).isEqualTo("winner");
            assertThat(call(node, "EXPIRETIME", "price"))
                    .as("the expiry of the winner")
                    .isEqualTo(END);
            assertThat(call(node, "GET", "offer"))
                    .as("the loser of a deleted winner")
                    .isNull();
            assertThat(call(node, "BITCOUNT", "days")).as("the merged bits").isEqualTo(3L);
        }
    }

    private @Nullable Object call(RunningNode node, String command, String key, Object... arguments) {
        Object[] words = Stream.concat(Stream.of(command, prefix + key), Arrays.stream(arguments))
                .toArray();
        try (RespClient redis = node.connectRedis()) {
            Object reply = redis.call(words);
            assertThat(String.valueOf(reply)).as(command + " " + key).doesNotStartWith("-");
            return reply;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
