package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.proto.replication.v1.Consistency;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A message that is on its way for seconds is not taken for a cut of the network. */
@Tag("acceptance")
@Tag("soak")
@EnabledOnOs(value = OS.LINUX, disabledReason = "elsewhere loopback has one address")
final class SlowNetworkTest {

    @Test
    void eachNodeWritesAndReadsALargeValue(@TempDir Path folder) {
        try (CutNetwork network = new CutNetwork(
                folder,
                3,
                node -> node.withDefaultDeadline()
                        .with("--default-deadline-ms=30000")
                        .start())) {
            Calls.await("all know that all are alive", () -> RunningCluster.allSeeAllAlive(network.nodes()));
            network.slowDown(400_000);
            for (RunningNode node : network.nodes()) {
                String value = node.name().repeat(500_000);

                Calls.put(node, node.name(), value, "", Consistency.ALL);

                assertThat(Calls.values(Calls.get(node, node.name(), Consistency.ALL)))
                        .singleElement()
                        .matches(value::equals);
            }
        }
    }
}
