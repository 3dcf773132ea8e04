package io.dotkv.kernel;

import java.util.List;

/**
 * Recognises <i>cancels</i>: the leaves that take surplus additions away from a counter. A cancel has the path of the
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

    /** Leaves out each cancel that has no share beside it, because a cancel alone makes no key or element exist. */
    public static List<Leaf> withoutLone(List<Leaf> leaves) {
        if (!isAmong(leaves)) {
            return leaves;
        }
        return leaves.stream()
                .filter(leaf -> !isCancel(leaf)
                        || leaves.stream().anyMatch(share -> share.path().equals(leaf.path()) && !isCancel(share)))
                .toList();
    }
}
