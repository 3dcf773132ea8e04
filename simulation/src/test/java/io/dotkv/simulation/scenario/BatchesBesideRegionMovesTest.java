package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.TermState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The region us loses or gets all its replicas, so that its commands change to homes with other terms. */
@Tag("simulation")
class BatchesBesideRegionMovesTest {
    private final List<String> crossings = new ArrayList<>();
    private final List<TermState> termsOfDonors = new ArrayList<>();
    private boolean holdsMove;
    private boolean losesNews;
    private boolean losesBatches;
    private boolean losesDeltas;
    private boolean losesAnswers;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private final FaultHooks faults = new FaultHooks() {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage real) {
            boolean isFar = caller.name().charAt(0) != node.name().charAt(0);
            Storage lossy = BatchFaults.losing(
                    BatchFaults.withoutNews(
                            real, () -> losesNews && caller.name().startsWith("us") && !caller.equals(node)),
                    () -> losesBatches);
            return new TamperedStorage(lossy)
                    .on(BatchCall.Replicate.class, call -> {
                        if (isFar && call.batch() != null) {
                            crossings.add(caller + " sends a batch to " + node);
                        }
                        return lossy.call(call);
                    })
                    .on(BatchCall.Prepare.class, call -> {
                        if (isFar && caller.name().startsWith("us")) {
                            crossings.add(caller + " prepares a term at " + node);
                        }
                        return losesNews && !isFar && node.name().startsWith("us")
                                ? BatchFaults.lost()
                                : real.call(call);
                    })
                    .on(
                            Requests.Clocks.class,
                            call -> holdsMove && isFar && caller.name().startsWith("eu")
                                    ? BatchFaults.lost()
                                    : real.call(call))
                    .on(Requests.Absorb.class, call -> {
                        if (call.message() instanceof PullMessage.End end
                                && !end.terms().equals(TermState.NONE)) {
                            termsOfDonors.add(end.terms());
                        }
                        return losesDeltas ? BatchFaults.lost() : real.call(call);
                    })
                    .on(Requests.Apply.class, call -> losesDeltas ? BatchFaults.lost() : real.call(call))
                    .on(BatchCall.FindReceipt.class, call -> isFar ? real.call(call) : BatchFaults.lost())
                    .on(
                            Requests.Execute.class,
                            call -> losesAnswers && !isFar
                                    ? real.call(call).thenCompose(_ -> BatchFaults.lost())
                                    : real.call(call));
        }
    };

    /** Returns while the partitions are joining, after a first increment. */
    private void beginMove(SimulatedCluster.Setup setup, String counts) {
        c = SimulatedCluster.of(setup.with(faults));
        c.commanded("k");
        holdsMove = true;
        c.setCounts(counts);
        c.passUntil(() -> c.layout().placementOf(c.partitionOf("k")).isMoving());
        c.pass(3 * SECOND);
        assertThat(c.await(run("us1", "incr k"))).isEqualTo(Reply.of(1));
    }

    private void beginToLeave() {
        beginMove(SimulatedCluster.Setup.ofRegions("eu=3,us=3"), "us=0");
        c.pass(SECOND);
    }

    @AfterEach
    void noBatchIsLeftAndNoneHasCrossedRegions() {
        holdsMove = false;
        losesNews = false;
        losesBatches = false;
        losesDeltas = false;
        c.nodes().forEach(ScriptedNode::start);
        c.heal();
        c.settle();
        for (ScriptedNode node : c.nodes()) {
            assertThat(c.await(node.machine().storage().call(new BatchCall.ListHeld(node.deadlineNanos()))))
                    .isEqualTo(Outcome.done(List.of()));
        }
        assertThat(crossings).isEmpty();
        c.close();
    }

    @Test
    void aCommittedBatchThatIsMerelyHeldIsHandedOver() {
        beginToLeave();
        losesNews = true;
        losesDeltas = true;
        var _ = run("us1", "incr k");
        c.pass(20 * MILLI);
        assertThat(c.await(run("us2", "get k"))).isEqualTo(Reply.text("2"));
        c.node("us1").kill();
        c.pass(SECOND);
        losesDeltas = false;
        holdsMove = false;
        c.awaitMoves();

        assertThat(c.await(run("us2", "get k"))).isEqualTo(Reply.text("2"));
    }

    @ParameterizedTest
    @CsvSource({"'eu=3,us=3', us=0, eu", "eu=3, us=3, us"})
    void aCommandIsAcknowledgedWhenAMajorityOfTheNextReplicasHasIt(String before, String after, String next) {
        beginMove(SimulatedCluster.Setup.ofRegions(before).withNodesIn("us", 3), after);

        assertThat(c.nodes())
                .filteredOn(node -> node.region().equals(next)
                        && !node.rows(Bytes.utf8("k")).isEmpty())
                .hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndecidedBatchStaysInItsRegion(boolean isHomeCutOff) {
        beginToLeave();
        losesBatches = true;
        CompletionStage<Reply> reply = run("us1", "set k 2");
        c.pass(20 * MILLI);
        if (isHomeCutOff) {
            c.cut("us1", "us2", "us3", "eu1", "eu2", "eu3");
        }
        holdsMove = false;
        c.awaitMoves();
        losesBatches = false;
        c.heal();
        c.await(reply);
        c.settle();

        assertThat(c.await(run("us1", "get k"))).isIn(Reply.text("1"), Reply.text("2"));
    }

    @Test
    void aHomeOfAnotherRegionCancelsNoCall() {
        beginToLeave();
        losesAnswers = true;
        CompletionStage<Reply> reply = run("us2", "incr k");
        c.pass(20 * MILLI);
        holdsMove = false;
        c.await(reply);
        c.awaitMoves();

        assertThat(c.await(run("us2", "get k"))).isEqualTo(Reply.text("2"));
    }

    @Test
    void aNewRegionGetsNoTermsOfItsDonors() {
        c = SimulatedCluster.of(
                SimulatedCluster.Setup.ofRegions("eu=3").withNodesIn("us", 1).with(faults));
        c.commanded("k");
        c.await(run("eu1", "incr k"));
        c.setCounts("us=1");
        c.awaitMoves();

        assertThat(c.node("us1").rows(Bytes.utf8("k"))).hasSize(1);
        assertThat(termsOfDonors).isEmpty();
    }

    private CompletionStage<Reply> run(String node, String line) {
        return new ProgramClient(c.node(node), UnaryOperator.identity(), Consistency.DEFAULT)
                .pipeline(List.of(line))
                .thenApply(List::getFirst);
    }
}
