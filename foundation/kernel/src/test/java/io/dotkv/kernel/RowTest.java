package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Single rows; {@code types.TypesTest} has the laws of the join, on rows of histories. */
class RowTest {
    private static final Actor A = new Actor(1, 1);

    @Test
    void theDotsOfLeavesAreTheSetOfThem() {
        Seeds.run(1000, random -> {
            Row row = Samples.row(random);
            assertThat(row.dots())
                    .isEqualTo(DotSet.of(row.leaves().stream().map(Leaf::dot).toList()));
        });
    }

    @Test
    void whatIsSeenOfAKeySparesTheLeavesOfOtherTypes() {
        Leaf plain = leaf(1, 1);
        Leaf typed = new Leaf(new Dot(A, 2), Bytes.utf8("path"), HybridTime.ZERO, Bytes.EMPTY);
        Row row = new Row(List.of(plain, typed), DotSet.upTo(A, 4));
        VersionVector seen = VersionVector.of(row);
        assertThat(seen.sparingTypes(row.leaves()).dots())
                .isEqualTo(DotSet.upTo(A, 4).minus(DotSet.of(typed.dot())));
        assertThat(seen.sparingTypes(List.of(plain))).isSameAs(seen);
    }

    @Test
    void whereVeryManyLeavesAreSparedOnlyThePlainValuesAreCovered() {
        List<Leaf> leaves = new ArrayList<>(List.of(leaf(1, 1)));
        for (int counter = 2; counter <= 1002; counter++) {
            leaves.add(new Leaf(new Dot(A, counter), Bytes.utf8("path"), HybridTime.ZERO, Bytes.EMPTY));
        }
        Row row = new Row(leaves, DotSet.upTo(A, 2000));
        assertThat(VersionVector.of(row).sparingTypes(leaves).dots()).isEqualTo(DotSet.of(new Dot(A, 1)));
    }

    @Test
    void newestFirstGoesByTimeAndThenByDot() {
        Leaf old = leaf(3, 1);
        Leaf young = leaf(1, 2);
        Leaf youngToo = leaf(2, 2);
        Row row = new Row(List.of(young, youngToo, old), DotSet.upTo(A, 3));
        assertThat(row.newestFirst()).containsExactly(youngToo, young, old);
    }

    @Test
    void leavesOutOfOrderOrWithTheSameDotAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Row(List.of(leaf(2, 1), leaf(1, 1)), DotSet.EMPTY));
        assertThatIllegalArgumentException().isThrownBy(() -> new Row(List.of(leaf(1, 1), leaf(1, 2)), DotSet.EMPTY));
    }

    @Test
    void anAbsentRowIsFilledByWhatItsReplicaHasSeen() {
        DotSet clock = DotSet.upTo(A, 4).with(new Dot(A, 9));
        assertThat(Row.EMPTY.fill(clock)).isEqualTo(new Row(List.of(), DotSet.upTo(A, 4)));
        assertThat(Row.EMPTY.isEmpty()).isTrue();
        assertThat(Row.EMPTY.fill(clock).isEmpty()).isFalse();
    }

    private static Leaf leaf(long counter, long millis) {
        return new Leaf(new Dot(A, counter), Bytes.EMPTY, HybridTime.ofMillis(millis), Bytes.utf8("v" + counter));
    }
}
