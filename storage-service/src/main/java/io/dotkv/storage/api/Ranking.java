package io.dotkv.storage.api;

import io.dotkv.kernel.HybridTime;
import java.util.Optional;

/**
 * What the coordinator tells a replica about an attempt of a write. The replica derives the attempt's time and its
 * {@linkplain io.dotkv.kernel.AttemptFacts#rank rank} from it.
 *
 * @param readTime the newest time that the client had read when it got its context, if the context tells that
 * @param hasAsked whether it is a retry without a context, and a quorum has answered that it knows no earlier attempt
 */
public record Ranking(Optional<HybridTime> readTime, boolean hasAsked) {
    /** The rank is the newest time among the leaves that the attempt replaces. */
    public static final Ranking BY_REPLACED = new Ranking(Optional.empty(), false);

    public static final Ranking ASKED = new Ranking(Optional.empty(), true);

    /**
     * The time of the attempt's leaves. It is above the rank also if another node's clock is further ahead than the
     * hybrid clock follows.
     *
     * @param newest the newest time in the row
     */
    public HybridTime timeOf(HybridTime now, HybridTime newest) {
        return now.above(readTime.isPresent() ? newest.max(readTime.get()) : newest);
    }

    /** @param replaced the newest time among the leaves that the attempt replaces */
    public HybridTime rankOf(HybridTime time, HybridTime replaced) {
        return readTime.orElse(hasAsked ? time.previous() : replaced);
    }
}
