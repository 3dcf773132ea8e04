package io.dotkv.kernel;

import java.util.ArrayList;
import java.util.List;

/**
 * Turns the stored leaves of a row into those that readers see, without checking for expiry. Values that a removal mark
 * hides are left out, and so are the removal marks and expiry marks themselves, and cancels without a share.
 *
 * <p>Each leaf stores an expiry, and concurrent commands can leave different ones in a row. A Redis key has only one,
 * so the leaves that commands have written are shown with the {@linkplain KeyExpiry expiry that was set last}.
 *
 * <p>Rows are joined, stored and sent with all their leaves, never in this form.
 */
public final class ShownLeaves {
    private static final byte VALUE = 2;

    private ShownLeaves() {}

    /** Returns the given list itself if readers see it as stored, so that most reads allocate nothing here. */
    public static List<Leaf> of(List<Leaf> stored) {
        return of(stored, DotSet.EMPTY);
    }

    /** @param cleared the dots that a clear mark has deleted, if the leaves are those of an element row */
    public static List<Leaf> of(List<Leaf> stored, DotSet cleared) {
        if (areAsStored(stored, cleared)) {
            return stored;
        }
        List<Leaf> removals = new ArrayList<>(0);
        List<Leaf> present = new ArrayList<>(stored.size());
        for (Leaf leaf : stored) {
            if (Marks.isRemoval(leaf)) {
                removals.add(leaf);
            } else if (!isDeleted(leaf, cleared)) {
                present.add(leaf);
            } else if (isValueOfElement(leaf)) {
                removals.add(Marks.removalOf(leaf, leaf.dot(), 0));
            }
        }
        for (Leaf mark : removals) {
            present.removeIf(leaf -> Marks.hides(mark, leaf));
        }
        List<Leaf> shown = new ArrayList<>(KeyExpiry.applied(present));
        shown.removeIf(Marks::isMark);
        return CancelLeaves.followingShares(shown);
    }

    /**
     * Whether a clear mark deletes a leaf. Removal marks and the cancels of resets stay. A concurrent write that
     * arrives late could otherwise show an older value, or bring back a removed amount.
     */
    public static boolean isDeleted(Leaf leaf, DotSet cleared) {
        return !cleared.isEmpty() && cleared.contains(leaf.dot()) && !Marks.isRecord(leaf);
    }

    private static boolean isValueOfElement(Leaf leaf) {
        byte[] path = leaf.path().array();
        return !leaf.role().isOwn() && path.length > 0 && path[path.length - 1] == VALUE;
    }

    private static boolean areAsStored(List<Leaf> stored, DotSet cleared) {
        for (int index = 0; index < stored.size(); index++) {
            Leaf leaf = stored.get(index);
            if (LeafKind.of(leaf).describesOthers() || isDeleted(leaf, cleared)) {
                return false;
            }
        }
        return KeyExpiry.isUniform(stored);
    }
}
