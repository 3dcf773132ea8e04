package io.dotkv.cluster.api.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.kernel.PartitionId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Four partitions of three members, of which partition 1 moves from members 2, 3 and 1 to members 2, 3 and 4. */
class NumberedLayoutTest {
    private static final PartitionId MOVED = new PartitionId(1);
    private static final NumberedLayout FIRST = NumberedLayout.first(3, 4, 3);
    private static final NumberedLayout MOVING = FIRST.withMoves(new TreeMap<>(Map.of(MOVED, List.of(2, 3, 4))));

    @Test
    void theFirstLayoutGivesEachMemberTheSameNumberWithinOne() {
        for (int members = 1; members <= 9; members++) {
            NumberedLayout layout = NumberedLayout.first(members, 16, 3);
            int[] held = IntStream.rangeClosed(1, members)
                    .map(member -> layout.which(placement -> placement.isHeldBy(member))
                            .size())
                    .toArray();
            assertThat(Arrays.stream(held).max().orElseThrow())
                    .as("%d members", members)
                    .isLessThanOrEqualTo(Arrays.stream(held).min().orElseThrow() + 1);
        }
    }

    @Test
    void eachStepIsANewVersionAndOnlyThePartitionsThatItChangesHaveIt() {
        NumberedLayout leaving = MOVING.withAdvanced(List.of(MOVED), IntUnaryOperator.identity());
        NumberedLayout settled = leaving.withAdvanced(List.of(MOVED), IntUnaryOperator.identity());
        assertThat(List.of(MOVING, leaving, settled))
                .extracting(NumberedLayout::version)
                .containsExactly(2L, 3L, 4L);
        assertThat(IntStream.range(0, 4)
                        .mapToLong(partition -> settled.placementOf(partition).version()))
                .containsExactly(1L, 4L, 1L, 1L);
        assertThat(MOVING.withAborted(List.of(MOVED), IntUnaryOperator.identity())
                        .placementOf(1)
                        .version())
                .isEqualTo(3);
    }

    @Test
    void whoGetsAPartitionIsAHolderFromTheFirstStep() {
        assertThat(FIRST.isHolder(4)).isFalse();
        assertThat(MOVING.isHolder(4)).isTrue();
        assertThat(MOVING.isMoving()).isTrue();
        assertThat(MOVING.which(Placement::isMoving)).containsExactly(MOVED);
        NumberedLayout settled = MOVING.withAdvanced(List.of(MOVED), IntUnaryOperator.identity())
                .withAdvanced(List.of(MOVED), IntUnaryOperator.identity());
        assertThat(settled.isMoving()).isFalse();
        assertThat(settled.which(placement -> placement.isHeldBy(1)))
                .extracting(PartitionId::number)
                .containsExactly(0, 2, 3);
    }

    @Test
    void aFormerHolderIsNamedUntilItsActorsAreRetired() {
        NumberedLayout aborted = MOVING.withAborted(List.of(MOVED), IntUnaryOperator.identity());
        assertThat(aborted.isHolder(4)).isFalse();
        assertThat(aborted.highestNumber()).isEqualTo(4);
        NumberedLayout retired = aborted.without(new TreeMap<>(Map.of(4, 5)));
        assertThat(retired.highestNumber()).isEqualTo(3);
        assertThat(retired.version()).isEqualTo(aborted.version());
        assertThat(aborted.without(new TreeMap<>(Map.of(4, 4)))).isSameAs(aborted);
    }

    @Test
    void aLossThatLeavesEachPartitionItsMajorityChangesNothing() {
        assertThat(FIRST.afterLoss(number -> number != 2, IntUnaryOperator.identity(), new int[] {1, 3}))
                .isSameAs(FIRST);
    }

    @Test
    void partitionsThatAreLostAltogetherAreSharedByThoseWhoCanHoldThem() {
        NumberedLayout after =
                FIRST.afterLoss(number -> number > 3, IntUnaryOperator.identity(), new int[] {4, 5, 6, 7});
        assertThat(after.version()).isEqualTo(2);
        assertThat(IntStream.range(0, 4)
                        .mapToObj(partition -> after.placementOf(partition).current()))
                .containsExactly(new int[] {4, 5, 6}, new int[] {5, 6, 7}, new int[] {6, 7, 4}, new int[] {7, 4, 5});
    }

    @Test
    void aLayoutThatCannotBeIsRefused() {
        Placement[] one = {Placement.stable(2, 1)};
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NumberedLayout(0, 3, one))
                .withMessageContaining("1 or more");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NumberedLayout(1, 3, one))
                .withMessageContaining("layout 1 cannot have a placement of layout 2");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NumberedLayout(2, 16, one))
                .withMessageContaining("1 to 15 replicas");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NumberedLayout(2, 3, new Placement[] {one[0], one[0], one[0]}))
                .withMessageContaining("power of two");
    }
}
