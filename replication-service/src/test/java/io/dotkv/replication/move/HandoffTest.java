package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HandoffTest {
    private final SimulatedTime time = new SimulatedTime(1);
    private final Storage refusing = new UnreachableStorage(new NodeId("any")) {
        @Override
        public boolean isReachable() {
            return true;
        }
    };

    /** The storage may have deleted the partition by itself, and then no pull would ever succeed. */
    @Test
    void aFailedPullIsToldSoThatTheStorageIsAskedWhatItStillHas() {
        List<List<ReleasedPartition>> told = new ArrayList<>();
        Handoff handoff = new Handoff(
                refusing,
                new ReplicationPorts(
                        time, time, time, Runnable::run, new SeededRandom(1), ReplicationSettings.DEFAULTS, _ -> {}),
                told::add);
        handoff.topology(new TopologyTracker(
                        Optional.of(refusing), (_, _) -> Optional.of(refusing), ReplicationSettings.DEFAULTS.calls())
                .of(new AgreeingCluster(1, 3, "a", "b").now())
                .orElseThrow());
        handoff.released(List.of(new ReleasedPartition(new PartitionId(0), 1)));

        handoff.tick();
        time.runFor(1_000_000);

        assertThat(told).containsExactly(List.of());
    }
}
