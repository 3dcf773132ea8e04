package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The home n1 is cut off with undecided batches, which the other replicas have got or not. */
@Tag("simulation")
class CutOffHomeTest {
    private boolean isCut;
    private boolean arrives;
    private int puts;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedEngine engine) {
        c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(engine).with(new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real).on(BatchCall.Replicate.class, call -> {
                    if (!isCut || !caller.name().equals("n1")) {
                        return real.call(call);
                    }
                    return arrives ? real.call(call).thenCompose(_ -> BatchFaults.lost()) : BatchFaults.lost();
                });
            }
        }));
        c.commanded("k", "count", "set", beside(0), beside(1));
        String members = IntStream.range(0, 200).mapToObj(n -> " m" + n).collect(Collectors.joining());
        c.await(client("n1").pipeline(List.of("set k old", "incr count", "sadd set" + members)));
    }

    @AfterEach
    void nothingIsViolated() {
        isCut = false;
        c.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void getsAndPutsAtOneGoOnWithoutTheBatch(boolean isKept, boolean restarts) {
        start(SimulatedEngine.MODEL);
        isCut = true;
        arrives = isKept;
        var _ = client("n1")
                .script(
                        List.of("k", "count", "set"),
                        keyspace -> ProgramClient.call(
                                keyspace, List.of("set k new", "incr count", "del set", "sadd set only")));
        cut();
        put(beside(0), "takes the rows of the batch to the engine");

        assertThat(get("k")).containsExactly("old");
        put("k", "put");
        assertThat(get("k")).containsExactly("put");
        c.pass(5 * SECOND);
        if (restarts) {
            c.node("n1").restart(_ -> {});
        }
        heal();

        c.assertEverywhere("k", isKept ? new String[] {"new", "put"} : new String[] {"put"});
        assertThat(c.await(client("n1").pipeline(List.of("incr count", "scard set"))))
                .containsExactly(Reply.of(isKept ? 3 : 2), Reply.of(isKept ? 1 : 200));
        assertThat(c.await(c.node("n2").machine().storage().call(new Requests.Clocks(Set.of())))
                        .map(all -> Iterables.all(
                                all, each -> each.clock().equals(each.clock().base()))))
                .as("the clocks have no gaps")
                .isEqualTo(Outcome.done(true));
    }

    @ParameterizedTest
    @EnumSource
    void aBatchThatHasGivenWayCanStillBeAcknowledged(SimulatedEngine engine) {
        start(engine);
        isCut = true;
        arrives = true;
        var reply = client("n1").pipeline(List.of("getset k new"));
        cut();
        put("k", "put");
        heal();

        assertThat(c.await(reply)).containsExactly(Reply.text("old"));
        c.assertEverywhere("k", "new", "put");
    }

    @Test
    void laterWritesOfThePartitionStillCoverWhatTheyHaveReplaced() {
        start(SimulatedEngine.MODEL);
        isCut = true;
        var _ = client("n1").pipeline(List.of("set k new"));
        c.pass(5 * MILLI);
        Dot replaced = put(beside(0), "first");
        put(beside(0), "second");
        Dot beforeBatch = put(beside(1), "first");
        put(beside(1), "second");
        var _ = client("n1").pipeline(List.of("set " + beside(1) + " new"));
        cut();

        assertThat(get("k")).containsExactly("old");
        assertThat(get(beside(1))).containsExactly("second");
        assertThat(c.node("n1").row(beside(0)).context().contains(replaced)).isTrue();
        assertThat(c.node("n1").row(beside(1)).context().contains(beforeBatch)).isTrue();
    }

    @Test
    void aDeletedCountDoesNotComeBackWithAWithdrawnIncrement() {
        start(SimulatedEngine.MODEL);
        isCut = true;
        arrives = true;
        var _ = client("n1").pipeline(List.of("incrby count 10"));
        cut();
        ScriptedNode home = c.node("n1");
        var deleted = home.replication()
                .write(new Operation.Write(
                        Key.of("count"),
                        Optional.empty(),
                        Optional.empty(),
                        Consistency.ONE,
                        "delete",
                        home.deadlineNanos() + 20 * SECOND));
        c.pass(2 * SECOND);
        heal();
        c.done(deleted);

        assertThat(c.await(client("n1").pipeline(List.of("get count"))).getFirst())
                .isIn(Reply.NIL, Reply.text("10"));
    }

    private void cut() {
        c.pass(20 * MILLI);
        c.cut("n1", "n2", "n3");
    }

    private void heal() {
        isCut = false;
        c.heal();
        c.settle();
    }

    /** Another key in the partition of k. */
    private String beside(int index) {
        return IntStream.range(0, 100)
                .mapToObj(n -> "k" + n)
                .filter(key -> c.partitionOf(key).equals(c.partitionOf("k")))
                .toList()
                .get(index);
    }

    private ProgramClient client(String node) {
        return new ProgramClient(c.node(node), UnaryOperator.identity());
    }

    private List<String> get(String key) {
        ScriptedNode home = c.node("n1");
        return ScriptedNode.texts(c.done(
                home.replication().read(new Operation.Read(Key.of(key), Consistency.ONE, home.deadlineNanos()))));
    }

    private Dot put(String key, String value) {
        ScriptedNode home = c.node("n1");
        return c.done(home.replication()
                        .write(new Operation.Write(
                                Key.of(key),
                                new Mutation.Replace<>(Optional.of(Bytes.utf8(value)), Optional.empty()),
                                Consistency.ONE,
                                "put" + ++puts,
                                home.deadlineNanos())))
                .dot()
                .orElseThrow();
    }
}
