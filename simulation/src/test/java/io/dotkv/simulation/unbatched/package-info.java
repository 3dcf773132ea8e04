/** Scenarios for the mechanisms that only a cluster with a node of 1.3.0 uses. No other test needs this package. */
@org.jspecify.annotations.NullMarked
package io.dotkv.simulation.unbatched;
