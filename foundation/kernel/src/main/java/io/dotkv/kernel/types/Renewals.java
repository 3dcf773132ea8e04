package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PlainLeaves;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The two ways to give everything under a key a new expiry: {@link #inPlace} and {@link #byCopy}. Two kinds of leaves
 * keep their old expiry: those that have expired, and those that record the removal of an element from a
 * {@link RemoveWinsSet}. Leaves that differ only in dot and expiry are <i>copies</i> of one write, and both ways keep
 * one of them.
 *
 * <p>The laws and their reasons: {@code docs/internals/decisions/0044-renewals.md}.
 */
final class Renewals {
    private Renewals() {}

    /** What the copies of a leaf have in common. Equal shares of two actors are no copies: both count. */
    private record Write(
            Bytes path,
            HybridTime time,
            Bytes payload,
            @Nullable Dot share) {
        static Write of(Leaf leaf) {
            return new Write(
                    leaf.path(), leaf.time(), leaf.payload(), Addition.isCounter(leaf.path()) ? leaf.dot() : null);
        }

        boolean isIncrement() {
            return PlainLeaves.isMarked(payload)
                    || ElementLeaves.isDecimal(path)
                    || (!path.isEmpty() && path.array()[0] == DataType.SORTED_SET.code());
        }
    }

    /**
     * Renews the leaves under their old dots, so that a write that replaces a leaf also replaces its renewal. Of
     * several copies, the one with the highest dot stays, so that concurrent renewals never remove all copies. All
     * copies stay if the draft asks for that, because they may be attempts of a retried write.
     */
    static void inPlace(Draft draft) throws ImpossibleChangeException {
        List<Leaf> renewed = new ArrayList<>();
        List<Leaf> redundant = new ArrayList<>();
        for (List<Leaf> copies : renewable(draft, true)) {
            int firstKept = draft.keepsCopies() ? 0 : copies.size() - 1;
            redundant.addAll(copies.subList(0, firstKept));
            renewed.addAll(copies.subList(firstKept, copies.size()));
        }
        draft.renew(renewed, redundant);
    }

    /**
     * Renews each leaf by copying it under a new dot, which no concurrent delete covers. This is used if the update in
     * the storage's gRPC request does not set the field {@code in_place}.
     */
    static void byCopy(Draft draft) throws ImpossibleChangeException {
        List<List<Leaf>> writes = renewable(draft, false);
        // The new dots must keep the order of leaves with equal times.
        writes.sort((one, other) -> Leaf.NEWEST_FIRST.compare(other.getLast(), one.getLast()));
        writes.forEach(draft::copy);
    }

    /** Groups the leaves to renew into lists of copies, each in ascending order of dot. */
    private static List<List<Leaf>> renewable(Draft draft, boolean isInPlace) throws ImpossibleChangeException {
        Map<Write, List<Leaf>> writes = new LinkedHashMap<>();
        for (Leaf leaf : draft.leaves()) {
            if (!draft.isExpired(leaf) && !RemoveWinsSet.isRemoval(leaf.path(), leaf.payload())) {
                writes.computeIfAbsent(Write.of(leaf), _ -> new ArrayList<>()).add(leaf);
            }
        }
        if (writes.keySet().stream().allMatch(write -> write.path.equals(Marks.EXPIRY))) {
            throw new ImpossibleChangeException("the key has no value");
        } else if (writes.size() > Update.MAX_STEPS) {
            throw new ImpossibleChangeException("the key has more than " + Update.MAX_STEPS
                    + " values or elements; write them again with the new expiry");
        } else if (writes.keySet().stream()
                .anyMatch(write -> write.share != null && !(isInPlace && write.isIncrement()))) {
            throw new ImpossibleChangeException("the key has a counter, whose expiry only its additions set");
        }
        return new ArrayList<>(writes.values());
    }
}
