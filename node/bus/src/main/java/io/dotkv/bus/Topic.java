package io.dotkv.bus;

import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.Space;

/**
 * What listeners subscribe to on the bus, which carries messages between nodes: a name within a namespace, such as a
 * channel or a key.
 */
public record Topic(Space space, Bytes name) {

    /** Has room for the longest key behind the prefix of a keyspace notification. */
    public static final int MAX_NAME_BYTES = 8 << 10;

    /** The keys that change at any replica. */
    public static final Topic INVALIDATIONS = new Topic(Space.INVALIDATION, Bytes.EMPTY);

    /** The commands of all Redis clients. */
    public static final Topic MONITOR = new Topic(Space.MONITOR, Bytes.EMPTY);

    /** A node listens to the address of its Redis port, and so makes that address known. */
    public static Topic redisAddress(String address) {
        return new Topic(Space.REDIS_ADDRESS, Bytes.utf8(address));
    }

    /** A node listens to the names by which Sentinel clients ask for the master, and so makes them known. */
    public static Topic masterName(String name) {
        return new Topic(Space.MASTER_NAME, Bytes.utf8(name));
    }

    /** Whether the topic is a key, for which blocked clients wait. */
    boolean isKey() {
        return space == Space.ORDINARY_KEY || space == Space.STRICT_KEY;
    }

    /**
     * About how much memory the topic takes in a table of listeners. A pattern counts more, since each message is
     * matched against every pattern.
     */
    long weightBytes() {
        return 256L + (space == Space.PATTERN ? 64L : 1L) * name.length();
    }
}
