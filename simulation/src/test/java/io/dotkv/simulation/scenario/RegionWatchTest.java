package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Watch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A watch through a node that holds only some of the partitions of its region. */
@Tag("simulation")
class RegionWatchTest {
    private final Set<String> asked = new TreeSet<>();
    private final SimulatedCluster c = SimulatedCluster.of(Setup.ofRegions("eu=2,us=1")
            .withNodesIn("us", 2)
            .with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage storage) {
                    return new TamperedStorage(storage).on(Requests.Changes.class, request -> {
                        asked.add(node.name());
                        return storage.call(request);
                    });
                }
            }));

    @Test
    void itReadsTheReplicasOfItsRegionAndCrossesTheLinkOnlyWhenTheyAreGone() {
        ScriptedConsumer consumer = new ScriptedConsumer(
                c, "us1", new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false), new Watch.FromBeginning());
        write("before");
        assertThat(consumer.readFor(5).isCaughtUp()).isTrue();
        assertThat(asked).contains("us2").allMatch(name -> name.startsWith("us"));

        c.node("us2").kill();
        write("after");
        assertThat(consumer.readFor(20).isCaughtUp()).isTrue();
        assertThat(asked).anyMatch(name -> name.startsWith("eu"));
    }

    private void write(String value) {
        ScriptedNode writer = c.node("eu1");
        for (int key = 0; key < 20; key++) {
            writer.locally().put("k" + key, value);
        }
    }
}
