package io.dotkv.simulation;

/** The kinds of faults that only a run with regions has. */
enum RegionFault {
    /** A region is cut off from all others, often for more writes than the logs hold. */
    CUT_OFF,
    /** One link is cut. A third region still reaches both ends. */
    CUT_LINK,
    /** A link is slow for a while, sometimes slower than the probes allow. */
    SLOW_LINK,
    /** All processes of a region that is cut off are ended at once, and start again in the cut. */
    KILLED_REGION,
    /** The same, and all its machines lose what they have not synced. */
    POWER_LOSS,
    /** A node is ended just after a write from another region has reached it, before it can pass that on. */
    DYING_RELAY,
    /** A node starts in a cut, takes writes, and starts again from a copy of its disk that is older than that. */
    RESTORED_DISK,
    /** A region gets another count: it is drained, filled, or gets a replica more or less. */
    COUNT;

    /** Whether the nodes of each region go on undisturbed among themselves. */
    boolean isOfLinks() {
        return this == CUT_OFF || this == CUT_LINK || this == SLOW_LINK;
    }
}
