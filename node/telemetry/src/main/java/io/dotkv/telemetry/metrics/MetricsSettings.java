package io.dotkv.telemetry.metrics;

import io.dotkv.net.HostPort;
import java.net.URI;
import java.util.Optional;

/**
 * Where the metrics of a node go.
 *
 * @param listen where Prometheus can scrape them
 * @param otlp the OTLP/HTTP receiver, with its path
 * @param hasCanary whether the node verifies keys of its own
 */
public record MetricsSettings(Optional<HostPort> listen, Optional<URI> otlp, boolean hasCanary) {}
