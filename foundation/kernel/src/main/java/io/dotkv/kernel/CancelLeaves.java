package io.dotkv.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Recognises <i>cancels</i>: the leaves that take additions away from a counter. A cancel has the path of the
 * counter's shares, and a payload that begins like that of no share.
 */
public final class CancelLeaves {
    /** Begins a cancel, where a zero byte follows, and a share that tells its first addition. No amount begins so. */
    public static final byte ESCAPE = 0x7f;

    private CancelLeaves() {}

    public static boolean isCancel(Leaf leaf) {
        byte[] path = leaf.path().array();
        byte[] payload = leaf.payload().array();
        return path.length > 0
                && payload.length > 2
                && payload[0] == ESCAPE
                && payload[1] == 0
                && (path[path.length - 1] == PlainLeaves.COUNTER.array()[0]
                        || path[path.length - 1] == PlainLeaves.DECIMAL.array()[0]);
    }

    public static boolean isAmong(List<Leaf> leaves) {
        for (int index = 0; index < leaves.size(); index++) {
            if (isCancel(leaves.get(index))) {
                return true;
            }
        }
        return false;
    }

    /** Whether it is the cancel that a reset has left of a share. */
    public static boolean isReset(Leaf leaf) {
        return isCancel(leaf) && leaf.payload().array()[2] == 0;
    }

    /**
     * Lets each cancel live as long as the last share of its counter. One without a share is left out, because a cancel
     * alone makes no key or element exist.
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
