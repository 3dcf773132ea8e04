package io.dotkv.transfer.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.data.Bytes;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When an import gives up. */
final class UnfinishedKeysTest {

    private static final Bytes KEY = Bytes.of("k");

    private long seconds;
    private final UnfinishedKeys keys =
            new UnfinishedKeys(Duration.ofSeconds(30), () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void aSlowWriteWaitsForTheNextPassOnlyWhileOtherWritesSucceed() {
        seconds = 30;
        assertThat(keys.add(0, KEY, 0)).isFalse();
        keys.written();
        seconds = 40;
        assertThat(keys.add(0, KEY, 0)).isTrue();
    }

    @Test
    void theTimeInWhichNothingWasToBeWrittenDoesNotCount() {
        seconds = 1_000;
        assertThat(keys.add(0, KEY, keys.nowNanos())).isTrue();
    }

    @Test
    void passesThatFinishNoKeyEndAfterThePatience() {
        for (; seconds <= 40; seconds += 10) {
            var _ = keys.add(0, KEY, keys.nowNanos());
            assertThat(keys.take().size()).isEqualTo(1);
            assertThat(keys.isStuck()).isEqualTo(seconds >= 30);
        }
    }

    @Test
    void theWaitingKeysAreBoundedInBytes() {
        Bytes name = Bytes.copyOf(new byte[4_000]);
        assertThat(IntStream.range(0, 5_000).filter(at -> keys.add(at, name, 0)).count())
                .isBetween(4_000L, 4_200L);
    }
}
