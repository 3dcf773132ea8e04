package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.StorageUse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Four partitions on the members 1 and 2, two of which are to move from 1 to 3 and 4. */
class DiskCheckTest {
    private static final PartitionId A = new PartitionId(0);
    private static final PartitionId B = new PartitionId(1);
    private static final NumberedLayout LAYOUT = NumberedLayout.first(2, 4, 2);
    private static final SortedMap<PartitionId, List<Integer>> TARGETS =
            new TreeMap<>(Map.of(A, List.of(2, 3), B, List.of(2, 4)));

    private static StorageUse usage(long free, Map<PartitionId, Long> partitions) {
        return new StorageUse(
                free, 0, new TreeMap<>(Maps.transformValues(partitions, bytes -> new StorageUse.Partition(bytes, 1))));
    }

    @Test
    void aMemberWithoutSpaceForItsPartitionsGetsNone() {
        StorageUse holder = usage(0, Map.of(A, 1_000L, B, 10L));
        DiskCheck space =
                new DiskCheck(new TreeMap<>(Map.of(2, holder, 3, usage(1_100, Map.of()), 4, usage(1_100, Map.of()))));
        assertThat(space.full(LAYOUT, TARGETS)).containsExactly(3);
        assertThat(DiskCheck.without(Set.of(3), LAYOUT, TARGETS)).containsOnlyKeys(B);
        // It keeps what it has.
        assertThat(DiskCheck.without(Set.of(2), LAYOUT, TARGETS)).isEqualTo(TARGETS);
    }

    @Test
    void oneThatDoesNotAnswerIsTakenToHaveSpace() {
        assertThat(new DiskCheck(new TreeMap<>(Map.of(2, usage(0, Map.of(A, 1_000L))))).full(LAYOUT, TARGETS))
                .isEmpty();
    }
}
