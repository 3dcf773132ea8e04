/**
 * Observes the requests of a node: it records and exports the spans of sampled ones, and logs slow ones. Start at
 * {@link io.dotkv.launcher.trace.Diagnostics}.
 */
@NullMarked
package io.dotkv.launcher.trace;

import org.jspecify.annotations.NullMarked;
