/** What the exporters of metrics and of spans share: their receiver, and how they name this process. */
@NullMarked
package io.dotkv.telemetry.otlp;

import org.jspecify.annotations.NullMarked;
