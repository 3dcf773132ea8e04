package io.dotkv.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the <i>cancels</i> among leaves, which take additions away from the shares with the same path. The <i>path</i>
 * of a leaf is the bytes that name its place in the key.
 */
public final class CancelLeaves {
    /**
     * The first payload byte of a cancel, and of a share of several additions. In a cancel, the second byte is 0. In
     * such a share, the counter of the dot that begins its span follows, which is never 0. A share of one addition
     * stores only its amount. It cannot be mistaken for the others, because an amount that begins with 127 has no
     * further byte.
     */
    public static final byte ESCAPE = 0x7f;

    private CancelLeaves() {}

    public static boolean isCancel(Leaf leaf) {
        return LeafKind.of(leaf).isCancel();
    }

    public static boolean isAmong(List<Leaf> leaves) {
        for (int index = 0; index < leaves.size(); index++) {
            if (isCancel(leaves.get(index))) {
                return true;
            }
        }
        return false;
    }

    public static boolean isReset(Leaf leaf) {
        return LeafKind.of(leaf) == LeafKind.RESET_CANCEL;
    }

    /**
     * Gives each cancel the latest expiry among the shares of its counter. A cancel without a share is left out,
     * because a cancel alone makes no key or element exist.
     */
    static List<Leaf> followingShares(List<Leaf> leaves) {
        if (!isAmong(leaves)) {
            return leaves;
        }
        Map<Bytes, Long> ends = new TreeMap<>();
        for (Leaf leaf : leaves) {
            if (!isCancel(leaf)) {
                ends.merge(
                        leaf.path(),
                        leaf.expiresMillis(),
                        (one, other) -> one == 0 || other == 0 ? 0 : Math.max(one, other));
            }
        }
        List<Leaf> following = new ArrayList<>(leaves.size());
        for (Leaf leaf : leaves) {
            Long endMillis = ends.get(leaf.path());
            if (endMillis != null) {
                following.add(isCancel(leaf) ? leaf.expiring(endMillis, leaf.renewal()) : leaf);
            }
        }
        return following;
    }
}
