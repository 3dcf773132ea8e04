package io.dotkv.redis.shard;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where the nodes of a region exchange their offers. One thread at a time. */
interface OfferBoard {

    /** Replaces the offer of this node. Null withdraws it. */
    void announce(@Nullable ShardOffer own);

    /** The offers of the other nodes, in the order of their names. */
    List<ShardOffer> heard();
}
