package io.dotkv.storage.api;

/** The quorums in which a replica takes part. Without regions a replica has the full vote or none. */
public enum Vote {
    /** It may lack acknowledged writes. */
    NONE,
    /** It has the writes that its own region has acknowledged, and may lack others. */
    LOCAL,
    FULL;

    /** Whether a replica with this vote can serve a request that needs that one. */
    public boolean covers(Vote needed) {
        return compareTo(needed) >= 0;
    }

    /** What a request needs. */
    public static Vote needed(boolean isLocal) {
        return isLocal ? LOCAL : FULL;
    }
}
