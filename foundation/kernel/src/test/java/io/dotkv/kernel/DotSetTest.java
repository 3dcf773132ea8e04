package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.fail;

import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Dot sets against the plain definition of which dots are in them. */
class DotSetTest {
    private static final Actor A = new Actor(1, 1);
    private static final Actor B = new Actor(2, 1);
    private static final long LAST = Long.MAX_VALUE - 1;
    private static final List<Dot> UNIVERSE = universe();

    /** Every dot that samples have, and some beside them. */
    private static List<Dot> universe() {
        List<Dot> dots = new ArrayList<>();
        for (int actor = 0; actor <= 6; actor++) {
            Actor of = actor == 6
                    ? new Actor(Integer.MAX_VALUE, Integer.MAX_VALUE)
                    : new Actor(1 + actor / 2, 1 + actor % 2);
            LongStream.concat(LongStream.rangeClosed(1, 43), LongStream.of(LAST - 1, LAST))
                    .forEach(counter -> dots.add(new Dot(of, counter)));
        }
        return dots;
    }

    /** The set has these dots of the universe, and the one form that a set of them has. */
    private static void assertHas(DotSet set, Predicate<Dot> expected) {
        for (Dot dot : UNIVERSE) {
            if (set.contains(dot) != expected.test(dot)) {
                fail("wrong about " + dot + ": " + set);
            }
        }
        assertThat(copy(set)).isEqualTo(set).hasSameHashCodeAs(set);
        assertThat(set.isEmpty())
                .isEqualTo(!set.hasFloors() && UNIVERSE.stream().noneMatch(expected));
    }

    /** The same runs again, checked. */
    private static DotSet copy(DotSet set) {
        return DotSet.ofRuns(
                set.floors(),
                set.actors(),
                set.actors().stream().map(set::runsOf).toList());
    }

    /** Of whole boots {@code minus} takes nothing away when the other floor is lower. */
    @Test
    void everyOperationAgreesWithMembershipAndChangesNoArgument() {
        Seeds.run(3000, random -> {
            DotSet left = Samples.dotSet(random);
            DotSet right = Samples.dotSet(random);
            DotSet leftBefore = copy(left);
            DotSet rightBefore = copy(right);
            DotSet spared = right.minus(right.wholeBoots());
            Actor first = new Actor(1 + random.nextInt(3), 1 + random.nextInt(3));
            Dot one = Samples.dot(random);
            assertHas(left.with(one), dot -> left.contains(dot) || dot.equals(one));
            assertHas(left.union(right), dot -> left.contains(dot) || right.contains(dot));
            assertHas(left.intersect(right), dot -> left.contains(dot) && right.contains(dot));
            assertHas(
                    left.minus(right),
                    dot -> left.contains(dot)
                            && !(right.contains(dot)
                                    && (left.floorOf(dot.actor().node())
                                                    <= dot.actor().boot()
                                            || left.floorOf(dot.actor().node())
                                                    <= right.floorOf(dot.actor().node()))));
            assertHas(left.sparing(spared), dot -> left.contains(dot) && !spared.contains(dot));
            assertHas(left.ofNode(2), dot -> left.contains(dot) && dot.actor().node() == 2);
            assertHas(left.before(first), dot -> left.contains(dot) && isBefore(dot, first));
            assertHas(
                    left.base(),
                    dot -> left.contains(dot)
                            && (dot.counter() == 1 || left.base().contains(new Dot(dot.actor(), dot.counter() - 1))));
            assertThat(left.containsAll(right)).isEqualTo(left.union(right).equals(left));
            assertThat(left.containsAll(right)).isEqualTo(right.minus(left).isEmpty());
            assertThat(left.highest(one.actor()))
                    .isEqualTo(counters(left, one.actor()).max().orElse(0));
            assertThat(left.size())
                    .isEqualTo(left.actors().stream()
                            .mapToLong(actor -> counters(left, actor).count())
                            .sum());
            assertThat(left).isEqualTo(leftBefore);
            assertThat(right).isEqualTo(rightBefore);
        });
    }

    private static LongStream counters(DotSet set, Actor actor) {
        return UNIVERSE.stream()
                .filter(dot -> dot.actor().equals(actor) && set.contains(dot))
                .mapToLong(Dot::counter);
    }

    private static boolean isBefore(Dot dot, Actor first) {
        return dot.actor().node() == first.node() && dot.actor().boot() < first.boot();
    }

    @Test
    void theFirstSetsHaveTheirDots() {
        assertHas(DotSet.EMPTY, dot -> false);
        assertHas(DotSet.upTo(A, 7), dot -> dot.actor().equals(A) && dot.counter() <= 7);
        assertHas(DotSet.of(new Dot(A, 7)), dot -> dot.equals(new Dot(A, 7)));
        for (int boot = 1; boot <= 3; boot++) {
            Actor first = new Actor(2, boot);
            assertHas(DotSet.allBelow(first), dot -> isBefore(dot, first));
        }
    }

