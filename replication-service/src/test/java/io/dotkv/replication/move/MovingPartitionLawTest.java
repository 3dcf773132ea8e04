package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.PartitionClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The law of moving partitions: no read at {@code QUORUM} misses an acknowledged write, whatever layout its coordinator
 * knows. One partition moves at random between sets of 1 to 5 replicas, by the real {@link Placement} and
 * {@link RebalanceDecision}. Members learn of the layout late, fail, come back and lose their disks, one at a time.
 * Without any one {@link Rule} the law is broken.
 */
class MovingPartitionLawTest {
    private static final int MEMBERS = 6;
    private static final PartitionId ONLY = new PartitionId(0);
    private static final Actor ACTOR = new Actor(1, 1);

    @Test
    void noReadMissesAnAcknowledgedWriteWhateverLayoutItsCoordinatorKnows() {
        int[] moves = new int[1];
        Seeds.run(3_000, random -> {
            Model model = run(random, null);
            moves[0] += (int) model.layouts.stream()
                    .filter(layout -> layout.placementOf(0).phase() == Phase.LEAVING)
                    .count();
        });
        assertThat(moves[0]).as("moves that came to their end").isGreaterThan(3_000);
    }

    /** What keeps the law. */
    enum Rule {
        A_WRITE_REACHES_THE_CURRENT_REPLICAS,
        A_WRITE_REACHES_THE_NEXT_REPLICAS,
        OLDER_PLACEMENTS_ARE_REFUSED,
        A_NEW_REPLICA_BEGINS_EMPTY,
        DONORS_KNOW_THE_PLACEMENT,
        DONORS_ARE_CURRENT_REPLICAS,
        DONORS_ARE_AS_MANY_AS_EACH_QUORUM_MEETS,
        NEW_REPLICAS_ANSWER_READS_WHEN_THEY_VOTE,
        A_MOVE_ENDS_WHEN_READS_OF_OLDER_PLACEMENTS_ARE_REFUSED,
        FEWER_REPLICAS_HAVE_EVERYTHING
    }

