package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Joiner;
import io.dotkv.redis.SessionClient;
import io.dotkv.redis.SimulatedRedis;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Ranks in a sorted set that has element rows. */
class FarRanksTest {
    @AutoClose
    private final SimulatedRedis redis = new SimulatedRedis();

    @Test
    void farRanksStayExactWhileTheSetChanges() {
        Random random = new Random(1);
        TreeSet<Integer> scores = new TreeSet<>();
        SessionClient client = redis.client();
        // The first members stay inline.
        add(client, scores, random, 40);
        add(client, scores, random, 1_600);
        for (int round = 0; round < 30; round++) {
            add(client, scores, random, 5);
            List<Integer> sorted = new ArrayList<>(scores);
            int gone = sorted.remove(/* index */ random.nextInt(sorted.size()));
            scores.remove(gone);
            client.call("ZREM z m" + gone);
            int rank = random.nextInt(sorted.size());
            int low = random.nextInt(sorted.size() / 4);

            assertThat(client.call("ZRANK z m" + sorted.get(rank))).isEqualTo("" + rank);
            assertThat(client.call("ZRANGE z " + rank + " " + rank)).isEqualTo("[m" + sorted.get(rank) + "]");
            assertThat(client.call("ZCOUNT z " + sorted.get(low) + " " + sorted.get(rank)))
                    .isEqualTo("" + Math.max(0, rank - low + 1));
            assertThat(client.call("ZREVRANGEBYSCORE z +inf " + sorted.get(low) + " LIMIT " + rank + " " + 1))
                    .isEqualTo(
                            rank < sorted.size() - low
                                    ? "[m" + sorted.reversed().get(rank) + "]"
                                    : "[]");
        }
    }

    private static void add(SessionClient client, Set<Integer> scores, Random random, int count) {
        List<Object> words = new ArrayList<>(List.of("ZADD", "z"));
        random.ints(count, 0, 1_000_000).forEach(score -> {
            scores.add(score);
            words.addAll(List.of(score, "m" + score));
        });
        client.call(Joiner.on(' ').join(words));
    }
}
