package io.dotkv.replication.commit;

import io.dotkv.storage.api.Confirmation;

/**
 * Tells from the {@linkplain io.dotkv.storage.api.Confirmation#fence fences} of answers whether a replica that has
 * answered earlier may have lost its disk and caught up since. One thread at a time.
 */
public final class FenceWatch {
    private long known;
    private boolean hasSeenUnknown;

    /** @param version a version of the agreed state that was known before the first call was sent */
    public FenceWatch(long version) {
        this.known = version;
    }

    /** Whether an answer with this fence casts no doubt on the earlier ones. */
    public boolean covers(long fence) {
        return fence <= known;
    }

    /** Takes the fence of an answer. If this returns true, no call that was sent so far counts. */
    public boolean doubts(long fence) {
        boolean isUnknown = fence == Confirmation.UNKNOWN_FENCE;
        boolean doubts = isUnknown ? !hasSeenUnknown : fence > known;
        hasSeenUnknown |= isUnknown;
        known = isUnknown ? known : Math.max(known, fence);
        return doubts;
    }
}
