package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.FirstLayout;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.coordinate.ScanEffect.Answer;
import io.dotkv.replication.coordinate.ScanEffect.Fail;
import io.dotkv.replication.coordinate.ScanEffect.Fetch;
import io.dotkv.replication.route.ScanTargets;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.ScanRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ScanCoordinationTest {
    private static final List<NodeId> NODES = List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
    private static final PartitionId ONLY = new PartitionId(0);
    private static final Actor ACTOR = new Actor(1, 1);
    private static final ScanTargets TARGETS = targets(NODES, FirstLayout.of(NODES, 1, 3));
    private static final boolean[] ALL = {true, true, true};

    @Test
    void everyPartitionIsAskedForAtAsManyStoragesAsTheLevelRequires() {
        List<NodeId> five = new ArrayList<>();
        for (int node = 0; node < 5; node++) {
            five.add(new NodeId("n" + node));
        }
        ScanTargets targets = targets(five, FirstLayout.of(five, 16, 3));
        int[] lacking = new int[16];
        Arrays.fill(lacking, 2);
        List<Set<PartitionId>> shares =
                targets.share(lacking, new boolean[] {true, true, false, true, true}, targets.emptyShares());
        for (int number = 0; number < 16; number++) {
            PartitionId partition = new PartitionId(number);
            assertThat(shares.stream().filter(share -> share.contains(partition)))
                    .hasSize(2);
        }
        assertThat(shares.get(2)).isEmpty();
        assertThat(lacking).containsOnly(0);
        Arrays.fill(lacking, 2);
        targets.share(lacking, new boolean[] {true, false, false, false, true}, targets.emptyShares());
        assertThat(lacking).contains(1);
    }

    @Test
    void aKeyThatOneStorageDeletedIsNotShown() {
        ScanCoordination scan = started(10);
        scan.fetched(1, page(true, DotSet.upTo(ACTOR, 1), row("k", 1)));
        assertThat(scan.fetched(2, page(true, DotSet.upTo(ACTOR, 2))))
                .containsExactly(new Answer(List.of(), Optional.empty()));
    }

    @Test
    void aKeyThatIsNewToOneStorageIsShown() {
        ScanCoordination scan = started(10);
        scan.fetched(1, page(true, DotSet.upTo(ACTOR, 5), row("k", 5)));
        assertThat(keys(scan.fetched(2, page(true, DotSet.upTo(ACTOR, 4))))).containsExactly("k");
    }

    @Test
    void aReverseScanEndsAtTheLargestLastKeyOfItsPages() {
        var wanted = new ScanCoordination.Wanted(Consistency.QUORUM, Bytes.EMPTY, 10, 1000, Comparator.reverseOrder());
        ScanCoordination scan = new ScanCoordination(TARGETS, ALL, new boolean[3], wanted);
        scan.start();
        scan.fetched(1, page(false, DotSet.EMPTY, row("y", 1), row("b", 2)));

        List<ScanEffect> effects = scan.fetched(2, page(false, DotSet.EMPTY, row("z", 3), row("m", 4)));

        assertThat(keys(effects)).containsExactly("z", "y", "m");
        assertThat(((Answer) effects.getFirst()).after()).contains(Key.of("m"));
    }

    @Test
    void nothingBeyondTheShortestPageIsShownYet() {
        ScanCoordination scan = started(10);
        DotSet covered = DotSet.upTo(ACTOR, 9);
        scan.fetched(1, page(false, covered, row("a", 1), row("b", 2)));
        List<ScanEffect> effects = scan.fetched(2, page(false, covered, row("a", 1), row("b", 2), row("c", 3)));
        assertThat(keys(effects)).containsExactly("a", "b");
        assertThat(((Answer) effects.getFirst()).after()).contains(Key.of("b"));
    }

    @Test
    void aPageEndsAtItsSizeAndGoesOnBehindItsLastKey() {
        ScanCoordination scan = started(1);
        DotSet covered = DotSet.upTo(ACTOR, 9);
        scan.fetched(1, page(true, covered, row("a", 1), row("b", 2)));
        List<ScanEffect> effects = scan.fetched(2, page(true, covered, row("a", 1), row("b", 2)));
        assertThat(keys(effects)).containsExactly("a");
        assertThat(((Answer) effects.getFirst()).after()).contains(Key.of("a"));
    }

    @Test
    void aRoundWithoutAValueIsFollowedByAnotherBehindIt() {
        ScanCoordination scan = started(10);
        DotSet covered = DotSet.upTo(ACTOR, 9);
        scan.fetched(1, page(false, covered, row("a", 1)));
        assertThat(scan.fetched(2, page(true, covered)))
                .containsExactly(
                        new Fetch(3, 0, Set.of(ONLY), Bytes.utf8("a"), 10),
                        new Fetch(4, 1, Set.of(ONLY), Bytes.utf8("a"), 10));
    }

    @Test
    void forAStorageThatFailsAnotherIsAsked() {
        ScanCoordination scan = started(10);
        assertThat(scan.fetched(1, Outcome.unknown("broke")))
                .containsExactly(new Fetch(3, 2, Set.of(ONLY), Bytes.EMPTY, 10));
        assertThat(scan.fetched(2, page(true, DotSet.EMPTY))).isEmpty();
        assertThat(scan.fetched(3, Outcome.unknown("the disk is full")))
                .singleElement()
                .isInstanceOfSatisfying(
                        Fail.class,
                        fail -> assertThat(fail.failure().message()).contains("not a, c", "c: the disk is full"));
        assertThat(scan.expired()).isEmpty();
    }

    @Test
    void forAStorageThatMakesNoProgressAnotherIsAsked() {
        ScanCoordination scan = started(10);
        assertThat(scan.fetched(1, page(false, DotSet.EMPTY)))
                .containsExactly(new Fetch(3, 2, Set.of(ONLY), Bytes.EMPTY, 10));
    }

    @Test
    void forAStorageThatHangsAnotherIsAskedAndWhoeverAnswersFirstCounts() {
        ScanCoordination scan = started(10);
        DotSet covered = DotSet.upTo(ACTOR, 9);
        scan.fetched(1, page(true, covered, row("k", 1)));
        assertThat(scan.slow(ALL)).containsExactly(new Fetch(3, 2, Set.of(ONLY), Bytes.EMPTY, 10));
        assertThat(scan.unanswered()).containsExactly(1, 2);
        assertThat(scan.slow(ALL)).isEmpty();
        assertThat(keys(scan.fetched(3, page(true, covered, row("k", 1))))).containsExactly("k");
        assertThat(scan.fetched(2, page(true, covered, row("k", 1)))).isEmpty();
    }

    @Test
    void aStorageThatHungAnswersAfterAll() {
        ScanCoordination scan = started(10);
        scan.fetched(1, page(true, DotSet.EMPTY));
        scan.slow(ALL);
        assertThat(scan.fetched(2, page(true, DotSet.EMPTY))).containsExactly(new Answer(List.of(), Optional.empty()));
    }

    @Test
    void aStorageThatHungLatelyIsAskedOnlyWhenThereIsNoOther() {
        ScanCoordination scan = scan(10, new boolean[] {true, true, true}, new boolean[] {false, true, false});
        assertThat(scan.start())
                .containsExactly(
                        new Fetch(1, 0, Set.of(ONLY), Bytes.EMPTY, 10), new Fetch(2, 2, Set.of(ONLY), Bytes.EMPTY, 10));
        assertThat(scan.fetched(2, Outcome.unknown("broke")))
                .containsExactly(new Fetch(3, 1, Set.of(ONLY), Bytes.EMPTY, 10));
    }

    @Test
    void aStorageThatHungLatelyIsAskedInPlaceOfOneThatHangsNow() {
        ScanCoordination scan = scan(10, ALL, new boolean[] {false, true, false});
        scan.start();
        scan.fetched(1, page(true, DotSet.EMPTY));
        assertThat(scan.slow(ALL)).containsExactly(new Fetch(3, 1, Set.of(ONLY), Bytes.EMPTY, 10));
    }

    @Test
    void aStorageIsNotGivenUpWhileNoOtherIsLeft() {
        boolean[] two = {true, true, false};
        ScanCoordination scan = scan(10, two, new boolean[3]);
        scan.start();
        assertThat(scan.slow(two)).isEmpty();
        scan.fetched(1, page(true, DotSet.EMPTY));
        assertThat(scan.fetched(2, page(true, DotSet.EMPTY))).containsExactly(new Answer(List.of(), Optional.empty()));
    }

    @Test
    void aNodeThatCanBeReachedAgainIsAskedInPlaceOfASlowOneUnlessItHasFailed() {
        ScanCoordination scan = scan(10, new boolean[] {true, true, false}, new boolean[3]);
        scan.start();
        scan.fetched(1, page(true, DotSet.EMPTY));
        assertThat(scan.slow(ALL)).containsExactly(new Fetch(3, 2, Set.of(ONLY), Bytes.EMPTY, 10));
        assertThat(scan.fetched(3, Outcome.unknown("broke"))).isEmpty();
        assertThat(scan.slow(ALL)).isEmpty();
        assertThat(scan.expired())
                .singleElement()
                .isInstanceOfSatisfying(
                        Fail.class, fail -> assertThat(fail.failure().message()).contains("waiting for b", "c: broke"));
    }

    @Test
    void aCallThatExpiresEndsTheScanAtItsDeadlineAndIsNoAbsence() {
        ScanCoordination scan = started(10);
        assertThat(scan.fetched(1, Outcome.refused(new Refusal(Refusal.Reason.EXPIRED, 1, "too late"))))
                .singleElement()
                .isInstanceOfSatisfying(
                        Fail.class, fail -> assertThat(fail.failure().reason()).isEqualTo(Failure.Reason.DEADLINE));
    }

    @Test
    void atTheDeadlineItFails() {
        ScanCoordination scan = started(10);
        assertThat(scan.expired()).singleElement().isInstanceOf(Fail.class);
        assertThat(scan.fetched(1, page(true, DotSet.EMPTY))).isEmpty();
    }

    /** Partition 0 stays with a, b and c, partition 1 moves from there to d alone. */
    private static List<ScanEffect> startedWhileMoving(Placement.Phase phase) {
        Placement moving = new Placement(1, phase, new int[] {1, 2, 3}, new int[] {4}, Collections.emptySortedMap());
        List<NodeId> four = List.of(NODES.get(0), NODES.get(1), NODES.get(2), new NodeId("d"));
        Layout layout = new Layout(
                new NumberedLayout(1, 3, new Placement[] {Placement.stable(1, 1, 2, 3), moving}),
                Map.of(1, four.get(0), 2, four.get(1), 3, four.get(2), 4, four.get(3)));
        return new ScanCoordination(
                        targets(four, layout),
                        new boolean[] {true, true, true, true},
                        new boolean[4],
                        new ScanCoordination.Wanted(Consistency.QUORUM, Bytes.EMPTY, 10, 1000, ScanRange.ALL.order()))
                .start();
    }

    @Test
    void ofAPartitionThatMovesThoseAreAskedWhoseAnswersCountAndAsManyAsThatNeeds() {
        PartitionId moving = new PartitionId(1);
        assertThat(startedWhileMoving(Placement.Phase.JOINING))
                .containsExactly(
                        new Fetch(1, 0, Set.of(ONLY, moving), Bytes.EMPTY, 10),
                        new Fetch(2, 1, Set.of(ONLY, moving), Bytes.EMPTY, 10));
        assertThat(startedWhileMoving(Placement.Phase.LEAVING))
                .containsExactly(
                        new Fetch(1, 0, Set.of(ONLY), Bytes.EMPTY, 10),
                        new Fetch(2, 1, Set.of(ONLY), Bytes.EMPTY, 10),
                        new Fetch(3, 3, Set.of(moving), Bytes.EMPTY, 10));
    }

    private static ScanCoordination started(int pageSize) {
        ScanCoordination scan = scan(pageSize, new boolean[] {true, true, true}, new boolean[3]);
        scan.start();
        return scan;
    }

    private static ScanCoordination scan(int pageSize, boolean[] usable, boolean[] slow) {
        return new ScanCoordination(
                TARGETS,
                usable,
                slow,
                new ScanCoordination.Wanted(Consistency.QUORUM, Bytes.EMPTY, pageSize, 1000, ScanRange.ALL.order()));
    }

    private static KeyedRow row(String key, long counter) {
        Dot dot = new Dot(ACTOR, counter);
        return new KeyedRow(
                Key.of(key),
                new Row(
                        List.of(new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.utf8("v"))),
                        DotSet.upTo(ACTOR, counter)));
    }

    private static Outcome<RowPage> page(boolean last, DotSet covered, KeyedRow... rows) {
        return Outcome.done(new RowPage(List.of(rows), last, Map.of(ONLY, covered)));
    }

    private static List<String> keys(List<ScanEffect> effects) {
        return ((Answer) effects.getFirst())
                .rows().stream()
                        .map(row -> new String(row.key().bytes().array(), StandardCharsets.UTF_8))
                        .toList();
    }

    private static ScanTargets targets(List<NodeId> nodes, Layout layout) {
        return new ScanTargets(nodes, layout::readersOf, layout);
    }
}
