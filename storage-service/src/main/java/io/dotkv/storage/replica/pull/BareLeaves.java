package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * Leaves that travel as their dot and their expiry alone, because the receiver's clock has the dot.
 *
 * <p>A replica whose clock has a dot either has its leaf, or has seen the leaf die. In the first case it takes path,
 * time and payload from its own row. In the second case the join drops the leaf, whatever the leaf holds. So the
 * receiver ends with the same row as if the leaves had come whole. A receiver that has lost the dot since it asked must
 * not take the row.
 */
public final class BareLeaves {
    private BareLeaves() {}

    /**
     * The delta with those leaves bare whose dots the receiver has.
     *
     * @param bare gets their dots
     */
    public static Delta strip(Delta delta, DotSet known, List<Dot> bare) {
        List<Leaf> leaves = new ArrayList<>(delta.leaves().size());
        for (Leaf leaf : delta.leaves()) {
            if (known.contains(leaf.dot())) {
                bare.add(leaf.dot());
                leaves.add(new Leaf(
                        leaf.dot(), Bytes.EMPTY, HybridTime.ZERO, Bytes.EMPTY, leaf.expiresMillis(), leaf.renewal()));
            } else {
                leaves.add(leaf);
            }
        }
        return new Delta(delta.key(), leaves, delta.context(), delta.events());
    }

    /** Whether a replica with this clock can take the delta. */
    static boolean areKnown(Delta delta, DotSet bare, DotSet clock) {
        return delta.leaves().stream().map(Leaf::dot).filter(bare::contains).allMatch(clock::contains);
    }

    /** The delta with what the own row has of its bare leaves. Those that are dead here stay bare. */
    static Delta restore(Delta delta, DotSet bare, Row own) {
        List<Leaf> leaves = new ArrayList<>(delta.leaves());
        leaves.replaceAll(leaf -> own.leaf(leaf.dot())
                .filter(whole -> bare.contains(whole.dot()))
                .map(whole -> whole.expiring(leaf.expiresMillis(), leaf.renewal()))
                .orElse(leaf));
        return new Delta(delta.key(), leaves, delta.context(), delta.events());
    }
}
