/** The Redis protocol, as an adapter on the client API. */
@NullMarked
package io.dotkv.redis;

import org.jspecify.annotations.NullMarked;
