package io.dotkv.redis.shard;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Exchanges offers as subscriptions of the bus, so an offer ends with the streams of its node. */
final class BusOfferBoard implements OfferBoard {

    private final Bus bus;
    private @Nullable ShardOffer announced;
    private Bus.@Nullable Listening subscription;

    BusOfferBoard(Bus bus) {
        this.bus = bus;
    }

    /** The new offer goes out before the old one ends. If the bus has no room for it, the next call tries again. */
    @Override
    public void announce(@Nullable ShardOffer own) {
        if (Objects.equals(own, announced)) {
            return;
        }
        Bus.Listening old = subscription;
        subscription = own == null ? null : bus.subscribe(Topic.shardOffer(own.encode()), (_, _) -> {});
        announced = subscription == null ? null : own;
        if (old != null) {
            old.close();
        }
    }

    @Override
    public void tellChange(Bytes digest) {
        var _ = bus.publishAccepted(Topic.FUNCTION_CHANGES, digest);
    }

    @Override
    public void onChange(Consumer<Bytes> listener) {
        var _ = bus.subscribe(Topic.FUNCTION_CHANGES, (_, digest) -> listener.accept(digest));
    }

    @Override
    public List<ShardOffer> heard() {
        List<ShardOffer> offers = new ArrayList<>();
        new TreeMap<>(bus.shardOffers())
                .forEach((sender, encoded) -> encoded.flatMap(bytes -> ShardOffer.decode(sender, bytes))
                        .ifPresent(offers::add));
        return offers;
    }
}
