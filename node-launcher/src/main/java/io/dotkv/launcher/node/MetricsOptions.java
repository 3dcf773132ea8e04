package io.dotkv.launcher.node;

import io.dotkv.cli.api.HostPortConverter;
import io.dotkv.cli.api.UsageException;
import io.dotkv.net.HostPort;
import io.dotkv.telemetry.metrics.MetricsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a node for metrics and the canary. */
final class MetricsOptions {
    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            converter = HostPortConverter.class,
            description = "Serve metrics for Prometheus at this address, under /metrics. Default: off.")
    private @Nullable HostPort listen;

    @Option(
            names = "--otlp-metrics",
            paramLabel = "URL",
            description = "Send metrics to this OTLP/HTTP receiver every 15 s, such as http://localhost:4318. "
                    + "Default: off.")
    private @Nullable String otlp;

    @Option(
            names = "--canary",
            fallbackValue = "true",
            description = "Write, read and verify hidden keys once a second, and count violations of the guarantees.")
    private boolean canary;

    /** The settings that the options make, or a usage error. */
    MetricsSettings settings(boolean runsReplication) {
        UsageException.refuse(
                canary && !runsReplication, "--canary is for the process that runs the replication layer");
        return new MetricsSettings(
                Optional.ofNullable(listen), Optional.ofNullable(otlp).map(MetricsOptions::receiver), canary);
    }

    /** The error does not repeat the text, which may contain a password. */
    private static URI receiver(String text) {
        String rule = "--otlp-metrics takes an http or https URL without credentials, such as http://localhost:4318";
        try {
            URI url = new URI(text);
            UsageException.refuse(
                    !text.matches("https?://.*") || url.getHost() == null || url.getUserInfo() != null, rule);
            return url.getPath().length() > 1 ? url : url.resolve("/v1/metrics");
        } catch (URISyntaxException e) {
            throw new UsageException(rule);
        }
    }
}
