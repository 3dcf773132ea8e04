package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Watch;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** So many watches at one node that it searches for those that a write concerns. */
@Tag("simulation")
class ManyWatchesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int WATCHES = 24;

    private final SimulatedCluster c =
            SimulatedCluster.of(ScriptedConsumer.withHistory().withLateNodes(1));

    @ParameterizedTest
    @EnumSource
    void eachGetsItsOwnWritesAcrossARestartAndAMoveAndContinuesElsewhere(FeedFilter.Mode mode) {
        List<FeedFilter> filters = IntStream.range(0, WATCHES)
                .mapToObj(at -> new FeedFilter(mode, Bytes.utf8("t/" + at + (at % 2 == 0 ? "/k" : "/")), at % 2 == 0))
                .toList();
        List<ScriptedConsumer> consumers = filters.stream()
                .map(filter -> new ScriptedConsumer(c, "n2", filter, new Watch.FromNow()))
                .toList();
        consumers.forEach(each -> each.readFor(0));
        for (int step = 0; step < 4; step++) {
            if (step == 1) {
                c.node("n3").restart(disk -> {});
            } else if (step == 2) {
                c.node("n4").start();
            }
            List<Dot> dots = writeAll();
            for (int at = 0; at < WATCHES; at++) {
                expect(consumers.get(at), at, dots.get(at));
            }
        }
        List<Dot> dots = writeAll();
        ScriptedConsumer resumed =
                new ScriptedConsumer(c, "n1", filters.get(1), new Watch.FromToken(consumers.get(1).token));
        expect(resumed, 1, dots.get(1));
    }

    private List<Dot> writeAll() {
        c.pass(5 * SECOND);
        return IntStream.range(0, WATCHES)
                .mapToObj(at -> c.node("n1").put("t/" + at + "/k", "v").dot().orElseThrow())
                .toList();
    }

    private static void expect(ScriptedConsumer consumer, int at, Dot write) {
        consumer.changes.clear();
        consumer.readFor(2);
        assertThat(consumer.changes)
                .allMatch(change -> change.key().equals(Key.of("t/" + at + "/k")))
                .anyMatch(change -> change.row().dots().contains(write));
    }
}
