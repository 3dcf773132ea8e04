/** Settings that can be changed while a node runs, and the log whose levels are one of them. */
@NullMarked
package io.dotkv.telemetry.live;

import org.jspecify.annotations.NullMarked;
