package io.dotkv.transfer.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.transfer.redis.ImportTarget.WholeKey;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two imports write the same list at once. */
@ExtendWith(SharedNode.class)
final class OrdinaryTargetTest {

    private static final List<SourceItem> PAGE = List.of(new SourceItem(Bytes.of("a"), Bytes.EMPTY));

    @AutoClose
    private DotKv db;

    @AutoClose
    private RespClient redis;

    private OrdinaryTarget target;

    @BeforeEach
    void connect() {
        db = DotKv.connect(SharedNode.endpoint().toString());
        redis = SharedNode.redis();
        target = new OrdinaryTarget(db, Consistency.QUORUM, 0);
    }

    @Test
    void aListOfOnePageIsReplacedInOneStep() {
        redis.call("RPUSH", "list", "a");
        assertThat(target.replaceAll(List.of(new WholeKey(new Pages(1), PAGE)))).containsExactly(true);
        assertThat(redis.call("LRANGE", "list", 0, -1)).isEqualTo(List.of("a"));
    }

    @Test
    void aLongerListToWhichAnotherHasAddedIsNoticed() {
        assertThatThrownBy(() -> target.replace(new Pages(2), PAGE, _ -> redis.call("RPUSH", "list", "a")))
                .isInstanceOf(ImportTarget.DisturbedCopy.class)
                .hasMessageContaining("has 4 elements instead of 2");
    }

    private static final class Pages implements SourceKey {
        private int left;

        Pages(int count) {
            left = count;
        }

        @Override
        public Bytes name() {
            return Bytes.of("list");
        }

        @Override
        public StoredKind kind() {
            return StoredKind.LIST;
        }

        @Override
        public Optional<Instant> expiresAt() {
            return Optional.empty();
        }

        @Override
        public List<SourceItem> next() {
            return --left > 0 ? PAGE : List.of();
        }

        @Override
        public void close() {}
    }
}
