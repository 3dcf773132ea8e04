package io.dotkv.redis.sentinel;

import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The Redis ports that the other nodes offer. An offer outlasts the stream that has brought it for a while, if its node
 * still responds. A node that returns from a cut spreads that the others are dead, which ends their streams for a
 * moment, and that is no reason to move clients. One thread at a time.
 */
public final class HeardOffers {

    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<NodeId, Heard> heard = new LinkedHashMap<>();

    private record Heard(HostPort address, long atNanos) {}

    /** @param streams for each node with a stream to this one, what it offers now */
    public void hear(Map<NodeId, Optional<HostPort>> streams, Predicate<NodeId> responds, long nowNanos) {
        heard.entrySet()
                .removeIf(each -> streams.containsKey(each.getKey())
                        || !responds.test(each.getKey())
                        || nowNanos - each.getValue().atNanos > GRACE_NANOS);
        streams.forEach((node, offer) -> offer.ifPresent(address -> heard.put(node, new Heard(address, nowNanos))));
    }

    public Optional<HostPort> of(NodeId node) {
        return Optional.ofNullable(heard.get(node)).map(Heard::address);
    }
}
