package io.dotkv.redis.shard;

import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Where the nodes of a region exchange their offers. One thread at a time. */
interface OfferBoard {

    /** Replaces the offer of this node. Null withdraws it. */
    void announce(@Nullable ShardOffer own);

    /** The offers of the other nodes, in the order of their names. */
    List<ShardOffer> heard();

    /** Tells the shard ports of all nodes, including this one, the digest of a change of functions. */
    default void tellChange(Bytes digest) {}

    /** Passes such digests to a listener from now on. */
    default void onChange(Consumer<Bytes> listener) {}
}
