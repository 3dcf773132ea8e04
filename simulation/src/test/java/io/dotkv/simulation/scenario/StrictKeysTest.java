package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.Leases;
import io.dotkv.replication.strict.Locks;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.workload.WorkloadFaults;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strict keys in situations that random runs seldom reach. Each planted fault shows that its scenario can fail. */
@Tag("simulation")
class StrictKeysTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Key ROW = KeySpace.KEYS.row(KEY);
    private static final Transaction DELETE = Transaction.of(new Transaction.Delete(KEY));

    private static Transaction put(String value, long ttlMillis) {
        return Transaction.of(new Transaction.Put(KEY, Bytes.utf8(value), ttlMillis));
    }

    private static Chosen write(SimulatedCluster c, ScriptedNode node, Transaction transaction) {
        return c.done(node.replication().strict().write(ROW, transaction, node.deadlineNanos()));
    }

    private static Optional<Bytes> get(SimulatedCluster c, ScriptedNode node) {
        return c.done(node.replication().strict().read(ROW, node.deadlineNanos()))
                .group()
                .entry(KEY)
                .map(Group.Entry::value);
    }

    private static PaxosReply call(SimulatedCluster c, ScriptedNode node, PartitionBallot ballot, PaxosCall.Step step) {
        return ((Outcome.Done<PaxosReply>) c.await(node.machine()
                        .storage()
                        .call(new Requests.Paxos(
                                new PaxosCall(c.layout().version(), ROW, ballot, step, node.deadlineNanos())))))
                .value();
    }

    /** The proposer of a ballot, or a node so many places behind it. */
    private static ScriptedNode node(SimulatedCluster c, PartitionBallot ballot, int behind) {
        return c.nodes().get((ballot.node() - 1 + behind) % 3);
    }

    private static void isolate(SimulatedCluster c, ScriptedNode node) {
        c.nodes().stream().filter(other -> !other.equals(node)).forEach(other -> c.cut(node.name(), other.name()));
    }

    private static void holdsUnless(FaultHooks planted, Consumer<SimulatedCluster> scenario) {
        Setup setup = Setup.of(3).withLateNodes(1).withDataLoss();
        try (SimulatedCluster c = SimulatedCluster.of(setup)) {
            scenario.accept(c);
        }
        assertThatThrownBy(() -> scenario.accept(SimulatedCluster.of(setup.with(planted))))
                .hasMessageContaining("[promised]");
    }

    @Test
    void aRestartedAcceptorKeepsItsPromises() {
        holdsUnless(WorkloadFaults.bootsHaveNoFloor(), c -> {
            PartitionBallot low = write(c, c.node("n1"), put("v", 0)).ballot();
            ScriptedNode acceptor = node(c, low, 1);
            call(
                    c,
                    acceptor,
                    new PartitionBallot(low.epoch(), low.round() + 1, 1, low.placement()),
                    new PaxosCall.Prepare());
            acceptor.restart(SimulatedDisk::losePower);
            c.passUntil(acceptor.machine()::isWhole);
            assertThat(call(c, acceptor, low, new PaxosCall.Accept(Row.EMPTY, 0)))
                    .as("promised")
                    .isInstanceOf(PaxosReply.Rejected.class);
        });
    }

    /** A call that was delayed on its way is a call that begins late. */
    @Test
    void aDelayedWriteChangesNothingAfterItsRetryOrAfterItsVersionHasPassed() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            ScriptedNode slow = c.node("n1");
            ScriptedNode other = c.node("n2");
            TransactionId id = TransactionId.of("delayed");
            Chosen retried =
                    c.done(other.replication().strict().write(ROW, put("first", 0), id, other.deadlineNanos()));
            long version = retried.group().entry(KEY).orElseThrow().version();
            Transaction conditional = Transaction.of(
                    new Transaction.Put(KEY, Bytes.utf8("stale"), 0), new Transaction.HasVersion(KEY, version));
            write(c, other, put("first", 0));
            write(c, slow, conditional);
            assertThat(get(c, other)).contains(Bytes.utf8("first"));

            write(c, other, put("later", 0));
            c.pass(60 * SECOND);
            c.done(slow.replication().strict().write(ROW, put("first", 0), id, slow.deadlineNanos()));
            assertThat(get(c, other)).contains(Bytes.utf8("later"));
        }
    }

    @Test
    void whatALostDiskHasConfirmedFindsNoMajorityLater() {
        holdsUnless(WorkloadFaults.donorsKeepTheirBallots(), c -> {
            PartitionBallot ballot = write(c, c.node("n1"), put("v", 0)).ballot();
            node(c, ballot, 0).restart(SimulatedDisk::lose);
            c.pass(30 * SECOND);
            assertThat(call(c, node(c, ballot, 1), ballot, new PaxosCall.Accept(Row.EMPTY, 0)))
                    .as("promised")
                    .isInstanceOf(PaxosReply.Rejected.class);
            assertThat(get(c, node(c, ballot, 0))).contains(Bytes.utf8("v"));
        });
    }

    /** A proposal that was never chosen arrives long after its key was deleted. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletedKeyLeavesNoRowAndDoesNotComeBack(boolean isAcceptorReplaced) {
        holdsUnless(WorkloadFaults.aMajorityIsDrained(), c -> {
            PartitionBallot ballot = write(c, c.node("n1"), put("v", 0)).ballot();
            ScriptedNode other = node(c, ballot, 1);
            isolate(c, node(c, ballot, 0));
            call(
                    c,
                    node(c, ballot, 0),
                    ballot,
                    new PaxosCall.Propose(
                            ballot.epoch(),
                            ballot.placement(),
                            put("never chosen", 0),
                            TransactionId.of("id"),
                            List.of()));
            long deleted = write(c, other, DELETE).group().version();
            c.pass(200 * SECOND);
            c.heal();
            if (isAcceptorReplaced) {
                c.node("n4").start();
                c.passUntil(() -> c.holdersOf("k").contains("n4"));
            }
            c.pass(400 * SECOND);
            assertThat(get(c, other)).as("promised").isEmpty();
            c.nodes().stream()
                    .filter(node -> node.machine().isUp())
                    .forEach(node -> assertThat(node.rows(Key.RESERVED)).isEmpty());
            assertThat(write(c, other, put("again", 0)).group().version()).isGreaterThan(deleted);
        });
    }

    @Test
    void versionsIncreaseWhenAnotherProposerCreatesARemovedGroupAgain() {
        holdsUnless(WorkloadFaults.deletedVersionsAreForgotten(), c -> {
            Chosen deleted = write(c, c.node("n1"), DELETE);
            c.pass(200 * SECOND);
            isolate(c, node(c, deleted.ballot(), 0));
            assertThat(write(c, node(c, deleted.ballot(), 1), put("again", 0))
                            .group()
                            .version())
                    .as("promised")
                    .isGreaterThan(deleted.group().version());
        });
    }

    @Test
    void aMinorityAppliesNothingAndSaysSo() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            ScriptedNode alone = c.node("n1");
            c.node("n2").kill();
            c.node("n3").kill();
            c.pass(SECOND);
            assertThat(c.await(alone.replication().strict().write(ROW, put("v", 0), alone.deadlineNanos())))
                    .isInstanceOf(Result.NotApplied.class);
        }
    }

    @Test
    void aKeyExpiresOnTimeWhateverWallClocksDoAndItsRowGoes() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            write(c, c.node("n1"), put("v", 20_000));
            c.nodes().forEach(node -> node.machine().clock().jump(30_000));
            c.pass(19 * SECOND);
            assertThat(get(c, c.node("n2"))).isPresent();
            c.pass(SECOND);
            assertThat(get(c, c.node("n3"))).isEmpty();
            c.pass(200 * SECOND);
            c.nodes().forEach(node -> assertThat(node.rows(Key.RESERVED)).isEmpty());
        }
    }

    @Test
    void twoLeadersAreElectedAndTheThirdFollowsWhenALeaseEnds() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            ScriptedNode n1 = c.node("n1");
            Leases leases = new Leases(n1.replication().strict());
            Locks locks = new Locks(n1.replication().strict(), leases);
            List<String> ids = Stream.generate(() ->
                            c.done(leases.grant(6_000, n1.deadlineNanos())).id())
                    .limit(3)
                    .toList();
            var campaigns = ids.stream()
                    .map(id -> locks.acquire(new LockOperation.Claim(KEY, 2, id, ""), 9 * SECOND, n1.deadlineNanos())
                            .toCompletableFuture())
                    .toList();
            c.pass(4 * SECOND);
            assertThat(campaigns).filteredOn(CompletableFuture::isDone).hasSize(2);
            List<LockOperation.Holder> first = c.done(locks.holders(KEY, n1.deadlineNanos()));
            ids.stream()
                    .filter(id -> !id.equals(first.getFirst().lease()))
                    .forEach(id -> c.done(leases.keepAlive(id, n1.deadlineNanos())));
            campaigns.forEach(c::done);
            List<LockOperation.Holder> second = c.done(locks.holders(KEY, n1.deadlineNanos()));
            assertThat(second).hasSize(2).startsWith(first.getLast()).doesNotContain(first.getFirst());
            assertThatThrownBy(() -> c.done(leases.keepAlive(first.getFirst().lease(), n1.deadlineNanos())))
                    .hasMessageContaining("LEASE_NOT_FOUND");
        }
    }
}