    private static Model run(RandomSource random, @Nullable Rule broken) {
        Model model = new Model(random, broken);
        for (int step = 0; step < 150; step++) {
            model.step();
            model.assertReadsSeeAll();
        }
        return model;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("planted")
    void eachRuleIsNeeded(Rule broken) {
        PlantedSeeds.of(MovingPartitionLawTest.class)
                .assertFound(broken.name(), 30_000, seed -> !holdsWithout(broken, seed));
    }

    private static boolean holdsWithout(Rule broken, long seed) {
        try {
            run(new SeededRandom(seed), broken);
            return true;
        } catch (AssertionError lost) {
            return false;
        }
    }

    /** A member's replica. A write is a bit. */
    private static final class Replica {
        private final int member;
        private boolean isHeld;
        private boolean isUp = true;
        private boolean isVoting = true;
        private long has;
        private long made;
        private long placement;
        private boolean takesAll;
        private final Set<Integer> donors = new HashSet<>();

        Replica(int member) {
            this.member = member;
        }

        void beginEmpty(long madeUnder) {
            has = 0;
            isVoting = false;
            donors.clear();
            made = madeUnder;
        }

        /** Whether it takes part in a request of a coordinator that knows this layout. */
        boolean takes(long layout) {
            return isHeld && (layout >= placement || takesAll);
        }

        PartitionClock clock() {
            List<Dot> dots = IntStream.range(0, Long.SIZE)
                    .filter(write -> (has >>> write & 1) != 0)
                    .mapToObj(write -> new Dot(ACTOR, write + 1))
                    .toList();
            return new PartitionClock(ONLY, DotSet.of(dots), "x/y", isVoting, List.of(), DotSet.EMPTY, placement);
        }
    }

    private static final class Model {
        private final RandomSource random;
        private final List<NumberedLayout> layouts = new ArrayList<>();
        private final List<Replica> replicas =
                IntStream.rangeClosed(1, MEMBERS).mapToObj(Replica::new).toList();
        private RebalanceDecision decision = new RebalanceDecision();
        private final @Nullable Rule broken;
        private int writes;
        private long acknowledged;

        Model(RandomSource random, @Nullable Rule broken) {
            this.random = random;
            this.broken = broken;
            replicas.forEach(replica -> replica.takesAll = broken == Rule.OLDER_PLACEMENTS_ARE_REFUSED);
            layouts.add(new NumberedLayout(1, 3, new Placement[] {Placement.stable(1, anySet())}));
            replicas.forEach(this::learn);
        }

        private int[] anySet() {
            List<Integer> all =
                    new ArrayList<>(IntStream.rangeClosed(1, MEMBERS).boxed().toList());
            for (int index = 0; index < MEMBERS; index++) {
                Collections.swap(all, index, random.nextInt(MEMBERS));
            }
            return all.stream()
                    .limit(1 + random.nextInt(5))
                    .mapToInt(Integer::intValue)
                    .toArray();
        }

        private Placement newest() {
            return layouts.getLast().placementOf(0);
        }

        private Replica any() {
            return replicas.get(random.nextInt(MEMBERS));
        }

        void step() {
            Replica one = any();
            switch (random.nextInt(13)) {
                case 0, 1, 2 -> write(layouts.get(layouts.size() - 1 - random.nextInt(Math.min(4, layouts.size()))));
                case 3, 4, 5 -> pull(one, any());
                case 6, 7 -> learn(one);
                case 8 -> one.isUp = !one.isUp || random.nextInt(3) > 0;
                case 9 -> loseDisk(one);
                case 10 -> calm();
                default -> changeLayout();
            }
        }

        /** For a while, most members hear of each other. */
        private void calm() {
            for (int count = 0; count < 40; count++) {
                learn(any());
                pull(any(), any());
            }
        }

        /** Some of the replicas take it; it is acknowledged when these are enough for its coordinator. */
        private void write(NumberedLayout layout) {
            if (writes == Long.SIZE) {
                return;
            }
            long write = 1L << writes++;
            Placement placement = layout.placementOf(0);
            List<Integer> took = new ArrayList<>();
            for (int member : placement.holders()) {
                Replica replica = replicas.get(member - 1);
                if (replica.isUp && replica.takes(layout.version()) && random.nextInt(4) > 0) {
                    replica.has |= write;
                    took.add(member);
                }
            }
            if ((isMajority(placement.current(), took) || broken == Rule.A_WRITE_REACHES_THE_CURRENT_REPLICAS)
                    && (isMajority(placement.next(), took) || broken == Rule.A_WRITE_REACHES_THE_NEXT_REPLICAS)) {
                acknowledged |= write;
            }
        }

        private static boolean isMajority(int[] set, List<Integer> members) {
            return Arrays.stream(set).filter(members::contains).count() > set.length / 2;
        }

        private void pull(Replica one, Replica other) {
            if (one == other || !one.isHeld || !other.isHeld || !one.isUp || !other.isUp) {
                return;
            }
            one.has |= other.has;
            int[] current = layouts.get((int) one.placement - 1).placementOf(0).current();
            if (!one.isVoting
                    && other.isVoting
                    && (other.placement >= one.made || broken == Rule.DONORS_KNOW_THE_PLACEMENT)
                    && (Placement.contains(current, other.member) || broken == Rule.DONORS_ARE_CURRENT_REPLICAS)) {
                one.donors.add(other.member);
                if (broken != Rule.DONORS_ARE_CURRENT_REPLICAS) {
                    one.donors.removeIf(donor -> !Placement.contains(current, donor));
                }
                int others = current.length - (Placement.contains(current, one.member) ? 1 : 0);
                int needed = broken == Rule.DONORS_ARE_AS_MANY_AS_EACH_QUORUM_MEETS
                        ? 1
                        : Topology.donors(current.length, others);
                one.isVoting = one.donors.size() >= needed;
            }
        }

        /** A member learns of the newest layout. */
        private void learn(Replica one) {
            Placement placement = newest();
            if (!one.isUp || placement.version() == one.placement) {
                return;
            }
            if (placement.isJoining(one.member)
                    && one.made != placement.version()
                    && broken != Rule.A_NEW_REPLICA_BEGINS_EMPTY) {
                one.beginEmpty(placement.version());
            }
            one.isHeld = placement.isHeldBy(one.member);
            one.placement = placement.version();
        }

        /** Not while another one still catches up: data that is lost together is beyond the law. */
        private void loseDisk(Replica one) {
            boolean isAlone = Arrays.stream(newest().holders())
                    .filter(member -> !newest().isJoining(member))
                    .allMatch(member -> replicas.get(member - 1).isVoting);
            int[] current = newest().current();
            if (isAlone && one.placement == newest().version() && one.isHeld && current.length > 2) {
                one.beginEmpty(newest().isJoining(one.member) ? newest().version() : 0);
            }
        }

        private void changeLayout() {
            NumberedLayout layout = layouts.getLast();
            if (newest().phase() == Phase.STABLE) {
                List<Integer> target = Arrays.stream(anySet()).boxed().toList();
                layouts.add(layout.withMoves(new TreeMap<>(Map.of(ONLY, target))));
            } else if (newest().canAbort() && random.nextInt(10) == 0) {
                layouts.add(layout.withAborted(List.of(ONLY), number -> 1));
            } else {
                advance(layout);
            }
        }

        private void advance(NumberedLayout layout) {
            // Another member may go on.
            decision = random.nextInt(4) == 0 ? new RebalanceDecision() : decision;
            Map<Integer, PartitionClock> answers = new HashMap<>();
            replicas.stream()
                    .filter(replica -> replica.isHeld && replica.isUp && random.nextInt(8) > 0)
                    .forEach(replica -> answers.put(replica.member, told(replica)));
            decision.next(
                            layout,
                            Map.of(ONLY, answers),
                            number -> replicas.get(number - 1).isUp,
                            _ -> List.of(),
                            _ -> true)
                    .ifPresent(change -> layouts.add(
                            layout.withAdvanced(((LayoutChange.Advance) change).partitions(), number -> 1)));
        }

        /** What a replica says of itself, which is not true where a rule is broken. */
        private PartitionClock told(Replica replica) {
            Placement placement = newest();
            boolean isNext = Placement.contains(placement.next(), replica.member);
            PartitionClock clock = replica.clock();
            return new PartitionClock(
                    ONLY,
                    broken == Rule.FEWER_REPLICAS_HAVE_EVERYTHING && isNext
                            ? DotSet.upTo(ACTOR, Long.SIZE)
                            : clock.clock(),
                    clock.replica(),
                    clock.voting() || broken == Rule.NEW_REPLICAS_ANSWER_READS_WHEN_THEY_VOTE,
                    List.of(),
                    DotSet.EMPTY,
                    broken == Rule.A_MOVE_ENDS_WHEN_READS_OF_OLDER_PLACEMENTS_ARE_REFUSED
                                    && placement.phase() == Phase.LEAVING
                            ? placement.version()
                            : clock.placement());
        }

        /** Those who would answer a read and lack an acknowledged write are too few for a quorum. */
        void assertReadsSeeAll() {
            for (NumberedLayout layout : layouts) {
                int[] readers = layout.placementOf(0).readers();
                int[] lacking = new int[writes];
                for (int member : readers) {
                    Replica replica = replicas.get(member - 1);
                    if (replica.isVoting && replica.takes(layout.version())) {
                        for (int write = 0; write < writes; write++) {
                            lacking[write] += (int) ((acknowledged & ~replica.has) >>> write & 1);
                        }
                    }
                }
                assertThat(Arrays.stream(lacking).max().orElse(0))
                        .as("replicas that lack a write, under %s of %s", layout, layouts)
                        .isLessThanOrEqualTo(readers.length / 2);
            }
        }
    }
}
