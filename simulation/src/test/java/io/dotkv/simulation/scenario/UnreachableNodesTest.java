package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.ConvergenceGoal;
import io.dotkv.replication.api.ConvergenceReport;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyExplanation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.coordinate.HeldRequest;
import io.dotkv.simulation.ScriptedNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** What clients get while nodes are down or cut off, and how those nodes catch up. */
class UnreachableNodesTest extends ThreeNodes {
    private CompletionStage<Result<ScanPage>> scan(ScriptedNode node) {
        return node.replication()
                .scan(new Operation.Scan(
                        Bytes.EMPTY,
                        Optional.empty(),
                        10,
                        QUORUM,
                        node.at(QUORUM).deadlineNanos()));
    }

    @Test
    void aDeletedKeyStaysSoWhenAReplicaThatMissedTheDeleteReturns() {
        n1.at(ALL).put("k", "v");
        n3.kill();
        n1.delete("k");
        n3.start();
        c.awaitReady();
        assertThat(n3.get("k")).isEmpty();
        c.settle();
        c.assertEverywhere("k");
    }

    @Test
    void aDeleteThatAReplicaMissedShowsInEveryReadAndScanOfAQuorum() {
        n1.at(ALL).put("k", "v");
        c.cut("n1", "n3");
        n1.delete("k");
        c.disconnect("n1", "n3");
        assertThat(n3.has("k")).containsExactly("v");
        for (ScriptedNode node : c.nodes()) {
            assertThat(node.get("k")).isEmpty();
            assertThat(WritesAndReadsTest.scanned(c, node, 10)).isEmpty();
        }
    }

    @Test
    void aBlindPutThroughANodeReplacesWhatThatNodeHasMissed() {
        for (int number = 0; number < 20; number++) {
            n1.at(ALL).put("k" + number, "old");
        }
        for (int number = 0; number < 20; number++) {
            putMissedByN3("k" + number, "missed");
        }
        assertThat(n3.has("k0")).containsExactly("old");
        for (int number = 0; number < 20; number++) {
            assertThat(n3.put("k" + number, "new").replaced()).isEqualTo(1);
            assertThat(n2.get("k" + number)).containsExactly("new");
            assertThat(n3.get("k" + number)).containsExactly("new");
        }
    }

