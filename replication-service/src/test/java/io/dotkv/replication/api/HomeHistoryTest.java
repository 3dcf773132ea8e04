package io.dotkv.replication.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HomeHistoryTest {
    private static HomeChange change(long wallMillis, String from, String to, long waitedMillis, int... partitions) {
        return new HomeChange(
                wallMillis,
                new NodeId(from),
                new NodeId(to),
                false,
                waitedMillis,
                ImmutableSortedSet.copyOf(
                        IntStream.of(partitions).mapToObj(PartitionId::new).toList()));
    }

    private static List<HomeChange> merged(HomeChange... reports) {
        return HomeHistory.of(List.of(reports)).changes();
    }

    @Test
    void theReportsOfOneFaultBecomeOneEntryForEachNewHome() {
        assertThat(merged(
                        change(30, "a", "b", 700, 1),
                        change(10, "a", "b", 600, 1),
                        change(20, "a", "c", 500, 2),
                        change(40, "a", "b", 100, 3)))
                .containsExactly(change(20, "a", "c", 500, 2), change(10, "a", "b", 700, 1, 3));
    }

    @Test
    void aLateReportAddsOnlyWhatIsNew() {
        HomeChange first = change(0, "a", "b", 600, 1);
        assertThat(merged(first, change(9_000, "a", "b", 9_600, 1))).containsExactly(first);
        assertThat(merged(first, change(9_000, "a", "b", 5, 1, 2)))
                .containsExactly(change(9_000, "a", "b", 5, 2), first);
    }

    @Test
    void aHomeThatGoesBackAndForthFillsTheListWithItsLatestChanges() {
        List<HomeChange> all = IntStream.range(0, 50)
                .mapToObj(at -> change(at, "n" + at % 2, "n" + (at + 1) % 2, 0, 1))
                .toList();
        assertThat(HomeHistory.of(all).changes()).isEqualTo(all.reversed().subList(0, HomeHistory.MAX_CHANGES));
    }
}
