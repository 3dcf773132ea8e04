/**
 * The metrics of a node; {@code docs/reference/metrics.md} lists them. {@code NodeMetrics} connects the layers to
 * {@code Metrics}, which defines instruments of OpenTelemetry. {@code MetricsExporters} sends them out.
 */
@NullMarked
package io.dotkv.telemetry.metrics;

import org.jspecify.annotations.NullMarked;
