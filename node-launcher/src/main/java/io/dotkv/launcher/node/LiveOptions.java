package io.dotkv.launcher.node;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.UsageException;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.InitialSettings.Logs;
import io.dotkv.telemetry.live.InitialSettings.Traces;
import io.dotkv.telemetry.live.LogFormat;
import io.dotkv.telemetry.live.LogLevels;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the log, for tracing and for admission. Most can be changed while the node runs. */
final class LiveOptions {
    @Option(
            names = "--max-requests",
            paramLabel = "COUNT",
            description = "Requests that the node coordinates at once; more wait. Default: ${DEFAULT-VALUE}.")
    private int maxRequests = 10_000;

    @Option(
            names = "--max-scans",
            paramLabel = "COUNT",
            description = "Scans that the node coordinates at once; more wait. Default: ${DEFAULT-VALUE}.")
    private int maxScans = 16;

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description = "Format of the log: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private LogFormat logFormat = LogFormat.TEXT;

    @Option(
            names = "--log-level",
            paramLabel = "LEVELS",
            description = "off, error, warn, info, debug or trace, and then levels of packages: "
                    + "info,gossip=debug. Default: DOTKV_LOG, or info.")
    private @Nullable String logLevel;

    @Option(
            names = "--slow-request-ms",
            paramLabel = "MS",
            description = "Log requests that take at least this long. Default: ${DEFAULT-VALUE}.")
    private int slowMillis = 1_000;

    @Option(
            names = "--slow-logs-per-second",
            paramLabel = "COUNT",
            description = "Maximum of slow requests logged per second; 0 for none. Default: ${DEFAULT-VALUE}.")
    private int slowPerSecond = 1;

    @Option(
            names = "--otlp-traces",
            paramLabel = "URL",
            description = "Export spans by OTLP over HTTP, such as to http://localhost:4318/v1/traces.")
    private @Nullable String otlp;

    @Option(
            names = "--trace-ratio",
            paramLabel = "RATIO",
            description = "Share of the requests without a trace context that are traced, 0 to 1. "
                    + "Default: 0.001 with --otlp-traces, else 0.")
    private @Nullable String ratio;

    @Option(
            names = "--traces-per-second",
            paramLabel = "COUNT",
            description = "Maximum of traces per second by --trace-ratio, and of those that clients ask for. "
                    + "Default: ${DEFAULT-VALUE}.")
    private int tracesPerSecond = 100;

    /** The settings that the options make, or a usage error. */
    InitialSettings settings(boolean ownsLog) {
        refuse(slowMillis < 0, "--slow-request-ms takes 0 or more");
        refuse(!ownsLog && logLevel != null, "--log-level is not for an embedded node; set the logger io.dotkv");
        LogLevels levels = ownsLog ? levels() : null;
        String share = Objects.requireNonNullElse(ratio, otlp == null ? "0" : "0.001");
        return new InitialSettings(
                count("--max-requests", maxRequests, 1),
                count("--max-scans", maxScans, 1),
                new Logs(logFormat, levels, slowMillis, count("--slow-logs-per-second", slowPerSecond, 0)),
                new Traces(
                        Optional.ofNullable(otlp).map(LiveOptions::collector),
                        parsed("--trace-ratio", share, Traces::parseRatio),
                        count("--traces-per-second", tracesPerSecond, 0)));
    }

    private LogLevels levels() {
        return logLevel == null ? LogLevels.configured() : parsed("--log-level", logLevel, LogLevels::new);
    }

    private static URI collector(String text) {
        String expected =
                "--otlp-traces takes an http or https URL without a user or a query: http://localhost:4318/v1/traces";
        try {
            URI url = URI.create(text);
            refuse(!text.matches("https?://[^@?]+") || url.getHost() == null, expected);
            return url.getPath().length() <= 1 ? url.resolve("/v1/traces") : url;
        } catch (IllegalArgumentException malformed) {
            throw new UsageException(expected);
        }
    }

    private static int count(String option, int value, int min) {
        refuse(
                value < min || value > InitialSettings.MAX_COUNT,
                option + " takes " + min + " to " + InitialSettings.MAX_COUNT);
        return value;
    }

    private static <T> T parsed(String option, String text, Function<String, T> parse) {
        try {
            return parse.apply(text);
        } catch (IllegalArgumentException refused) {
            throw new UsageException(option + " " + refused.getMessage());
        }
    }
}
