package io.dotkv.telemetry.otlp;

import static io.dotkv.telemetry.otlp.OtelVariables.Signal.METRICS;
import static io.dotkv.telemetry.otlp.OtelVariables.Signal.TRACES;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OtelVariablesTest {
    private static final URI OPTION = URI.create("http://option.test/v1/metrics");

    private final Map<String, String> environment =
            new HashMap<>(Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://collector.test:4318/base/"));
    private final List<String> warnings = new ArrayList<>();
    private final OtelVariables variables = new OtelVariables(environment, warnings::add);

    private Optional<String> url(OtelVariables.Signal signal) {
        return variables
                .target(signal, Optional.empty())
                .map(target -> target.url().toString());
    }

    @Test
    void theOptionComesBeforeTheEndpointOfTheSignalAndThatBeforeTheCommonOne() {
        environment.put("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "https://traces.test");
        assertThat(url(METRICS)).contains("http://collector.test:4318/base/v1/metrics");
        assertThat(url(TRACES)).contains("https://traces.test/");
        assertThat(variables.target(METRICS, Optional.of(OPTION)).map(OtlpTarget::url))
                .contains(OPTION);
    }

    @ParameterizedTest
    @CsvSource({
        "OTEL_EXPORTER_OTLP_ENDPOINT, '', 0",
        "OTEL_SDK_DISABLED, TRUE, 0",
        "OTEL_METRICS_EXPORTER, none, 0",
        "OTEL_EXPORTER_OTLP_PROTOCOL, grpc, 1",
        "OTEL_EXPORTER_OTLP_ENDPOINT, collector.test:4317, 1",
        "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT, http://user:secret@collector.test, 1"
    })
    void nothingIsExportedUnlessTheOptionSaysSo(String name, String value, int warned) {
        environment.put(name, value);
        assertThat(url(METRICS)).isEmpty();
        assertThat(variables.target(METRICS, Optional.of(OPTION))).isPresent();
        assertThat(warnings).hasSize(warned).noneMatch(warning -> warning.contains("secret"));
    }

    @Test
    void settingsAreDecoded() {
        environment.putAll(Map.of(
                "OTEL_EXPORTER_OTLP_HEADERS", "other=1",
                "OTEL_EXPORTER_OTLP_METRICS_HEADERS", "Authorization=Basic%20a+b==, tenant = x ,",
                "OTEL_EXPORTER_OTLP_TIMEOUT", "1500",
                "OTEL_EXPORTER_OTLP_COMPRESSION", "gzip",
                "OTEL_METRIC_EXPORT_INTERVAL", "60000",
                "OTEL_RESOURCE_ATTRIBUTES", "service.name=ignored,service.namespace=a%2Cb",
                "OTEL_SERVICE_NAME", "shop"));
        assertThat(variables.target(METRICS, Optional.of(OPTION)))
                .contains(new OtlpTarget(
                        OPTION,
                        Map.of("Authorization", "Basic a+b==", "tenant", "x"),
                        Duration.ofMillis(1500),
                        true,
                        Map.of("service.name", "shop", "service.namespace", "a,b")));
        assertThat(variables.metricInterval()).contains(Duration.ofMinutes(1));
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "OTEL_EXPORTER_OTLP_HEADERS, secret",
        "OTEL_EXPORTER_OTLP_HEADERS, a=secret%0D%0Ab: c",
        "OTEL_EXPORTER_OTLP_HEADERS, Host=secret",
        "OTEL_RESOURCE_ATTRIBUTES, a=secret%zz",
        "OTEL_EXPORTER_OTLP_TIMEOUT, 5s",
        "OTEL_EXPORTER_OTLP_COMPRESSION, zstd"
    })
    void anUnusableVariableIsIgnoredWithAWarningThatHidesItsValue(String name, String value) {
        Optional<OtlpTarget> usual = variables.target(METRICS, Optional.empty());
        environment.put(name, value);
        assertThat(variables.target(METRICS, Optional.empty())).isEqualTo(usual);
        assertThat(warnings).singleElement().asString().startsWith(name).doesNotContain("secret");
    }
}
