package io.dotkv.storage.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import org.junit.jupiter.api.Test;

final class WatchStampsTest {

    private final WatchStamps stamps = new WatchStamps();

    @Test
    void aFullTableDropsTheStampThatWasAskedForLongestAgo() {
        long forgotten = stamps.of(Key.of("forgotten"), 0);
        long used = stamps.of(Key.of("used"), 0);
        for (int other = 0; other < 2 * WatchStamps.LEAST_LIMIT; other++) {
            stamps.of(Key.of("watched" + other), 0);
            stamps.written(Key.of("written" + other));
            assertThat(stamps.of(Key.of("used"), 0)).isEqualTo(used);
        }
        assertThat(stamps.of(Key.of("forgotten"), 0)).isNotEqualTo(forgotten);
    }
}
