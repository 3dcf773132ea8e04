package io.dotkv.bus;

import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.Space;

/** A name within a namespace, such as a channel or a key, to which listeners subscribe on the bus between nodes. */
public record Topic(Space space, Bytes name) {

    /** Large enough for the channel of a keyspace notification, which is a prefix and the longest key. */
    public static final int MAX_NAME_BYTES = 8 << 10;

    /** Carries the keys that change at any replica, for client-side caching. */
    public static final Topic INVALIDATIONS = new Topic(Space.INVALIDATION, Bytes.EMPTY);

    /** Carries the commands of all Redis clients, for {@code MONITOR}. */
    public static final Topic MONITOR = new Topic(Space.MONITOR, Bytes.EMPTY);

    /** Carries the changes of functions that a client in cluster mode is about to repeat at the other nodes. */
    public static final Topic FUNCTION_CHANGES = new Topic(Space.FUNCTION_CHANGE, Bytes.EMPTY);

    /** A node announces the address of its Redis port to the other nodes by subscribing to this topic. */
    public static Topic redisAddress(String address) {
        return new Topic(Space.REDIS_ADDRESS, Bytes.utf8(address));
    }

    /** A node announces a name by which Sentinel clients ask for the master by subscribing to this topic. */
    public static Topic masterName(String name) {
        return new Topic(Space.MASTER_NAME, Bytes.utf8(name));
    }

    /** A node announces its shard port and its hash slots by subscribing to this topic. */
    public static Topic shardOffer(Bytes encoded) {
        return new Topic(Space.SHARD_OFFER, encoded);
    }

    /** A channel of {@code SPUBLISH}, or of {@code PUBLISH}. */
    public static Topic channel(boolean isSharded, Bytes name) {
        return new Topic(isSharded ? Space.SHARD_CHANNEL : Space.CHANNEL, name);
    }

    public boolean isShardChannel() {
        return space == Space.SHARD_CHANNEL;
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
