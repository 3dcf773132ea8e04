package io.dotkv.telemetry.otlp;

import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the {@code OTEL_*} variables. Platforms set them for all their programs, so one that cannot be used is ignored
 * with a warning, and does not stop the node. A warning never repeats a value, which may be a secret.
 *
 * <p>Source: the specification of OpenTelemetry, <i>OpenTelemetry Protocol Exporter</i>. Without an endpoint nothing is
 * exported here.
 */
public final class OtelVariables {
    private static final Logger LOG = LoggerFactory.getLogger(OtelVariables.class);
    private static final String EXPORTER = "OTEL_EXPORTER_OTLP_";

    /** Java's HTTP client refuses to send these. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("connection", "content-length", "expect", "host", "upgrade");

    private final Map<String, String> environment;
    private final Consumer<String> warn;

    /** What is exported. */
    public enum Signal {
        METRICS(Duration.ofSeconds(5)),
        TRACES(Duration.ofSeconds(10));

        private final Duration timeout;

        Signal(Duration timeout) {
            this.timeout = timeout;
        }
    }

    public OtelVariables(Map<String, String> environment, Consumer<String> warn) {
        this.environment = environment;
        this.warn = warn;
    }

    public static OtelVariables ofProcess() {
        return new OtelVariables(System.getenv(), LOG::warn);
    }

    /** Where a signal goes, if anywhere: to the URL of the node's option, or else to that of the variables. */
    public Optional<OtlpTarget> target(Signal signal, Optional<URI> option) {
        return option.or(() -> endpoint(signal))
                .map(url -> new OtlpTarget(
                        url,
                        ofExporter(signal, "HEADERS", OtelVariables::headers).orElse(Map.of()),
                        ofExporter(signal, "TIMEOUT", OtelVariables::millis).orElse(signal.timeout),
                        ofExporter(signal, "COMPRESSION", OtelVariables::isGzip).orElse(false),
                        attributes()));
    }

    public Optional<Duration> metricInterval() {
        return read("OTEL_METRIC_EXPORT_INTERVAL", OtelVariables::millis);
    }

    private Optional<URI> endpoint(Signal signal) {
        boolean isOff = text("OTEL_SDK_DISABLED").equalsIgnoreCase("true");
        String exporters = text("OTEL_" + signal + "_EXPORTER").toLowerCase(Locale.ROOT);
        if (isOff || !(exporters.isEmpty() || split(exporters).contains("otlp"))) {
            return Optional.empty();
        }
        String path = "/v1/" + signal.name().toLowerCase(Locale.ROOT);
        Optional<URI> url = text(EXPORTER + signal + "_ENDPOINT").isEmpty()
                ? read(EXPORTER + "ENDPOINT", base -> url(base.replaceFirst("/$", "") + path))
                : read(EXPORTER + signal + "_ENDPOINT", OtelVariables::url);
        String protocol = ofExporter(signal, "PROTOCOL", Function.identity()).orElse("http/protobuf");
        if (url.isPresent() && !protocol.equalsIgnoreCase("http/protobuf")) {
            warn.accept("The endpoint of the OTEL variables gets no "
                    + signal.name().toLowerCase(Locale.ROOT) + ": a node speaks only the protocol http/protobuf.");
            return Optional.empty();
        }
        return url;
    }

    private Map<String, String> attributes() {
        Map<String, String> attributes = new LinkedHashMap<>(
                read("OTEL_RESOURCE_ATTRIBUTES", OtelVariables::pairs).orElse(Map.of()));
        read("OTEL_SERVICE_NAME", Function.identity()).ifPresent(name -> attributes.put("service.name", name));
        return attributes;
    }

    /** The variable of the signal, or else that of all signals. */
    private <T> Optional<T> ofExporter(Signal signal, String setting, Function<String, T> parse) {
        String own = EXPORTER + signal + "_" + setting;
        return read(text(own).isEmpty() ? EXPORTER + setting : own, parse);
    }

    private <T> Optional<T> read(String name, Function<String, T> parse) {
        try {
            return text(name).isEmpty() ? Optional.empty() : Optional.of(parse.apply(text(name)));
        } catch (Unusable e) {
            warn.accept(name + " is ignored: it takes " + e.getMessage() + ".");
            return Optional.empty();
        }
    }

    private String text(String name) {
        return environment.getOrDefault(name, "").strip();
    }

    private static URI url(String text) {
        String rule = "an http or https URL without a user or a query";
        try {
            URI url = URI.create(text);
            require(text.matches("https?://[^@?#]+") && url.getHost() != null, rule);
            return url.getPath().isEmpty() ? url.resolve("/") : url;
        } catch (IllegalArgumentException e) {
            throw new Unusable(rule);
        }
    }

    private static Duration millis(String text) {
        Integer millis = Ints.tryParse(text);
        if (millis == null || millis < 1) {
            throw new Unusable("a positive number of milliseconds");
        }
        return Duration.ofMillis(millis);
    }

    private static boolean isGzip(String text) {
        require(text.matches("(?i)gzip|none"), "gzip or none");
        return text.equalsIgnoreCase("gzip");
    }

    private static Map<String, String> headers(String text) {
        Map<String, String> headers = pairs(text);
        headers.forEach((name, value) -> require(
                name.matches("[\\w!#$%&'*+.^`|~-]+")
                        && !RESERVED_HEADERS.contains(name.toLowerCase(Locale.ROOT))
                        && value.matches("[ -~]*"),
                "names and values that are allowed in HTTP headers"));
        return headers;
    }

    private static Map<String, String> pairs(String text) {
        String rule = "NAME=VALUE pairs, separated by commas and percent-encoded";
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : split(text)) {
            int equals = pair.indexOf('=');
            require(equals > 0, rule);
            try {
                pairs.put(decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
            } catch (IllegalArgumentException e) {
                throw new Unusable(rule);
            }
        }
        return pairs;
    }

    /** A plus is itself, as in base64. */
    private static String decode(String text) {
        return URLDecoder.decode(text.strip().replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static List<String> split(String text) {
        return Splitter.on(',').trimResults().omitEmptyStrings().splitToList(text);
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new Unusable(rule);
        }
    }

    /** Its message says what the variable takes. */
    private static final class Unusable extends RuntimeException {
        Unusable(String rule) {
            super(rule);
        }
    }
}
