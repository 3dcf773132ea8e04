package io.dotkv.redis.connection;

import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * What {@code INFO} tells of the node.
 *
 * @param version of DotKV
 * @param port on which the Redis port listens
 * @param isServing whether it takes commands on keys
 */
public record NodeFacts(String name, String version, IntSupplier port, int maxConnections, BooleanSupplier isServing) {

    /** The version of Redis whose commands and replies are meant. Libraries choose their commands by it. */
    static final String REDIS_VERSION = "7.2.4";
}
