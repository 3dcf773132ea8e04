package io.dotkv.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    @Test
    void pausesDoubleUpToTheLongestAndBeginAgainAfterASuccess() {
        Backoff backoff = new Backoff(Duration.ofNanos(3), Duration.ofNanos(20));
        assertThat(Stream.generate(backoff::nextNanos).limit(5)).containsExactly(3L, 6L, 12L, 20L, 20L);
        assertThat(backoff.isFailing()).isTrue();
        backoff.reset();
        assertThat(backoff.isFailing()).isFalse();
        assertThat(backoff.nextNanos()).isEqualTo(3);
    }
}
