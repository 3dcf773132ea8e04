/** The port for tracing. Layers open spans and never read them, so a trace has no influence on a protocol. */
@NullMarked
package io.dotkv.kernel.trace;

import org.jspecify.annotations.NullMarked;
