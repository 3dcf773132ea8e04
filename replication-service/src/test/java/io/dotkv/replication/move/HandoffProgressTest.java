package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.ReleasedPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HandoffProgressTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final ReleasedPartition RELEASED = new ReleasedPartition(new PartitionId(0), 1);

    private final HandoffProgress handedOver = new HandoffProgress();

    HandoffProgressTest() {
        handedOver.released(List.of(RELEASED));
    }

    private static Layout heldBy(int... members) {
        return new Layout(
                new NumberedLayout(2, 3, new Placement[] {Placement.stable(2, members)}), Map.of(1, A, 2, B, 3, C));
    }

    @Test
    void aPartitionIsHandedOverWhenAMajorityOfItsHoldersHasPulled() {
        Layout layout = heldBy(1, 2, 3);
        handedOver.pulled(A, List.of(RELEASED));
        assertThat(handedOver.take(layout)).isEmpty();
        assertThat(handedOver.missingAt(A, layout)).isEmpty();
        assertThat(handedOver.missingAt(B, layout)).containsExactly(RELEASED);
        handedOver.pulled(B, List.of(RELEASED));
        assertThat(handedOver.take(layout)).containsExactly(RELEASED);
        assertThat(handedOver.isAll()).isTrue();
    }

    @Test
    void itIsHandedOverWhenThoseWhoHaveNotPulledHoldItNoLonger() {
        handedOver.pulled(A, List.of(RELEASED));
        assertThat(handedOver.take(heldBy(1, 2))).isEmpty();
        assertThat(handedOver.take(heldBy(1))).containsExactly(RELEASED);
    }

    @Test
    void whoHoldsItNoLongerDoesNotCount() {
        handedOver.pulled(A, List.of(RELEASED));
        assertThat(handedOver.take(heldBy(2))).isEmpty();
        assertThat(handedOver.missingAt(A, heldBy(2))).isEmpty();
    }

    @Test
    void whatWasHandedOverIsNotHandedOverAgainWhileItsDataIsStillThere() {
        handedOver.pulled(A, List.of(RELEASED));
        assertThat(handedOver.take(heldBy(1))).containsExactly(RELEASED);
        handedOver.released(List.of(RELEASED));
        assertThat(handedOver.isAll()).isTrue();
    }

    @Test
    void aPartitionThatIsReleasedOnceMoreIsHandedOverOnceMore() {
        handedOver.pulled(A, List.of(RELEASED));
        assertThat(handedOver.take(heldBy(1))).containsExactly(RELEASED);
        handedOver.released(List.of());
        ReleasedPartition again = new ReleasedPartition(RELEASED.partition(), 5);
        handedOver.released(List.of(again));
        assertThat(handedOver.missingAt(A, heldBy(1))).containsExactly(again);
    }
}
