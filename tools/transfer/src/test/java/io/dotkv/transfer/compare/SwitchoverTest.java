package io.dotkv.transfer.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.transfer.redis.SourceException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SwitchoverTest {

    @Test
    void aCommandThatDoesNotEndInTimeIsEnded() {
        assertThatThrownBy(() -> Switchover.stopWriters("exec sleep 600", Duration.ofMillis(50)))
                .isInstanceOf(SourceException.class)
                .hasMessageContaining("has not ended within");

        assertThat(ProcessHandle.current().children())
                .filteredOn(child -> child.info().commandLine().orElse("").contains("sleep 600"))
                .allSatisfy(child -> assertThat(child.onExit()).succeedsWithin(1, TimeUnit.MINUTES));
    }
}
