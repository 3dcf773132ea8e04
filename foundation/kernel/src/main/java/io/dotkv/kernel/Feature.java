package io.dotkv.kernel;

/**
 * What a node may use only if its peers understand it, each with the first format that has it. A format is one number
 * for everything that the nodes of a release send to each other.
 *
 * <p>The replication layer asks {@code Topology.supports}, and a replica asks {@code Peers.support}. A field that older
 * nodes can ignore without harm needs no feature.
 */
public enum Feature {
    /** Stands for what needs no feature. Every node has it, also one whose format is unknown. */
    NONE(0),
    /** A leaf gets a later expiry under its dot. An older replica would keep the first expiry, and remove the value. */
    RENEWALS(4),
    /** The elements of a collection have rows of their own. */
    LARGE_COLLECTIONS(4),
    /** A strict group moves its receipts to pages. */
    RECEIPT_PAGES(4),
    /** The request id of a strict write belongs to its user. */
    USERS_IN_RECEIPTS(4),
    /** A fallback can promise to keep no writes of actors that are about to be retired. */
    FENCED_HINTS(5),
    /** A pull can tell the id of a write with neither its row nor its key. */
    IDS_WITHOUT_KEYS(5),
    /** An attempt of a write does not leave its row by expiry while another attempt lives. */
    KEPT_ATTEMPTS(5),
    /** The preferred replica for commands depends on the partition, and replicas take the calls that go with that. */
    SHARED_COMMANDS(5),
    /**
     * Numbered databases, their agreed settings, and the verbs and kinds of data that format 4 lacks, such as streams.
     */
    REDIS_FAMILIES(5),

    /** Members have regions, which the agreed state holds. */
    REGIONS(5),
    /**
     * A replica can be asked for the name of a write, contexts tell a time, and counters have spans and cancels.
     */
    RANKED_ATTEMPTS(6),

    /** A move deletes from its source only what its copy has read. */
    COPY_CONTEXTS(6),
    /** A blocking pop claims its elements, and removes them after its reply. */
    CLAIMS(6),
    /** Leaves have roles in the expiry of their key, and a removal leaves records of what it has taken away. */
    RESETS(6),
    /** A string that is changed in parts is stored in pages, whose bits merge. */
    PAGED_STRINGS(6),

    /** Where the same members hold all partitions, one of them runs all commands, and the layout names it. */
    HOMES(6),

    /** A member of a sorted set can be longer than the part of it that the order of the set holds. */
    LONG_MEMBERS(7),
    /** A long value of {@code SET} is stored in wide pages. */
    WIDE_PAGES(7);

    /** The format of this build. No feature and no data folder has a later one. */
    public static final int CURRENT_FORMAT = 7;

    /** The newest format whose nodes do not announce it. Flags in their pulls and streams tell it from format 2. */
    public static final int UNANNOUNCED_FORMAT = 4;

    /** The oldest format whose nodes can be in a cluster with this release. */
    public static final int OLDEST_FORMAT = 2;

    /** Stands for the format of a node that has told none. It has no feature. */
    public static final int UNKNOWN_FORMAT = 0;

    private final int firstFormat;

    Feature(int firstFormat) {
        this.firstFormat = firstFormat;
    }

    public int firstFormat() {
        return firstFormat;
    }

    /** What something needs that needs both: the feature of the later format. */
    public Feature and(Feature other) {
        return other.firstFormat > firstFormat ? other : this;
    }

    public boolean isIn(int format) {
        return format >= firstFormat;
    }
}
