package io.dotkv.storage.collection;

/** Where the change of one element goes. Commands and updates follow the same rule, with different limits. */
enum ElementPlace {
    /** The row of the key. */
    INLINE,
    /** The row of the element. */
    ROW,
    /**
     * Both rows: the change must reach the element's inline leaves, and those that another write has put in its row.
     */
    BOTH;

    /** How much the row of a key holds, or may hold. */
    record RowSize(int leaves, long bytes) {

        static final RowSize NONE = new RowSize(0, 0);
    }

    /**
     * Whether a write uses element rows.
     *
     * @param isLarge whether the collection has such rows already
     * @param wanted the size of the key's row if the whole write went there
     */
    static boolean spills(boolean isLarge, RowSize wanted, RowSize limit) {
        return isLarge || wanted.leaves > limit.leaves || wanted.bytes > limit.bytes;
    }

    /**
     * @param isInline whether the element has leaves in the row of the key
     * @param replaces false if the change adds to the present leaves, as an increment does. It then stays beside them
     */
    static ElementPlace of(boolean spills, boolean isInline, boolean replaces) {
        if (spills && !isInline) {
            return ROW;
        }
        return spills && replaces ? BOTH : INLINE;
    }
}
