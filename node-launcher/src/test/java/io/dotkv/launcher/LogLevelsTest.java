package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.telemetry.live.LogLevels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LogLevelsTest {
    @ParameterizedTest
    @CsvSource({
        "launcher, security.Any",
        "launcher.security, security.Any",
        "launcher.security.AuditLog, security.AuditLog",
        "launcher, kubernetes.PodStart",
        "launcher.demo, demo.DemoAgent",
        "launcher.kubernetes.PodVolume, kubernetes.PodVolume",
        "redis.bus, bus.BusLink",
        "replication.request, replication.coordinate.Any"
    })
    void theNamesOfAReleaseSetTheLevelOfTheSameCode(String name, String logger) {
        LogLevels before = LogLevels.configured();
        try {
            new LogLevels("warn," + name + "=debug,redis=error").apply();
            assertThat(LoggerFactory.getLogger("io.dotkv." + logger).isDebugEnabled())
                    .isTrue();
            assertThat(LoggerFactory.getLogger("io.dotkv.gossip.Any").isDebugEnabled())
                    .isFalse();
        } finally {
            before.apply();
        }
    }

    @Test
    void anUnknownClassIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new LogLevels("warn,storage.Nothing=debug"));
    }
}
