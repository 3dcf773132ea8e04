/**
 * Redis programs whose clients work on the same keys in all regions at once. Each is a {@link
 * io.dotkv.simulation.regional.RegionalProgram}, which draws its requests and judges their answers.
 */
@NullMarked
package io.dotkv.simulation.regional;

import org.jspecify.annotations.NullMarked;
