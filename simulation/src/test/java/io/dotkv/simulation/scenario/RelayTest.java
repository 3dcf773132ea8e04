package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How deltas get from one region to another. */
@Tag("simulation")
class RelayTest {

    /** The calls of storages as "caller kind callee". */
    private final List<String> calls = new ArrayList<>();

    private final Set<String> refused = new TreeSet<>();

    private final FaultHooks hooks = new FaultHooks() {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            return new ForwardingStorage(storage) {
                @Override
                public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
                    String text = caller + " " + call.getClass().getSimpleName() + " " + node;
                    calls.add(text);
                    return refused.contains(text)
                            ? CompletableFuture.completedFuture(
                                    Outcome.refused(new Refusal(Refusal.Reason.OVERLOADED, 0, "planted")))
                            : super.call(call);
                }
            };
        }
    };

    private final Setup setup = Setup.ofRegions("eu=3,us=3").with(hooks);

    @Test
    void aWriteCrossesOnceAndAnAwaitedOneTakesOneRoundTrip() {
        try (SimulatedCluster c = SimulatedCluster.of(setup)) {
            calls.clear();
            c.node("eu1").locally().put("k", "v");
            c.pass(50 * MILLI);

            assertThat(callsOf("Apply"))
                    .containsExactlyInAnyOrder(
                            "eu1 Apply eu2", "eu1 Apply eu3", "us1 Apply us1", "us1 Apply us2", "us1 Apply us3");
            c.assertEverywhere("k", "v");

            long beganNanos = c.nowNanos();
            AppliedWrite everywhere = c.node("eu2").at(Consistency.ALL).put("all", "v");

            assertThat(c.nowNanos() - beganNanos).isBetween(80 * MILLI, 90 * MILLI);
            assertThat(everywhere.acknowledgedBy()).hasSize(6);
            assertThat(callsOf("Apply")).noneMatch(call -> call.matches("eu. Apply us."));
        }
    }

    @Test
    void anAwaitedWriteGoesDirectlyIfItsRelayFailsOrIsSilent() {
        try (SimulatedCluster c = SimulatedCluster.of(setup)) {
            refused.add("us1 Apply us3");
            c.node("eu1").at(Consistency.ALL).put("refused", "v");
            assertThat(callsOf("Apply us")).containsOnlyOnce("eu1 Apply us3").doesNotContain("eu1 Apply us2");
            refused.clear();

            c.node("us1").pause(5 * SECOND);
            long beganNanos = c.nowNanos();
            c.node("eu1").at(Consistency.EACH_QUORUM).put("silent", "v");

            assertThat(c.nowNanos() - beganNanos).isLessThan(500 * MILLI);
            assertThat(c.node("us2").locally().get("silent")).containsExactly("v");
        }
    }

    @Test
    void aReplicaThatMissesAFarWritePullsItAndDoubtsNothingLocal() {
        try (SimulatedCluster c = SimulatedCluster.of(setup)) {
            refused.add("us1 Apply us3");
            c.node("eu1").locally().put("k", "v");
            calls.clear();

            for (int tenths = 0; tenths < 30; tenths++) {
                c.pass(100 * MILLI);
                c.node("us3").locally().put("own", "v" + tenths);
            }

            assertThat(callsOf("Read")).as("reads before blind writes").isEmpty();
            assertThat(c.node("us3").has("k")).containsExactly("v");
        }
    }

    @Test
    void aSilentLinkHoldsUpNoLocalWriteAndWhatItDropsIsPulled() {
        ReplicationSettings defaults = ReplicationSettings.DEFAULTS;
        ReplicationSettings tight = defaults.with(defaults.calls().withMaxBytes(8 << 10));
        try (SimulatedCluster c = SimulatedCluster.of(setup.with(tight))) {
            c.region("us").cutOff();

            for (int write = 0; write < 120; write++) {
                long beganNanos = c.nowNanos();
                c.node("eu1").locally().put("k" + write % 7, "v" + write);
                assertThat(c.nowNanos() - beganNanos).isLessThan(5 * MILLI);
                c.pass(50 * MILLI);
                assertThat(c.node("eu1").replication().status().inFlight()).isZero();
            }
            c.heal();
            c.pass(5 * SECOND);

            assertThat(c.node("us2").locally().get("k0")).containsExactly("v119");
        }
    }

    @Test
    void readRepairAndStrictKeysCallFarReplicasDirectly() {
        try (SimulatedCluster c = SimulatedCluster.of(setup)) {
            refused.add("us1 Apply us3");
            c.node("eu1").locally().put("k", "v");
            c.pass(150 * MILLI);
            c.node("eu2").at(Consistency.ALL).get("k");
            c.pass(50 * MILLI);

            assertThat(calls).contains("eu2 Apply us3");
            assertThat(c.node("us3").has("k")).containsExactly("v");

            Bytes key = Bytes.utf8("strict");
            ScriptedNode eu3 = c.node("eu3");
            Transaction put = Transaction.of(new Transaction.Put(key, key, 0));
            c.done(eu3.replication().strict().write(KeySpace.KEYS.row(key), put, eu3.deadlineNanos()));

            assertThat(callsOf("Paxos")).anyMatch(call -> call.matches("eu. Paxos us."));
        }
    }

    private List<String> callsOf(String kind) {
        return calls.stream().filter(call -> call.contains(" " + kind)).toList();
    }
}
