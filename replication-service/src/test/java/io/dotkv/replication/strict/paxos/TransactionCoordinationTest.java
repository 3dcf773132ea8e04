package io.dotkv.replication.strict.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.replication.strict.paxos.TransactionCoordination.Answer;
import io.dotkv.replication.strict.paxos.TransactionCoordination.Effect;
import io.dotkv.replication.strict.paxos.TransactionCoordination.Pause;
import io.dotkv.replication.strict.paxos.TransactionCoordination.Send;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A transaction on the only partition, whose replicas are a, b and c. */
class TransactionCoordinationTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DEADLINE = 20 * SECOND;
    private static final Bytes KEY = Bytes.utf8("k");
    private static final PartitionBallot BALLOT = new PartitionBallot(1, 1, 1, 1);
    private static final Outcome<PaxosReply> LOST = Outcome.unknown("the stream broke");
    private static final Outcome<PaxosReply> PROPOSED =
            Outcome.done(new PaxosReply.Proposed(BALLOT, Row.EMPTY, 0, List.of()));
    private static final Outcome<PaxosReply> ACCEPTED = Outcome.done(new PaxosReply.Accepted(BALLOT));
    private static final Outcome<PaxosReply> FULL = refused(Refusal.Reason.OVERLOADED, Refusal.Cause.STORAGE_FULL);

    private boolean isCutOff;
    private final Topology topology = new TopologyTracker(
                    Optional.empty(),
                    (_, member) -> Optional.of(storage(member.node())),
                    ReplicationSettings.DEFAULTS.calls())
            .of(new AgreeingCluster(1, 3, "a", "b", "c").now())
            .orElseThrow();
    private final TransactionCoordination write = coordination(Transaction.of(new Transaction.Delete(KEY)));

    private UnreachableStorage storage(NodeId node) {
        return new UnreachableStorage(node) {
            @Override
            public boolean isReachable() {
                return !isCutOff;
            }
        };
    }

    private static TransactionCoordination coordination(Transaction transaction) {
        return new TransactionCoordination(
                new StrictCall(KeySpace.KEYS.row(KEY), transaction, TransactionId.NONE, true, DEADLINE),
                new PartitionId(0),
                new ProposerRoute(new SeededRandom(1)),
                0);
    }

    private static Outcome<PaxosReply> refused(Refusal.Reason reason, Refusal.Cause cause) {
        return Outcome.refused(new Refusal(reason, 0, "any words", cause));
    }

    private Send propose(long nowNanos) {
        return (Send) Iterables.getOnlyElement(write.attempt(topology, nowNanos));
    }

    private static Result<Chosen> resultOf(List<Effect> effects) {
        return ((Answer) Iterables.getOnlyElement(effects)).result();
    }

    private static void assertPauses(List<Effect> effects) {
        assertThat(effects).singleElement().isInstanceOf(Pause.class);
    }

    @Test
    void aWriteIsAnsweredOnceWhenAMajorityHasAccepted() {
        List<Effect> accepts = write.answered(propose(0), PROPOSED);
        assertThat(write.answered((Send) accepts.get(0), ACCEPTED)).isEmpty();
        assertThat(resultOf(write.answered((Send) accepts.get(1), ACCEPTED))).isInstanceOf(Result.Done.class);
        assertThat(write.answered((Send) accepts.get(2), ACCEPTED)).isEmpty();
        assertThat(write.tick(DEADLINE)).isEmpty();
    }

    @Test
    void aSilentProposerIsAvoidedAndTheNextGetsTwiceTheTime() {
        Send first = propose(0);
        assertThat(write.tick(SECOND - 1)).isEmpty();
        assertPauses(write.tick(SECOND));
        assertThat(propose(SECOND).replica()).isNotEqualTo(first.replica());
        assertThat(write.answered(first, PROPOSED))
                .as("the answer to an earlier attempt")
                .isEmpty();
        assertThat(write.tick(3 * SECOND - 1)).isEmpty();
        assertPauses(write.tick(3 * SECOND));
    }

    @Test
    void aLateRefusalProvesThatNothingWasApplied() {
        Send first = propose(0);
        assertPauses(write.tick(SECOND));
        assertThat(write.answered(first, refused(Refusal.Reason.EXPIRED, Refusal.Cause.NONE)))
                .isEmpty();
        assertThat(resultOf(write.tick(DEADLINE))).isInstanceOf(Result.NotApplied.class);
    }

    @Test
    void withoutAMajorityAWriteWaitsBrieflyAndIsNotApplied() {
        isCutOff = true;
        assertPauses(write.attempt(topology, 0));
        assertThat(resultOf(write.attempt(topology, DEADLINE / 2))).isInstanceOf(Result.NotApplied.class);
    }

    @Test
    void aWriteThatMayBeProposedIsTriedUntilItsDeadlineAndIsUnknownThen() {
        assertPauses(write.answered(propose(0), LOST));
        isCutOff = true;
        assertPauses(write.attempt(topology, DEADLINE / 2));
        assertThat(resultOf(write.tick(DEADLINE))).isInstanceOf(Result.Unknown.class);
        assertThat(write.attempt(topology, DEADLINE)).isEmpty();
    }

    @Test
    void aReadIsNeverUnknown() {
        TransactionCoordination read = coordination(Transaction.READ);
        assertThat(read.attempt(topology, 0)).hasSize(1);
        assertThat(resultOf(read.expired())).isInstanceOf(Result.NotApplied.class);
    }

    @Test
    void aWriteIsRefusedOnlyWhenEveryProposerIsFull() {
        assertPauses(write.answered(propose(0), FULL));
        assertPauses(write.answered(propose(0), FULL));
        assertThat(resultOf(write.answered(propose(0), FULL))).isInstanceOf(Result.NotApplied.class);
    }

    @Test
    void aGroupWithTooManyIdsIsToldAlsoWithAnUnknownOutcome() {
        assertPauses(write.answered(propose(0), LOST));
        Result<Chosen> result = resultOf(write.answered(
                propose(0), refused(Refusal.Reason.CHANGE_IMPOSSIBLE, Refusal.Cause.TOO_MANY_REQUEST_IDS)));
        assertThat(((Result.Unknown<Chosen>) result).failure().detail()).isEqualTo(new Failure.TooManyIds());
    }

    @Test
    void aProposalThatFindsNoMemoryWaitsForItAndIsMadeAgain() {
        Send first = propose(0);
        assertThat(write.lacksRoom(first, PROPOSED, 100)).containsExactly(new TransactionCoordination.AwaitRoom(100));
        assertThat(write.tick(DEADLINE - 1)).isEmpty();
        Send second = propose(DEADLINE - 1);
        assertThat(second.replica()).isEqualTo(first.replica());
        assertThat(write.awaits(first)).isFalse();
        assertThat(write.answered(second, PROPOSED)).hasSize(3);
    }

    @Test
    void aProposalThatGetsNoMemoryUntilItsDeadlineHasAnUnknownOutcome() {
        write.lacksRoom(propose(0), PROPOSED, 100);
        assertThat(((Result.Unknown<Chosen>) resultOf(write.tick(DEADLINE)))
                        .failure()
                        .reason())
                .isEqualTo(Failure.Reason.OVERLOADED);
    }
}
