package io.dotkv.cluster.api.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Placement.Phase;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The law of joint placements: what is acknowledged under one phase is seen by each read of that phase, of the next and
 * of the one before, because their quorums have a replica in common. Partitions of 1 to 5 replicas move between random
 * sets of eight members, moves are given up, and members are lost.
 */
class QuorumIntersectionTest {
    private static final int MEMBERS = 8;
    /** A bit for each member. */
    private static final int ALL = (1 << MEMBERS) - 1;

    private static final PartitionId ONLY = new PartitionId(0);

    @Test
    void writesOfEachPhaseMeetReadsOfTheSameTheNextAndTheFormer() {
        Seeds.run(400, random -> {
            NumberedLayout layout =
                    new NumberedLayout(1, 3, new Placement[] {Placement.stable(1, anySet(ALL, random))});
            int members = ALL;
            for (int step = 0; step < 12; step++) {
                Placement before = layout.placementOf(0);
                if (random.nextInt(8) == 0) {
                    members = withoutOne(members, before, random);
                    int left = members;
                    layout = layout.afterLoss(number -> has(left, number), number -> 1, new int[] {MEMBERS});
                } else {
                    layout = next(layout, members, random);
                }
                Placement after = layout.placementOf(0);
                assertMeet(before, before, members);
                assertMeet(before, after, members);
                assertMeet(after, before, members);
            }
        });
    }

    private static boolean has(int members, int number) {
        return (members >> (number - 1) & 1) != 0;
    }

    /** One member fewer, unless acknowledged writes could be lost with it. */
    private static int withoutOne(int members, Placement placement, RandomSource random) {
        int left = members & ~(1 << random.nextInt(MEMBERS));
        return placement.isWholeWith(number -> has(left, number)) ? left : members;
    }

    private static NumberedLayout next(NumberedLayout layout, int members, RandomSource random) {
        Phase phase = layout.placementOf(0).phase();
        if (phase == Phase.STABLE) {
            List<Integer> target =
                    Arrays.stream(anySet(members, random)).boxed().toList();
            return layout.withMoves(new TreeMap<>(Map.of(ONLY, target)));
        }
        return phase == Phase.JOINING && random.nextInt(4) == 0
                ? layout.withAborted(List.of(ONLY), number -> 1)
                : layout.withAdvanced(List.of(ONLY), number -> 1);
    }

    private static int[] anySet(int members, RandomSource random) {
        List<Integer> all =
                new ArrayList<>(IntStream.rangeClosed(1, MEMBERS).boxed().toList());
        for (int index = 0; index < MEMBERS; index++) {
            Collections.swap(all, index, random.nextInt(MEMBERS));
        }
        return all.stream()
                .filter(number -> has(members, number))
                .limit(1 + random.nextInt(5))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** No read quorum leaves enough others for a write; those who are gone answer neither. */
    private static void assertMeet(Placement writing, Placement reading, int members) {
        for (int read = 1; read < 1 << MEMBERS; read++) {
            if ((read & ~members) == 0 && isMajority(reading.readers(), read)) {
                assertThat(isWriteQuorum(writing, ~read))
                        .as(
                                "a write under %s beside a read of %s under %s",
                                writing, Integer.toBinaryString(read), reading)
                        .isFalse();
            }
        }
    }

    private static boolean isWriteQuorum(Placement placement, int answering) {
        return isMajority(placement.current(), answering) && isMajority(placement.next(), answering);
    }

    private static boolean isMajority(int[] set, int answering) {
        return Arrays.stream(set).filter(number -> has(answering, number)).count() > set.length / 2;
    }
}
