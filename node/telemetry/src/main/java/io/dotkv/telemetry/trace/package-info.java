/**
 * Observes the requests of a node: it records and exports the spans of sampled ones, and logs slow ones. Start at
 * {@link io.dotkv.telemetry.trace.Diagnostics}.
 */
@NullMarked
package io.dotkv.telemetry.trace;

import org.jspecify.annotations.NullMarked;
