package io.dotkv.storage.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PartitionSkewTest {
    private static List<Integer> largeAmong(long... mebibytes) {
        SortedMap<PartitionId, Long> sizes = new TreeMap<>();
        LongStream.of(mebibytes).forEach(size -> sizes.put(new PartitionId(sizes.size()), size << 20));
        return PartitionSkew.of(sizes).largeBytes().keySet().stream()
                .map(PartitionId::number)
                .toList();
    }

    @Test
    void aPartitionIsLargeOnlyBesideFarSmallerOnes() {
        assertThat(largeAmong(100, 800, 100, 5_000)).containsExactly(1, 3);
        assertThat(largeAmong(0, 64)).containsExactly(1);
        assertThat(List.of(largeAmong(), largeAmong(5_000), largeAmong(0, 0, 63), largeAmong(100, 100, 799)))
                .allMatch(List::isEmpty);
    }
}
