/** {@code dotkv sim}: simulates clusters on virtual time from seeds. */
@NullMarked
package io.dotkv.simulation.cli;

import org.jspecify.annotations.NullMarked;
