package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A replica has lost a row without noticing. */
class VanishedRowsTest {
    private final Map<NodeId, Engine> engines = new HashMap<>();

    private final FaultHooks openEngines = new FaultHooks() {
        @Override
        public Engine engine(NodeId node, Engine real) {
            engines.put(node, real);
            return real;
        }
    };

    /** The cluster is not closed, because its invariants allow no damage. */
    @Test
    void aReadReturnsTheValueAndHasItWrittenAgain() {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(openEngines));
        // The invariants do not know the write that mends the key.
        c.commanded("k");
        ScriptedNode n3 = c.node("n3");
        c.node("n1").at(ALL).put("k", "v");
        c.pass(SimulatedCluster.SECOND);
        loseRow(c, n3);
        assertThat(n3.has("k")).isEmpty();

        assertThat(n3.get("k")).containsExactly("v");
        c.pass(SimulatedCluster.SECOND);
        c.assertEverywhere("k", "v");
        assertThat(n3.replication().status().care().differences()).isEqualTo(1);
    }

    @Test
    void theShareOfACounterIsReportedAndNotWrittenAsAPlainValue() {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(openEngines));
        c.commanded("k");
        ScriptedNode n3 = c.node("n3");
        c.node("n1").at(ALL).update("k", new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(5)));
        c.pass(SimulatedCluster.SECOND);
        loseRow(c, n3);

        assertThat(n3.at(QUORUM).content("k").counter()).hasValue(5);
        c.pass(SimulatedCluster.SECOND);

        assertThat(n3.replication().status().care().differences()).isEqualTo(1);
        assertThat(c.node("n1").row("k").leaves())
                .singleElement()
                .matches(leaf -> !leaf.path().isEmpty());
    }

    private void loseRow(SimulatedCluster c, ScriptedNode node) {
        Engine.Batch loss = new Engine.Batch();
        loss.delete(new EngineKeys(c.partitionOf("k")).row(Key.of("k")));
        Objects.requireNonNull(engines.get(node.id())).write(loss, true);
    }
}
