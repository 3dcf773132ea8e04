package io.dotkv.kernel.types;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ShownLeaves;
import java.util.List;

/**
 * Tells which leaves of the element rows of one collection count, by its control row. Immutable.
 *
 * @param cleared the leaves that are deleted
 * @param deadlineMillis when all elements end; 0 for never
 * @param wallMillis the present time
 */
public record LiveElements(DotSet cleared, long deadlineMillis, long wallMillis) {

    public static LiveElements of(Row control, long wallMillis) {
        return new LiveElements(
                LargeCollections.cleared(control), LargeCollections.deadlineMillis(control), wallMillis);
    }

    public boolean isPastDeadline() {
        return deadlineMillis != 0 && deadlineMillis <= wallMillis;
    }

    /**
     * An element row without the leaves that are deleted or have expired. The others lose their roles, because readers
     * put several elements together, and the expiry of one must not pass to the others.
     */
    public Row in(Row element) {
        List<Leaf> live = ShownLeaves.of(element.leaves(), cleared).stream()
                .filter(leaf -> !isPastDeadline() && !leaf.isExpiredAt(wallMillis))
                .map(leaf -> leaf.as(ExpiryRole.OWN))
                .toList();
        return new Row(live, element.context());
    }

    /** The leaves of an element, with only the expiries that differ from that of the collection. */
    public List<Leaf> withOwnExpiries(List<Leaf> leaves) {
        return leaves.stream()
                .map(leaf -> leaf.expiresMillis() == deadlineMillis ? leaf.expiring(0, null) : leaf)
                .toList();
    }

    /** The leaves of an element, none of which outlives the collection. */
    public List<Leaf> withDeadline(List<Leaf> leaves) {
        return leaves.stream()
                .map(leaf -> deadlineMillis != 0 && (leaf.expiresMillis() == 0 || leaf.expiresMillis() > deadlineMillis)
                        ? leaf.expiring(deadlineMillis, null)
                        : leaf)
                .toList();
    }
}