    @Test
    void whatIsSparedLowersAFloorAndTheBootsAboveAreListedAsFarAsTheyAreNotTooMany() {
        DotSet whole = DotSet.allBelow(new Actor(1, 4)).union(DotSet.upTo(B, 3));
        Dot spared = new Dot(new Actor(1, 2), 7);
        DotSet rest = whole.sparing(DotSet.of(spared));
        assertThat(rest.floorOf(1)).isEqualTo(2);
        assertThat(rest.actors()).containsExactly(new Actor(1, 2), new Actor(1, 3), B);
        assertThat(rest.contains(spared)).isFalse();
        assertThat(rest.with(spared)).isEqualTo(whole);
        assertThat(rest.union(DotSet.of(spared))).isEqualTo(whole);
        assertThat(whole.sparing(DotSet.upTo(B, 1))).isEqualTo(whole.minus(DotSet.upTo(B, 1)));
        assertThat(whole.sparing(DotSet.EMPTY)).isEqualTo(whole);
        DotSet old = DotSet.allBelow(new Actor(1, 1_000_000)).sparing(DotSet.of(spared));
        assertThat(old.actors()).hasSize(1_000);
        assertThat(old.floorOf(1)).isEqualTo(2);
    }

    @Test
    void leavesBeyondTheListedBootsStayCoveredIfTheyWere() {
        Dot spared = new Dot(new Actor(1, 2), 7);
        Dot seen = new Dot(new Actor(1, 1_500), 1);
        List<Dot> dots = List.of(spared, seen, new Dot(new Actor(1, 2_000), 1));
        List<Leaf> leaves = dots.stream()
                .map(dot -> new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.EMPTY))
                .toList();

        DotSet rest = DotSet.allBelow(new Actor(1, 2_000)).sparing(DotSet.of(spared), leaves);

        assertThat(dots.stream().filter(rest::contains)).containsExactly(seen);
    }

    @Test
    void theHighestCountersOfAllDoNotOverflow() {
        Dot last = new Dot(A, Long.MAX_VALUE - 1);
        DotSet first = DotSet.of(new Dot(A, 1));
        DotSet set = DotSet.of(last)
                .with(new Dot(A, Long.MAX_VALUE - 2))
                .union(DotSet.upTo(A, Long.MAX_VALUE - 3).minus(first));
        assertThat(set.runsOf(A)).containsExactly(2, Long.MAX_VALUE - 1);
        assertThat(set.minus(DotSet.of(last)).union(first)).isEqualTo(DotSet.upTo(A, Long.MAX_VALUE - 2));
        assertThat(set.size()).isEqualTo(Long.MAX_VALUE - 2);
        assertThat(set.union(first)).isEqualTo(DotSet.allBelow(new Actor(1, 2)));
        assertThat(set.with(new Dot(A, 1))).isEqualTo(DotSet.allBelow(new Actor(1, 2)));
        assertThatIllegalArgumentException().isThrownBy(() -> new Dot(A, Long.MAX_VALUE));
    }

    @Test
    void theLatestBootIsThatOfTheNodeAlone() {
        DotSet set = DotSet.of(
                List.of(new Dot(new Actor(1, 2), 1), new Dot(new Actor(1, 5), 3), new Dot(new Actor(2, 9), 1)));
        assertThat(set.latestBoot(1)).isEqualTo(5);
        assertThat(set.latestBoot(2)).isEqualTo(9);
        assertThat(set.latestBoot(3)).isZero();
    }

    @Test
    void actorsAndDotsArePositive() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Actor(0, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Actor(1, -1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Dot(A, 0));
    }

    @Test
    void runsThatAreNotASetAreRefused() {
        assertRefused(List.of(A), List.of(new long[] {1}));
        assertRefused(List.of(A), List.of(new long[] {0, 1}));
        assertRefused(List.of(A), List.of(new long[] {3, 2}));
        assertRefused(List.of(A), List.of(new long[] {1, 2, 3, 4}));
        assertRefused(List.of(A), List.of(new long[] {5, 6, 1, 2}));
        assertRefused(List.of(A), List.of(new long[] {1, Long.MAX_VALUE}));
        assertRefused(List.of(B, A), List.of(new long[] {1, 1}, new long[] {1, 1}));
        assertRefused(List.of(A, A), List.of(new long[] {1, 1}, new long[] {1, 1}));
        assertRefused(List.of(A, B), List.<long[]>of(new long[] {1, 1}));
        assertFloorsRefused(A);
        assertFloorsRefused(new Actor(2, 2), new Actor(1, 2));
        assertFloorsRefused(new Actor(1, 2), new Actor(1, 3));
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> DotSet.ofRuns(List.of(new Actor(1, 2)), List.of(A), List.<long[]>of(new long[] {1, 1})));
    }

    @Test
    void itsTextShowsRunsPerActor() {
        assertThat(DotSet.upTo(A, 5).with(new Dot(A, 8)).union(DotSet.upTo(B, 7)))
                .hasToString("{1.1:1-5,8 2.1:1-7}");
        assertThat(DotSet.EMPTY).hasToString("{}");
        assertThat(DotSet.allBelow(new Actor(2, 3))
                        .with(new Dot(new Actor(2, 3), 1))
                        .union(DotSet.upTo(A, 2)))
                .hasToString("{<2.3 1.1:1-2 2.3:1}");
    }

    private static void assertFloorsRefused(Actor... floors) {
        assertThatIllegalArgumentException().isThrownBy(() -> DotSet.ofRuns(List.of(floors), List.of(), List.of()));
    }

    private static void assertRefused(List<Actor> actors, List<long[]> runs) {
        assertThatIllegalArgumentException().isThrownBy(() -> DotSet.ofRuns(List.of(), actors, runs));
    }
}
