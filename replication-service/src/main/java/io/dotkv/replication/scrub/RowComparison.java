package io.dotkv.replication.scrub;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines whether the difference between the rows of one key at several replicas is explained by writes, or is
 * damage.
 *
 * <p>Each replica exports the row twice, all of them first, then all of them again. A leaf that one still has at the
 * second time, and that another said was replaced at the first, is damage when the one has applied, before the second
 * time, all that the other had seen at the first: whatever replaced the leaf has been applied there, and it is still
 * there. As long as it has not applied all that, nothing is known yet.
 *
 * <p>Only a clock tells what a replica has applied. A row also covers events that never came: if write 3 of an element
 * replaces write 2, which replaced write 1, a replica that missed write 2 covers it, and still has the leaf of write 1.
 *
 * @param isDecided whether all that replicas say of each other could be judged
 * @param unexplained the leaves, by their dots, each with the different payloads that there are of it
 */
record RowComparison(boolean isDecided, Map<Dot, Set<Bytes>> unexplained) {
    /**
     * Without the leaves that have expired at this wall time in any of the rows: that replica may remove them.
     *
     * @param clocks of the replicas, between the two exports
     */
    static RowComparison of(
            Map<NodeId, Row> first, Map<NodeId, DotSet> clocks, Map<NodeId, Row> second, long liveAtMillis) {
        Set<Dot> expiring = Stream.concat(first.values().stream(), second.values().stream())
                .flatMap(row -> row.leaves().stream())
                .filter(leaf -> leaf.isExpiredAt(liveAtMillis))
                .map(Leaf::dot)
                .collect(Collectors.toCollection(TreeSet::new));
        return of(without(expiring, first), clocks, without(expiring, second));
    }

    private static Map<NodeId, Row> without(Set<Dot> dots, Map<NodeId, Row> rows) {
        return new TreeMap<>(Maps.transformValues(
                rows,
                row -> new Row(
                        row.leaves().stream()
                                .filter(leaf -> !dots.contains(leaf.dot()))
                                .toList(),
                        row.context())));
    }

    private static RowComparison of(Map<NodeId, Row> first, Map<NodeId, DotSet> clocks, Map<NodeId, Row> second) {
        Map<Dot, Set<Bytes>> unexplained = new TreeMap<>();
        boolean isDecided = true;
        for (Map.Entry<NodeId, Row> later : second.entrySet()) {
            DotSet applied = clocks.getOrDefault(later.getKey(), DotSet.EMPTY);
            for (Row earlier : first.values()) {
                isDecided &= judge(earlier, applied, later.getValue(), unexplained);
            }
        }
        differentContents(second, unexplained);
        return new RowComparison(isDecided, unexplained);
    }

    /** Whether what the earlier row says of the leaves of the later one can be judged. */
    private static boolean judge(Row earlier, DotSet applied, Row later, Map<Dot, Set<Bytes>> unexplained) {
        boolean hasSeenAll = applied.containsAll(earlier.context())
                && later.context().containsAll(earlier.context())
                && !hasFloorOver(applied, earlier.context());
        boolean isDecided = true;
        for (Leaf leaf : later.leaves()) {
            boolean isSaidToBeReplaced =
                    earlier.context().contains(leaf.dot()) && !earlier.dots().contains(leaf.dot());
            // A replica without the renewal may have removed the leaf at its old expiry.
            boolean canBeJudged = hasSeenAll && leaf.isWithin(earlier.context());
            if (isSaidToBeReplaced && canBeJudged) {
                note(leaf, unexplained);
            }
            isDecided &= canBeJudged || !isSaidToBeReplaced;
        }
        return isDecided;
    }

    /** A floor also covers discarded events. A replica with the effect of one restates it before it takes the floor. */
    private static boolean hasFloorOver(DotSet applied, DotSet seen) {
        return seen.actors().stream().anyMatch(actor -> actor.boot() < applied.floorOf(actor.node()));
    }

    private static void differentContents(Map<NodeId, Row> rows, Map<Dot, Set<Bytes>> unexplained) {
        Map<Dot, Leaf> known = new TreeMap<>();
        for (Row row : rows.values()) {
            for (Leaf leaf : row.leaves()) {
                Leaf other = known.putIfAbsent(leaf.dot(), leaf);
                if (other != null && differ(leaf, other)) {
                    note(leaf, unexplained);
                    note(other, unexplained);
                }
            }
        }
    }

    /** Different renewals explain different expiries. */
    private static boolean differ(Leaf one, Leaf other) {
        return Objects.equals(one.renewal(), other.renewal())
                ? !one.equals(other)
                : !one.expiring(0, null).equals(other.expiring(0, null));
    }

    private static void note(Leaf leaf, Map<Dot, Set<Bytes>> unexplained) {
        unexplained.computeIfAbsent(leaf.dot(), unknown -> new TreeSet<>()).add(leaf.payload());
    }
}
