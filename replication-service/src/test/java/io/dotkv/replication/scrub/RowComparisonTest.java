package io.dotkv.replication.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What writes explain is no damage, and what they do not is. */
class RowComparisonTest {
    private static final Actor A = new Actor(1, 1);
    private static final Actor B = new Actor(2, 1);

    private static Leaf leaf(Actor actor, long counter, String value) {
        return new Leaf(new Dot(actor, counter), Bytes.EMPTY, new HybridTime(counter), Bytes.utf8(value));
    }

    private static Row row(DotSet clock, Leaf... leaves) {
        return new Row(List.of(leaves), DotSet.EMPTY).fill(clock);
    }

    private static DotSet clock(long ofA, long ofB) {
        return DotSet.upTo(A, ofA).union(DotSet.upTo(B, ofB));
    }

    private static Map<NodeId, Row> rows(Row ann, Row ben) {
        return new TreeMap<>(Map.of(new NodeId("ann"), ann, new NodeId("ben"), ben));
    }

    /** Of replicas that have applied all that their rows cover. */
    private static RowComparison compare(Map<NodeId, Row> first, Map<NodeId, Row> second, long liveAtMillis) {
        return RowComparison.of(first, Maps.transformValues(second, Row::context), second, liveAtMillis);
    }

    @Test
    void equalRowsAreNoDamage() {
        Map<NodeId, Row> rows = rows(row(clock(3, 2), leaf(A, 3, "v")), row(clock(3, 2), leaf(A, 3, "v")));
        assertThat(compare(rows, rows, 0)).isEqualTo(new RowComparison(true, Map.of()));
    }

    /** Ben has the effect of a delete that was lost with its actor, and has yet to restate it. */
    @Test
    void aFloorDoesNotShowThatADiscardedEventWasApplied() {
        DotSet retired = clock(3, 0).union(DotSet.allBelow(new Actor(2, 2)));
        Map<NodeId, Row> rows = rows(row(retired, leaf(A, 3, "v")), row(clock(3, 1)));
        assertThat(compare(rows, rows, 0)).isEqualTo(new RowComparison(false, Map.of()));
    }

    @Test
    void aValueThatOnlyOneHasYetIsNews() {
        Map<NodeId, Row> rows = rows(row(clock(3, 2), leaf(A, 3, "v")), row(clock(2, 2)));
        assertThat(compare(rows, rows, 0)).isEqualTo(new RowComparison(true, Map.of()));
    }

    @Test
    void aValueThatOneSaysWasReplacedIsNotJudgedBeforeTheOtherHasSeenWhatThatOneHas() {
        Map<NodeId, Row> rows = rows(row(clock(3, 2), leaf(A, 3, "v")), row(clock(3, 3), leaf(B, 3, "w")));
        assertThat(compare(rows, rows, 0)).isEqualTo(new RowComparison(false, Map.of()));
        Map<NodeId, Row> later = rows(row(clock(3, 3), leaf(B, 3, "w")), row(clock(3, 9), leaf(B, 9, "x")));
        RowComparison comparison = compare(rows, later, 0);
        assertThat(comparison.unexplained()).isEmpty();
    }

    @Test
    void aValueThatIsStillThereAfterAllWasSeenThatTheOtherHadIsDamage() {
        Map<NodeId, Row> first = rows(row(clock(3, 2), leaf(A, 3, "v")), row(clock(3, 3)));
        Map<NodeId, Row> second = rows(row(clock(3, 3), leaf(A, 3, "v")), row(clock(3, 7)));
        assertThat(compare(first, second, 0).unexplained()).isEqualTo(Map.of(new Dot(A, 3), Set.of(Bytes.utf8("v"))));
    }

    @Test
    void oneEventWithTwoContentsIsDamageAndBothContentsAreNamed() {
        Map<NodeId, Row> rows = rows(row(clock(3, 2), leaf(A, 3, "v")), row(clock(3, 2), leaf(A, 3, "w")));
        assertThat(compare(rows, rows, 0))
                .isEqualTo(new RowComparison(true, Map.of(new Dot(A, 3), Set.of(Bytes.utf8("v"), Bytes.utf8("w")))));
    }

    @Test
    void inABusyPartitionWhereNobodyEverHasSeenAllDamageIsFoundAllTheSame() {
        Leaf lost = leaf(A, 3, "v");
        Map<NodeId, Row> first = rows(row(clock(9, 2), lost), row(clock(5, 8)));
        Map<NodeId, Row> second = rows(row(clock(12, 8), lost), row(clock(9, 11)));
        RowComparison comparison = compare(first, second, 0);
        assertThat(comparison.isDecided()).isTrue();
        assertThat(comparison.unexplained()).containsOnlyKeys(lost.dot());
    }

    @Test
    void aValueIsNotJudgedWhileTheWriteThatReplacedItIsCoveredButNotApplied() {
        Leaf third = leaf(A, 3, "x");
        Map<NodeId, Row> rows = rows(row(clock(3, 2), third), row(clock(3, 2), leaf(A, 1, "v"), third));
        DotSet withoutSecond = clock(3, 2).minus(DotSet.of(new Dot(A, 2)));
        Map<NodeId, DotSet> clocks = Map.of(new NodeId("ann"), clock(3, 2), new NodeId("ben"), withoutSecond);
        assertThat(RowComparison.of(rows, clocks, rows, 0)).isEqualTo(new RowComparison(false, Map.of()));
    }

    @Test
    void aValueIsNotJudgedWithoutTheClockOfItsReplica() {
        Map<NodeId, Row> rows = rows(row(clock(3, 2)), row(clock(3, 2), leaf(A, 1, "v")));
        assertThat(RowComparison.of(rows, Map.of(), rows, 0)).isEqualTo(new RowComparison(false, Map.of()));
    }

    private static Leaf persisted(Leaf leaf) {
        return leaf.expiring(0, new Renewal(new Dot(A, 4), new HybridTime(4)));
    }

    @Test
    void aRenewalThatOnlyOneHasYetIsNoDamageWhetherTheOldExpiryIsNearOrFar() {
        Leaf written = leaf(A, 3, "v").expiring(5000, null);
        Map<NodeId, Row> rows = rows(row(clock(4, 2), persisted(written)), row(clock(3, 2), written));
        assertThat(compare(rows, rows, 4000)).isEqualTo(new RowComparison(true, Map.of()));
        assertThat(compare(rows, rows, 6000)).isEqualTo(new RowComparison(true, Map.of()));
    }

    @Test
    void aValueThatWasRemovedWithoutItsRenewalIsNotJudged() {
        Map<NodeId, Row> rows = rows(row(clock(4, 2), persisted(leaf(A, 3, "v"))), row(clock(3, 2)));
        assertThat(compare(rows, rows, 0)).isEqualTo(new RowComparison(false, Map.of()));
    }
}
