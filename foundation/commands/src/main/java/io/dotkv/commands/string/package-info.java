/** The verbs on strings, also as bitmaps, counters and HyperLogLogs. */
@NullMarked
package io.dotkv.commands.string;

import org.jspecify.annotations.NullMarked;
