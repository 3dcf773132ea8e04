package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.redis.session.Session;
import java.util.function.ToLongFunction;

/** To how many different channels, patterns and shard channels somebody listens. */
public record SubscriptionCounts(long channels, long patterns, long shardChannels) {
    private static final SubscriptionCounts NONE = new SubscriptionCounts(0, 0, 0);

    /** Those of one client. On its scheduler. */
    public static SubscriptionCounts of(Session session) {
        return session.state(Subscriber.class).map(own -> by(own::count)).orElse(NONE);
    }

    /** Those of all clients of this node. */
    public static SubscriptionCounts of(Bus bus) {
        return by(flavor -> bus.topicsHere(flavor.space));
    }

    private static SubscriptionCounts by(ToLongFunction<Flavor> count) {
        return new SubscriptionCounts(
                count.applyAsLong(Flavor.CHANNEL), count.applyAsLong(Flavor.PATTERN), count.applyAsLong(Flavor.SHARD));
    }
}