    @Test
    void withTwoOfThreeDownAQuorumFailsSoonWithoutAnEffectAndOneStillWorks() {
        n1.at(ALL).put("k", "before");
        n2.kill();
        n3.kill();
        c.pass(SECOND);
        int issued = c.issued();
        long began = c.nowNanos();
        var refused = (Result.NotApplied<AppliedWrite>) c.await(n1.at(QUORUM).beginPut("k", "no"));
        var unread = (Result.Failed<PlainValues>) c.await(n1.at(QUORUM).beginRead("k"));
        assertThat(c.nowNanos() - began).as("two requests").isLessThan(2 * (HeldRequest.LONGEST_NANOS + 20 * MILLI));
        assertThat(c.issued()).isEqualTo(issued);
        assertThat(refused.failure().reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
        assertThat(refused.failure().message())
                .contains("The put of key \"k\" was not done", "QUORUM needs 2", "only 1 (n1) can be reached");
        assertThat(unread.failure().reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS);
        assertThat(((Result.Failed<ScanPage>) c.await(scan(n1))).failure().message())
                .contains("not n2, n3");
        assertThat(n1.at(ONE).get("k")).containsExactly("before");
        n1.at(ONE).put("k", "after");
        assertThat(n1.at(ONE).get("k")).containsExactly("after");
    }

    @Test
    void whatComesShortlyBeforeEnoughReplicasCanBeReachedAgainIsServed() {
        n1.at(ALL).put("k", "before");
        isolate(n1);
        c.pass(300 * MILLI);
        CompletableFuture<Result<AppliedWrite>> put = n1.at(QUORUM).beginPut("k", "v");
        CompletableFuture<Result<PlainValues>> get = n1.at(QUORUM).beginRead("k");
        CompletableFuture<Result<ScanPage>> scan = scan(n1).toCompletableFuture();
        c.pass(100 * MILLI);
        assertThat(List.of(put, get, scan)).noneMatch(CompletableFuture::isDone);
        c.heal();
        n1.at(QUORUM).applied(put);
        assertThat(c.await(get)).isInstanceOf(Result.Done.class);
        assertThat(c.await(scan)).isInstanceOf(Result.Done.class);
    }

    @Test
    void whatIsGivenUpWhileItWaitsForReplicasIsNeverBegunAndKeepsNoPlace() {
        isolate(n1);
        c.pass(300 * MILLI);
        n1.at(QUORUM).beginPut("k", "v").cancel(false);
        c.heal();
        c.pass(3 * SECOND);
        assertThat(c.issued()).isZero();
        assertThat(n1.replication().status().inFlight()).isZero();
    }

    @Test
    void aNodeThatIsCutOffIsWaitedForOnlyAsLongAsTheDeadlineAndTheOutcomeIsUnknown() {
        c.cut("n1", "n2", "n3");
        long began = c.nowNanos();
        var unknown = (Result.Unknown<AppliedWrite>) c.await(n1.at(QUORUM).beginPut("k", "v"));
        assertThat(c.nowNanos() - began).isLessThan(3010 * MILLI);
        var progress = (Failure.Progress) unknown.failure().detail();
        assertThat(progress.acknowledgedBy()).containsExactly(n1.id());
        assertThat(progress.dot()).isPresent();
        assertThat(unknown.failure().message()).contains("unknown outcome", "1 (n1)", "request id");
    }

    @Test
    void aPausedReplicaDoesNotSlowReadsDownByMoreThanTheHedge() {
        n1.at(ALL).put("k", "v");
        n2.pause(SECOND);
        long began = c.nowNanos();
        assertThat(n1.get("k")).containsExactly("v");
        assertThat(c.nowNanos() - began).isLessThan(100 * MILLI);
    }

    @Test
    void aReplicaThatHangsKeepsNoRequestsOutAndCatchesUpAfterwards() {
        c.cut("n3", "n1", "n2");
        for (int number = 0; number < 100; number++) {
            n1.put("k" + number, "v");
        }
        c.heal();
        c.settle();
        for (int number = 0; number < 100; number++) {
            assertThat(n3.has("k" + number)).containsExactly("v");
        }
    }

    @Test
    void whatANodeMissedWhileItWasDownReachesItWithoutARead() {
        n3.kill();
        for (int number = 0; number < 20; number++) {
            n1.put("k" + number, "v" + number);
        }
        n3.start();
        c.awaitReady();
        c.settle();
        for (int number = 0; number < 20; number++) {
            assertThat(n3.row("k" + number)).isEqualTo(n1.row("k" + number));
            assertThat(n3.has("k" + number)).containsExactly("v" + number);
        }
        assertThat(n3.replication().status().peers())
                .allSatisfy(peer -> assertThat(peer.trouble()).isEmpty())
                .anySatisfy(peer -> assertThat(peer.eventsPulled()).isPositive());
    }

    @Test
    void whatOnlyADeadNodeHasIsMissedInTheGoalOfAConvergenceUntilItReturns() {
        n2.kill();
        n3.kill();
        n1.at(ONE).put("k", "alone");
        n1.kill();
        n2.start();
        n3.start();
        c.awaitReady();
        assertThat(n2.get("k")).isEmpty();
        ConvergenceReport begun = converge(Optional.empty());
        assertThat(begun.isReached()).isFalse();
        assertThat(begun.nodes().get(0).isReached()).isFalse();
        n1.start();
        c.awaitReady();
        c.settle();
        assertThat(converge(Optional.of(begun.goal())).isReached()).isTrue();
        c.assertEverywhere("k", "alone");
    }

    @Test
    void onDemandEveryReplicaFetchesAtOnceWhatItMissesAndTheGoalSaysWhenAllHaveIt() {
        for (int number = 0; number < 20; number++) {
            putMissedByN3("k" + number, "v");
        }
        ConvergenceReport begun = converge(Optional.empty());
        assertThat(begun.isReached()).isFalse();
        assertThat(begun.nodes())
                .extracting(ConvergenceReport.Distance::node)
                .containsExactly(n1.id(), n2.id(), n3.id());
        assertThat(begun.nodes().get(2).missingEvents()).hasValue(20);
        assertThat(begun.nodes().get(0).missingEvents()).hasValue(0);
        c.pass(50 * MILLI);
        n1.at(ONE).put("later", "v");
        assertThat(converge(Optional.of(begun.goal())).isReached()).isTrue();
    }

    private ConvergenceReport converge(Optional<ConvergenceGoal> goal) {
        return c.await(n2.replication().admin().converge(goal)).orElseThrow();
    }

    @Test
    void aReplicaThatDidNotConfirmAWriteIsPromptedAndFetchesItLongBeforeItsNextPullIsDue() {
        c.settle();
        isolate(n3);
        n1.put("k", "v");
        c.heal();
        assertThat(n3.has("k")).isEmpty();
        // The next pull is due after 5 s at least.
        c.pass(2500 * MILLI);
        assertThat(n3.has("k")).containsExactly("v");
    }

    @Test
    void aKeyIsExplainedWhileAReplicaLacksAWriteAndWhileItIsDown() {
        n1.at(ALL).put("k", "old");
        putMissedByN3("k", "new");
        assertThat(explain().values().getFirst().missingOn()).containsExactly(n3.id());
        n3.kill();
        c.pass(SECOND);
        KeyExplanation one = explain();
        assertThat(one.copies()).hasSize(3);
        assertThat(one.values()).hasSize(1);
        assertThat(one.findings()).anySatisfy(text -> assertThat(text).contains("What n3 has is not known"));
    }

    private KeyExplanation explain() {
        return c.await(n2.replication().admin().explain(Key.of("k"))).orElseThrow();
    }

    @Test
    void aReadWithTheContextOfAWriteShowsThatWriteAtLevelOneThroughAnyNode() {
        n1.at(ALL).put("k", "old");
        c.cut("n1", "n3");
        ContextToken written = n1.put("k", "new").context();
        c.disconnect("n1", "n3");
        assertThat(n3.at(ONE).get("k")).containsExactly("old");
        assertThat(n3.at(ONE).after(written).get("k")).containsExactly("new");
    }

    @Test
    void aMonotonicReadLeavesWhatItShowedOnAMajority() {
        isolate(n1);
        n1.at(ONE).put("k", "v");
        c.heal();
        assertThat(n1.at(QUORUM).monotonically().get("k")).containsExactly("v");
        n1.kill();
        assertThat(n2.get("k")).containsExactly("v");
    }

    @Test
    void aReadRepairsTheReplicaThatIsBehindWithoutWaitingForIt() {
        putMissedByN3("k", "v");
        assertThat(n2.at(ALL).get("k")).containsExactly("v");
        assertThat(n2.replication().status().repairs())
                .as("the write may be on its way")
                .isZero();

        c.pass(100 * MILLI);
        assertThat(n2.at(ALL).get("k")).containsExactly("v");
        assertThat(n3.has("k")).isEmpty();
        c.pass(5 * MILLI);
        assertThat(n3.has("k")).containsExactly("v");
        assertThat(n2.replication().status().repairs()).isEqualTo(1);
    }
}
