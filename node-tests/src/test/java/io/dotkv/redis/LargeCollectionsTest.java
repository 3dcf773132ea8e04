package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.DotKv;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.storage.api.Partitioning;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The calls for data types on collections that have element rows. */
@Tag("integration")
@ExtendWith(SharedNode.class)
class LargeCollectionsTest {

    @Test
    void theContextOfAnotherKeyDoesNotHideElements() {
        Partitioning partitioning = new Partitioning(16, PartitionRules.all(PartitionRule.SLOT));
        String neighbour = IntStream.range(0, 1_000)
                .mapToObj(Integer::toString)
                .filter(key -> partitioning.partitionOf(Key.of(key)).equals(partitioning.partitionOf(Key.of("s"))))
                .findFirst()
                .orElseThrow();
        try (RespClient redis = SharedNode.redis();
                DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            redis.call(Stream.concat(
                            Stream.of("SADD", "s"), IntStream.range(0, 100).boxed())
                    .toArray());
            db.keys().delete("s", db.keys().get(neighbour).context());

            assertThat(redis.text("SCARD", "s")).isEqualTo("100");
        }
    }

    @Test
    void aKeyWithTwoTypesIsNotRenamed() {
        try (RespClient redis = SharedNode.redis();
                DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            redis.call("SET", "both", "text");
            db.types().addElement("both", "member");

            assertThat(redis.text("RENAME", "both", "other")).startsWith("-ERR the key holds several types");
            assertThat(redis.text("GET", "both")).isEqualTo("text");
        }
    }

    @Test
    void updatesAndDeletesReachElementRows() {
        Object[] add = Stream.concat(
                        Stream.of("SADD", "s"), IntStream.range(0, 100).boxed())
                .toArray();
        try (RespClient redis = SharedNode.redis();
                DotKv db = DotKv.connect(SharedNode.endpoint().toString())) {
            redis.call(add);
            db.types().removeElement("s", "7");
            db.types().addElement("s", "new");
            db.types().addElement("s", "8");
            assertThat(redis.text("SMISMEMBER", "s", 7, 8, "new")).isEqualTo("[0, 1, 1]");
            assertThat(redis.text("SCARD", "s")).isEqualTo("100");

            db.keys().delete("s");
            assertThat(redis.text("EXISTS", "s")).isEqualTo("0");
            assertThat(redis.text(add)).isEqualTo("100");
            assertThat(redis.text("SISMEMBER", "s", "new")).isEqualTo("0");
        }
    }
}
