package io.dotkv.telemetry.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LiveSettings;
import io.dotkv.telemetry.live.LogFormat;
import io.dotkv.telemetry.live.LogLevels;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class NodeTracerTest {
    private static final String ID = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final TraceContext SAMPLED = new TraceContext("00-" + ID + "-00f067aa0ba902b7-01", "");

    private final SimulatedTime time = new SimulatedTime(1);
    private final LiveSettings live = new LiveSettings();
    private final RecentSpans recent = new RecentSpans("n1");

    @AutoClose
    private final NodeTracer tracer = new NodeTracer(
            "n1",
            new InitialSettings.Traces(Optional.empty(), BigDecimal.ZERO, 10),
            recent,
            live,
            time,
            Optional.empty());

    private long sampledOf10000(TraceContext context) {
        return IntStream.range(0, 10_000)
                .filter(_ -> tracer.begin("put", context, true).isRecording())
                .count();
    }

    @Test
    void requestsWithoutAContextAreSampledByTheRatio() {
        assertThat(sampledOf10000(TraceContext.NONE)).isZero();
        live.set(Map.of("trace-ratio", "0.1", "traces-per-second", "10000"));
        assertThat(sampledOf10000(TraceContext.NONE)).isBetween(700L, 1300L);
    }

    @Test
    void aValidContextDecidesAndAnInvalidOneIsIgnored() {
        live.set(Map.of("trace-ratio", "1"));
        assertThat(sampledOf10000(new TraceContext("00-" + ID + "-00f067aa0ba902b7-00", "")))
                .isZero();
        assertThat(sampledOf10000(new TraceContext("00-nonsense", "="))).isPositive();
    }

    @Test
    void clientsAndTheRatioEachHaveAQuotaPerSecond() {
        live.set(Map.of("trace-ratio", "1"));
        assertThat(sampledOf10000(TraceContext.NONE)).isEqualTo(10);
        assertThat(sampledOf10000(SAMPLED)).isEqualTo(10);
        time.runFor(1_000_000_000);
        assertThat(sampledOf10000(SAMPLED)).isEqualTo(10);
    }

    @Test
    void theSpansOfARequestAndOfAProcessAreBounded() {
        Span request = tracer.begin("put", SAMPLED, true);
        IntStream.range(0, 1000)
                .forEach(_ -> request.child("step").child("below").end());
        assertThat(recent.of(ID)).hasSize(RecordedSpan.MAX_SPANS);
        assertThat(recent.of(ID).getFirst().getAttributesMap()).containsEntry("dotkv.truncated", "true");

        IntStream.range(0, 5000).forEach(_ -> tracer.resume("apply", SAMPLED).end());
        assertThat(recent.of(ID)).hasSize(RecentSpans.CAPACITY);
    }

    @Test
    void onlyTheFirstSlowRequestOfASecondIsLogged() {
        SlowRequestLog log =
                new SlowRequestLog(new InitialSettings.Logs(LogFormat.TEXT, new LogLevels("info"), 100, 1), live, time);
        long startNanos = log.nowNanos();
        time.runFor(99_000_000);
        assertThat(log.lineFor(startNanos)).isNull();
        time.runFor(1_000_000);
        assertThat(log.lineFor(startNanos)).isNotNull();
        assertThat(log.lineFor(startNanos)).isNull();
        time.runFor(1_000_000_000);
        assertThat(log.lineFor(startNanos)).isNotNull();
    }
}
