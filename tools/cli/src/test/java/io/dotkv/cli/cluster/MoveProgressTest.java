package io.dotkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.admin.cluster.MoveStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveProgressTest {
    private static final List<MoveStatus.Progress> NODES = List.of(
            new MoveStatus.Progress("n3", 2, 1_000_000, 4_000_000, Duration.ofSeconds(10)),
            new MoveStatus.Progress("n4", 0, 2_000_000, 2_000_000, Duration.ofSeconds(10)));

    @Test
    void severalNodesHaveABarForAll() {
        assertThat(MoveProgress.lines(NODES, false))
                .hasSize(3)
                .endsWith(
                        "all  [##########          ]  50 %  3.0 MB of 6.0 MB, 2 partitions joining, 300.0 kB/s, about 10 s left");
    }

    @Test
    void pausedMovesHaveNoRate() {
        assertThat(MoveProgress.lines(NODES, true)).allMatch(line -> line.endsWith("joining, 0 B/s"));
    }
}
