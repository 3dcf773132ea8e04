package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Renewals beside deletes, removals and faults. The clusters are not closed: their invariants know no expiry. */
@Tag("simulation")
class RenewalScenariosTest {
    private static final Key KEY = Key.of("k");
    private static final Mutation<ContextToken> DELETE = new Mutation.Replace<>(Optional.empty(), Optional.empty());

    private boolean n3CannotPull;
    private int writes;

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new PullsOfN3()));
    private final ScriptedNode n1 = c.node("n1");
    private final ScriptedNode n2 = c.node("n2");
    private final ScriptedNode n3 = c.node("n3");

    private final class PullsOfN3 implements FaultHooks {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            return !caller.name().equals("n3") || caller.equals(node)
                    ? storage
                    : new ForwardingStorage(storage) {
                        @Override
                        public CompletionStage<Outcome<Integer>> pull(
                                Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                            return n3CannotPull
                                    ? CompletableFuture.completedFuture(Outcome.unknown("lost"))
                                    : real.pull(request, taker);
                        }
                    };
        }
    }

    private long in(int seconds) {
        return n1.machine().clock().wallMillis() + 1000L * seconds;
    }

    private CompletionStage<Result<AppliedWrite>> send(
            ScriptedNode node, Mutation<ContextToken> mutation, Consistency level, String id) {
        return node.replication().write(new Operation.Write(KEY, mutation, level, id, node.deadlineNanos()));
    }

    private CompletionStage<Result<AppliedWrite>> send(
            ScriptedNode node, Mutation<ContextToken> mutation, Consistency level) {
        return send(node, mutation, level, "w" + writes++);
    }

    private AppliedWrite applied(CompletionStage<Result<AppliedWrite>> write) {
        Result<AppliedWrite> result = c.await(write);
        assertThat(result).isInstanceOf(Result.Done.class);
        return result.orElseThrow();
    }

    private static Mutation<ContextToken> put(long expiresMillis, Optional<ContextToken> context) {
        return new Mutation.Replace<>(Optional.of(Bytes.utf8("v")), context, expiresMillis, Mutation.Expected.ANYTHING);
    }

    private Dot put(long expiresMillis) {
        return applied(send(n1, put(expiresMillis, Optional.empty()), Consistency.ALL))
                .dot()
                .orElseThrow();
    }

    private static Mutation<ContextToken> renewal(long expiresMillis) {
        return new Mutation.Typed<>(Update.renewal(expiresMillis));
    }

    private void renewThroughAll() {
        c.nodes().stream()
                .map(node -> send(node, renewal(in(3600)), Consistency.QUORUM))
                .toList()
                .forEach(this::applied);
        c.pass(100 * MILLI);
    }

    private PlainValues read(ScriptedNode node, Consistency level) {
        return c.await(node.replication().read(new Operation.Read(KEY, level, node.deadlineNanos())))
                .orElseThrow();
    }

    private static List<Dot> dots(ScriptedNode node) {
        return node.row("k").leaves().stream().map(Leaf::dot).toList();
    }

    @Test
    void concurrentRenewalsMakeNoCopy() {
        Dot written = put(in(60));
        for (int round = 0; round < 10; round++) {
            renewThroughAll();
        }
        c.pass(120 * SECOND);
        c.nodes().forEach(node -> assertThat(dots(node)).containsExactly(written));
    }

    @Test
    void noRenewalOutlivesADeleteBesideIt() {
        for (int step = 0; step < 12; step++) {
            put(in(3600));
            CompletionStage<Result<AppliedWrite>> renewal = send(n2, renewal(in(7200)), Consistency.QUORUM);
            c.pass(step * MILLI / 2);
            applied(send(n3, DELETE, Consistency.QUORUM));
            c.await(renewal);
            assertThat(read(n1, Consistency.ALL).values()).isEmpty();
        }
    }

    @Test
    void aPutWithAContextFromBeforeARenewalLeavesNoSibling() {
        put(in(60));
        ContextToken before = read(n1, Consistency.QUORUM).context();
        renewThroughAll();
        Dot next = applied(send(n2, put(0, Optional.of(before)), Consistency.ALL))
                .dot()
                .orElseThrow();
        assertThat(dots(n1)).containsExactly(next);
    }

    @Test
    void aReplicaThatHearsTheTimeButMissedTheRenewalRemovesNothing() {
        put(in(20));
        n3CannotPull = true;
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);
        applied(send(n1, renewal(0), Consistency.QUORUM));
        c.heal();
        c.pass(60 * SECOND);
        assertThat(n3.row("k").leaves())
                .extracting(Leaf::renewal)
                .containsOnlyNulls()
                .hasSize(1);

        assertThat(read(n3, Consistency.ALL).values()).hasSize(1);
        c.pass(SECOND);
        assertThat(n3.row("k").leaves())
                .as("after read repair")
                .isEqualTo(n1.row("k").leaves());
    }

    @Test
    void aRenewalThatAMinorityHadUntilTheRemovalEndsEverywhereWithoutARead() {
        put(in(20));
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);
        applied(send(n3, renewal(0), Consistency.ONE));
        c.pass(60 * SECOND);
        assertThat(n1.has("k")).isEmpty();
        assertThat(n3.has("k")).containsExactly("v");
        c.heal();
        c.pass(40 * SECOND);
        c.assertEverywhere("k");
    }

    @Test
    void anAttemptOfAPutThatExpiresDoesNotTakeTheRenewedAttemptWithIt() {
        Mutation<ContextToken> put = put(in(40), Optional.empty());
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);
        applied(send(n3, put, Consistency.ONE, "twice"));
        applied(send(n1, put, Consistency.QUORUM, "twice"));
        applied(send(n1, renewal(in(3600)), Consistency.QUORUM));
        c.heal();
        c.pass(70 * SECOND);
        renewThroughAll();
        c.pass(20 * SECOND);
        c.nodes()
                .forEach(node -> assertThat(ScriptedNode.texts(read(node, Consistency.ONE)))
                        .containsExactly("v"));
    }

    @Test
    void aRenewalOfOneAttemptOfAPutDoesNotUndoTheDeleteOfTheOther() {
        Mutation<ContextToken> put = put(in(3600), Optional.empty());
        c.cut("n3", "n1", "n2");
        c.pass(10 * SECOND);
        applied(send(n3, put, Consistency.ONE, "twice"));
        applied(send(n1, put, Consistency.QUORUM, "twice"));
        applied(send(n1, DELETE, Consistency.QUORUM));
        applied(send(n3, renewal(in(7200)), Consistency.ONE));
        c.heal();
        c.pass(40 * SECOND);
        c.assertEverywhere("k");
    }

    @Test
    void aPeerThatIsDownIsStillKnownToJoinRenewalsAfterARestart() {
        Dot written = put(in(3600));
        n3.kill();
        n1.stop();
        n1.start();
        c.awaitReady();
        c.pass(10 * SECOND);
        applied(send(n1, renewal(0), Consistency.QUORUM));
        assertThat(dots(n1)).containsExactly(written);
    }
}
