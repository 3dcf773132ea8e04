package io.dotkv.kernel;

/**
 * The features that a node may use only if its peers understand them. Each names the first format that has it. A format
 * is one number for everything that the nodes of a release send to each other.
 *
 * <p>The replication layer asks {@code Topology.supports}, and a replica asks {@code Peers.support}. A field that older
 * nodes can ignore without harm needs no feature, and neither does anything that {@link #OLDEST_FORMAT} has.
 */
public enum Feature {
    /** The verbs {@code XDELEX} and {@code XACKDEL}. */
    STREAM_DELETES(9),

    /** An operator's choice of the strict database, which an older node would drop from the settings at its start. */
    STRICT_CHOICE(9),

    /** Programs that move their writes to the disk, and batches that have their writes in segments. */
    SEGMENTS(9),

    /** Homes that pause together, and keep their rows of that instant for a backup. */
    PINS(9),

    /** Calls whose commands all run in one step, or not at all. */
    WHOLE_CALLS(9),

    /** The last step of a long {@code LINSERT}. */
    LONG_INSERTS(9),

    /** Homes that list the keys which a flush deletes. */
    HOME_FLUSH(9);

    /** The format of this build. No feature and no data folder has a later one. */
    public static final int CURRENT_FORMAT = 9;

    /** The format of the last release. Nodes with an older format cannot work in a cluster with this build. */
    public static final int OLDEST_FORMAT = 8;

    /** The version of the release that has {@link #OLDEST_FORMAT}, for messages. */
    public static final String OLDEST_RELEASE = "1.4.0";

    /** Stands for the format of a node that has announced no format. This format has no feature. */
    public static final int UNKNOWN_FORMAT = 0;

    private final int firstFormat;

    Feature(int firstFormat) {
        this.firstFormat = firstFormat;
    }

    public int firstFormat() {
        return firstFormat;
    }

    public boolean isIn(int format) {
        return format >= firstFormat;
    }
}
