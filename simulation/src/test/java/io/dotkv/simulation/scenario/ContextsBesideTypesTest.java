package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.simulation.ScriptedClient;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A key has a plain value and a counter. The context of the value covers the replaced shares of the counter too. */
@Tag("simulation")
class ContextsBesideTypesTest {
    private Set<String> missWrites = Set.of();
    private boolean missesPulls;

    @ParameterizedTest
    @CsvSource({"ONE, false", "QUORUM, false", "ONE, true", "QUORUM, true"})
    void aContextFromTheOnlyReplicaWithAnAdditionCostsNoEarlierAddition(Consistency level, boolean isOfPut) {
        SimulatedCluster c =
                SimulatedCluster.of(SimulatedCluster.Setup.of(3).withDataLoss().with(new Deafness()));
        ScriptedNode n1 = c.node("n1");
        c.pass(35 * SECOND);
        n1.at(Consistency.ALL).put("k", "old");

        missesPulls = true;
        missWrites = Set.of("n2");
        n1.at(Consistency.QUORUM).update("k", addition(5));
        missWrites = Set.of("n2", "n3");
        ScriptedClient alone = n1.at(Consistency.ONE);
        alone.update("k", addition(1));
        ContextToken context =
                isOfPut ? alone.put("k", "next").context() : alone.read("k").context();
        missWrites = Set.of();

        c.node("n2").at(level).after(context).put("k", "new");
        c.pass(SECOND);
        n1.restart(SimulatedDisk::lose);
        missesPulls = false;
        c.settle();

        assertThat(n1.at(Consistency.ALL).content("k").counter().orElse(0)).isIn(5L, 6L);
        assertThat(n1.at(Consistency.ALL).get("k")).containsExactly("new");
    }

    @Test
    void aSessionAtALaggingReplicaSeesNoValueThatItKnowsToBeReplaced() {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new Deafness()));
        ScriptedClient current = c.node("n1").at(Consistency.ONE);
        ScriptedClient lagging = c.node("n2").at(Consistency.ONE);
        c.pass(35 * SECOND);
        c.node("n1").at(Consistency.ALL).put("k", "old");
        c.node("n1").at(Consistency.ALL).update("k", addition(5));
        missesPulls = true;
        missWrites = Set.of("n2");
        current.put("k", "next");
        missWrites = Set.of();

        ContextToken written =
                lagging.after(current.read("k").context()).put("k", "new").context();
        assertThat(lagging.after(written).get("k")).containsExactly("new");
    }

    private static Step addition(long amount) {
        return new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(amount));
    }

    private final class Deafness implements FaultHooks {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            return new TamperedStorage(storage) {
                @Override
                public CompletionStage<Outcome<Integer>> pull(
                        Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                    return missesPulls ? lost() : super.pull(request, taker);
                }
            }.on(Requests.Apply.class, apply -> missWrites.contains(node.name()) ? lost() : storage.call(apply));
        }

        /** No answer comes either, so that nobody notices in time that a replica lags. */
        private static <T> CompletionStage<Outcome<T>> lost() {
            return new CompletableFuture<>();
        }
    }
}
