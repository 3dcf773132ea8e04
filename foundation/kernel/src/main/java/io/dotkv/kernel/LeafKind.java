package io.dotkv.kernel;

/**
 * What a leaf is for. No kind is stored: {@link #of} derives the kind, without allocating, from the leaf's payload and
 * its <i>path</i>, the bytes that name its place in the key. Code that treats kinds differently switches over this
 * type, so the compiler finds that code when a kind is added.
 *
 * <p>Which code writes, reads and frees each kind, and how to add a kind: {@code docs/internals/convergence.md}.
 */
public enum LeafKind {
    /** A plain value, or a register, flag or element of a data type. A leaf of an unknown type is a value too. */
    VALUE,
    /** The sum that one actor has added to a counter, a score or a decimal. */
    SHARE,
    /** Takes from a counter the additions that retries have made twice. */
    SURPLUS_CANCEL,
    /** Subtracts the amount of a removed share from later versions of that share, which still include the amount. */
    RESET_CANCEL,
    /** Says that a command has given a key or a field the expiry of this leaf. */
    EXPIRY_MARK,
    /** Says that a command has found the key or some of its fields expired. */
    END_MARK,
    /** Stands for a removed value, and hides the older values at the path of that value. */
    REMOVAL_MARK,
    /** Says that a collection or a string of the key has element rows. */
    HEAD,
    /** Deletes the leaves of element rows that the clock in its payload covers. */
    CLEAR_MARK,
    /** Holds the expiry of a large collection: when this leaf expires, all elements count as gone. */
    DEADLINE,
    /** Records that a replica has freed the deleted leaves in the element rows. Its payload is that replica's clock. */
    SWEPT_MARK,
    /**
     * Describes a string that is stored in pieces, called <i>pages</i>: the write that began the string, its length,
     * and the pages themselves if the string is short.
     */
    HEADER,
    /** A page of a long string, in an element row. */
    PAGE;

    private static final byte COUNTER = 3;
    private static final byte MAP = 8;
    private static final byte SORTED_SET = 9;
    private static final byte DECIMAL = 16;

    /** The kind of a leaf. The kernel's README lists the first bytes of paths, under "The format of rows". */
    public static LeafKind of(Leaf leaf) {
        byte[] path = leaf.path().array();
        return path.length == 0 ? VALUE : of(path, leaf.payload().array());
    }

    private static LeafKind of(byte[] path, byte[] payload) {
        return switch (path[0]) {
            case 11 -> path.length == 2 ? HEAD : VALUE;
            case 12 -> path.length == 1 ? CLEAR_MARK : VALUE;
            case 13 -> path.length == 1 ? DEADLINE : VALUE;
            case 14 -> path.length == 1 ? SWEPT_MARK : VALUE;
            case 17 -> path.length == 1 ? EXPIRY_MARK : VALUE;
            case 18 -> REMOVAL_MARK;
            case 20 -> path.length == 1 ? HEADER : VALUE;
            case 21 -> PAGE;
            case 22 -> path.length == 1 ? END_MARK : VALUE;
            default -> isCounter(path) ? ofCounter(payload) : VALUE;
        };
    }

    /** Shares and cancels have the same path, so only the payload tells them apart. */
    private static LeafKind ofCounter(byte[] payload) {
        boolean isCancel = payload.length > 2 && payload[0] == CancelLeaves.ESCAPE && payload[1] == 0;
        return !isCancel ? SHARE : payload[2] == 0 ? RESET_CANCEL : SURPLUS_CANCEL;
    }

    /** Whether the leaves at a path are the shares and cancels of a counter, a score or a decimal. */
    public static boolean isCounter(byte[] path) {
        int last = path.length - 1;
        if (last < 0 || (path[last] != COUNTER && path[last] != DECIMAL)) {
            return false;
        }
        // The last byte can also be the end of a set's element. It names a data type only if it directly follows the
        // last name of a map's field or a sorted set's member in the path.
        int at = 0;
        while (at < last && (path[at] == MAP || path[at] == SORTED_SET)) {
            int nameBytes = 0;
            int shift = 0;
            do {
                nameBytes |= (path[++at] & 0x7f) << shift;
                shift += 7;
            } while (path[at] < 0 && at < last && shift < 28);
            at += 1 + nameBytes;
        }
        return at == last;
    }

    public boolean isCancel() {
        return this == SURPLUS_CANCEL || this == RESET_CANCEL;
    }

    /** Whether such a leaf only changes how other leaves of its row are read, and so makes no key or element exist. */
    public boolean describesOthers() {
        return switch (this) {
            case SURPLUS_CANCEL, RESET_CANCEL, EXPIRY_MARK, END_MARK, REMOVAL_MARK -> true;
            case VALUE, SHARE, HEAD, CLEAR_MARK, DEADLINE, SWEPT_MARK, HEADER, PAGE -> false;
        };
    }

    /**
     * Whether such a leaf is the record of a removal. A delete keeps these records, because a concurrent write may
     * still arrive. Without the record, that write could show an older value, or bring back a removed amount.
     */
    public boolean isRecord() {
        return switch (this) {
            case RESET_CANCEL, REMOVAL_MARK -> true;
            case VALUE, SHARE, SURPLUS_CANCEL, EXPIRY_MARK, END_MARK -> false;
            case HEAD, CLEAR_MARK, DEADLINE, SWEPT_MARK, HEADER, PAGE -> false;
        };
    }
}
