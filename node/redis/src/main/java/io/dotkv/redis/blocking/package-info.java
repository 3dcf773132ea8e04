/**
 * The pops that wait. Each node keeps its own waiters, in the order of their arrival. They try again when a client of
 * this node has added to a key, when {@link io.dotkv.redis.blocking.WakeUps} says that one of another node has, and now
 * and then.
 */
@NullMarked
package io.dotkv.redis.blocking;

import org.jspecify.annotations.NullMarked;
