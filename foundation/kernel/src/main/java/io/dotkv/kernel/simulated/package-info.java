/**
 * The ports for a simulation: {@link io.dotkv.kernel.simulated.SimulatedTime} is a clock and any number of schedulers
 * on one queue, so that time only advances when told to. {@link io.dotkv.kernel.simulated.SimulatedNetwork} carries
 * the messages between their processes. Randomness is {@link io.dotkv.kernel.ports.SeededRandom} here as everywhere.
 */
@NullMarked
package io.dotkv.kernel.simulated;

import org.jspecify.annotations.NullMarked;
