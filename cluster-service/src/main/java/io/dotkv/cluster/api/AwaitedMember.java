package io.dotkv.cluster.api;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.kernel.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * A member that moves of partitions wait for. Immutable.
 *
 * @param partitions the number of partitions that wait for it
 * @param sinceMillis wall time of this observer since when the first of them waits, or the member is not alive
 */
public record AwaitedMember(NodeId node, Reason reason, int partitions, long sinceMillis) {
    /** Why a member is awaited. */
    public enum Reason {
        /** It is a new replica and fetches the data. */
        COPIES_DATA,
        /** It is a replica of before, and others fetch its last writes. */
        HANDS_OVER,
        /** It is not alive, and the move cannot go on without it. */
        NOT_ALIVE
    }

    private record Wait(int member, Reason reason) {
        static final Comparator<Wait> ORDER =
                Comparator.comparingInt(Wait::member).thenComparing(Wait::reason);
    }

    private record Waiting(int partitions, long sinceMillis) {
        Waiting with(Waiting other) {
            return new Waiting(partitions + other.partitions, Math.min(sinceMillis, other.sinceMillis));
        }
    }

    /**
     * All members that are awaited, in order of name, in a cluster that has formed.
     *
     * @param learnedMillis the wall time at which this observer learned of a version of the layout
     */
    public static List<AwaitedMember> of(ClusterView view, LongUnaryOperator learnedMillis) {
        Agreement agreement = view.agreement().orElseThrow();
        Layout layout = agreement.layout();
        BitSet living = view.living();
        SortedMap<Wait, Waiting> all = new TreeMap<>(Wait.ORDER);
        for (int partition = 0; partition < layout.partitions(); partition++) {
            Placement placement = agreement.state().layout().placementOf(partition);
            if (placement.isMoving()) {
                Waiting waiting = new Waiting(1, learnedMillis.applyAsLong(placement.version()));
                awaited(placement, living).stream()
                        .filter(wait -> agreement.state().hasNumber(wait.member()))
                        .forEach(wait -> all.merge(wait, waiting, Waiting::with));
            }
        }
        List<AwaitedMember> members = new ArrayList<>();
        all.forEach((wait, waiting) -> layout.named(new int[] {wait.member()})
                .forEach(node -> members.add(new AwaitedMember(
                        node,
                        wait.reason(),
                        waiting.partitions(),
                        wait.reason() == Reason.NOT_ALIVE
                                ? view.member(node).map(Member::sinceMillis).orElse(waiting.sinceMillis())
                                : waiting.sinceMillis()))));
        members.sort(Comparator.comparing(AwaitedMember::node).thenComparing(AwaitedMember::reason));
        return members;
    }

    private static List<Wait> awaited(Placement placement, BitSet living) {
        List<Wait> awaited = new ArrayList<>();
        boolean isJoining = placement.phase() == Phase.JOINING;
        int[] current = placement.current();
        int[] next = placement.next();
        for (int member : placement.holders()) {
            boolean joins = isJoining && !Placement.contains(current, member);
            boolean leaves = !isJoining && !Placement.contains(next, member);
            if (living.get(member)) {
                if (joins || leaves) {
                    awaited.add(new Wait(member, joins ? Reason.COPIES_DATA : Reason.HANDS_OVER));
                }
            } else if (joins
                    || (Placement.contains(current, member) && lacksMajority(current, living))
                    || (!isJoining && Placement.contains(next, member) && lacksMajority(next, living))) {
                awaited.add(new Wait(member, Reason.NOT_ALIVE));
            }
        }
        return awaited;
    }

    private static boolean lacksMajority(int[] replicas, BitSet living) {
        return !Placement.hasMajority(replicas, living::get);
    }
}
