package io.dotkv.redis.shard;

import io.dotkv.redis.cluster.SlotSet;

/**
 * The slots that a node has, together with those that it has lost a short time ago. A node does not know which slots it
 * had before its start, so it begins with all. One thread at a time.
 */
final class RecentSlots {

    private SlotSet present = SlotSet.ALL;
    private SlotSet recent = SlotSet.ALL;
    private long lostNanos;

    /**
     * Takes the present slots and returns the recent ones. Lost slots stay until none was lost for {@code keptNanos}.
     */
    SlotSet update(SlotSet slots, long keptNanos, long nowNanos) {
        if (!present.without(slots).isEmpty()) {
            lostNanos = nowNanos;
        }
        present = slots;
        recent = nowNanos - lostNanos < keptNanos ? recent.with(slots) : slots;
        return recent;
    }
}
