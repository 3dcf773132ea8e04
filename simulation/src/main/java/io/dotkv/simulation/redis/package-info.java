/**
 * Clients of the Redis port, and what they are promised. A {@link io.dotkv.simulation.redis.CommandHistory} draws
 * requests and judges their answers. It knows no transport, so the simulator and the tests of real processes share it.
 */
@NullMarked
package io.dotkv.simulation.redis;

import org.jspecify.annotations.NullMarked;
