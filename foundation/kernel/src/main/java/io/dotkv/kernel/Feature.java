package io.dotkv.kernel;

/**
 * The features that a node may use only if its peers understand them. Each names the first format that has it. A format
 * is one number for everything that the nodes of a release send to each other.
 *
 * <p>The replication layer asks {@code Topology.supports}, and a replica asks {@code Peers.support}. A field that older
 * nodes can ignore without harm needs no feature, and neither does anything that {@link #OLDEST_FORMAT} has.
 */
public enum Feature {
    /**
     * A sorted set with element rows can have members of more than 32 KiB. The bytes by which such a member is sorted
     * hold only its beginning and its hash.
     */
    LONG_MEMBERS(7),
    /** A long value of {@code SET} is stored in pieces, called <i>pages</i>, of 32 KiB instead of 1 KiB. */
    WIDE_PAGES(7),

    /** A string can grow beyond 16 MiB, and is then read and copied in parts. */
    STRINGS_IN_PARTS(7),

    /** The settings of a database can name the region that runs its commands. */
    DATABASE_REGIONS(7),

    /** Replicas promise epochs, so that a partition has one home at a time. */
    HOME_EPOCHS(7),
    /** A storage can list or count keys one partition after the other. */
    PARTITION_WALKS(7),

    /** A storage names the keys of all small databases in one call. */
    FEW_KEYS(7),

    /** A database can be partitioned by slot, or as one piece. */
    PARTITION_RULES(7);

    /** The format of this build. No feature and no data folder has a later one. */
    public static final int CURRENT_FORMAT = 7;

    /** The format of the last release. Nodes with an older format cannot work in a cluster with this build. */
    public static final int OLDEST_FORMAT = 6;

    /** The version of the release that has {@link #OLDEST_FORMAT}, for messages. */
    public static final String OLDEST_RELEASE = "1.2.0";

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
