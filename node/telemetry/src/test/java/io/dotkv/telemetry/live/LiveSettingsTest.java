package io.dotkv.telemetry.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.KeyValuePair;

class LiveSettingsTest {
    private final LiveSettings live = new LiveSettings();

    @Test
    void aChangeIsAppliedCompletelyOrNotAtAll() {
        LongSupplier a = live.number("a", "", 1, 1, 9);
        LongSupplier b = live.number("b", "", 1, 1, 9);

        assertThatThrownBy(() -> live.set(new TreeMap<>(Map.of("a", "2", "b", "10"))))
                .hasMessage("b takes 1 to 9");
        assertThatThrownBy(() -> live.set(new TreeMap<>(Map.of("a", "2", "c", "1"))))
                .hasMessageEndingWith("These are: a, b");
        assertThat(a.getAsLong()).isEqualTo(1);

        live.set(Map.of("a", "2", "b", "9"));
        assertThat(List.of(a.getAsLong(), b.getAsLong())).containsExactly(2L, 9L);
    }

    @Test
    void theDefaultDeadlineFollowsItsSettingUpToTheMaximum() {
        ReplicationGrpcSettings rpcs = new ReplicationGrpcSettings(
                ReplicationLimits.defaultDeadline(live, Duration.ofSeconds(5)),
                ReplicationLimits.maxDeadline(live, Duration.ofSeconds(60)),
                1,
                1,
                false);
        live.set(Map.of("default-deadline-ms", "7"));
        assertThat(rpcs.defaultDeadlineNanos()).isEqualTo(7_000_000);
        live.set(Map.of("max-deadline-ms", "3"));
        assertThat(rpcs.defaultDeadlineNanos()).isEqualTo(3_000_000);
    }

    @Test
    void levelsReplaceEarlierOnesAndLeaveLibrariesQuiet() {
        LogLevels before = LogLevels.configured();
        try {
            new LogLevels("trace,gossip=error").apply();
            assertThat(LoggerFactory.getLogger("io.dotkv.storage.Any").isTraceEnabled())
                    .isTrue();
            assertThat(LoggerFactory.getLogger("io.dotkv.gossip.Any").isWarnEnabled())
                    .isFalse();
            assertThat(LoggerFactory.getLogger("io.grpc.netty.Any").isDebugEnabled())
                    .isFalse();

            new LogLevels("warn").apply();
            assertThat(LoggerFactory.getLogger("io.dotkv.gossip.Any").isWarnEnabled())
                    .isTrue();
        } finally {
            before.apply();
        }
    }

    @Test
    void bothFormatsHaveTheNodeTheFieldsAndTheException() {
        LoggingEvent event = new LoggingEvent(
                "",
                LogLevels.context().getLogger("io.dotkv.Any"),
                Level.WARN,
                "Failed.",
                new IOException("disk"),
                new Object[0]);
        event.setInstant(Instant.EPOCH);
        event.addKeyValuePair(new KeyValuePair("peer", "n2"));
        event.addKeyValuePair(new KeyValuePair("request_id", "a b\n"));

        assertThat(LogFormat.TEXT.line("n1", event))
                .startsWith("1970-01-01T00:00:00.000Z n1 WARN  Any Failed. peer=n2 request_id=\"a b\\n\"\n")
                .contains("IOException: disk");
        assertThat(LogFormat.JSON.line("n1", event))
                .hasLineCount(1)
                .contains("\"node\":\"n1\"", "\"peer\":\"n2\"", "\"exception\":\"java.io.IOException: disk");
    }
}
