package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.InProcess.MILLI;
import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import io.dotkv.storage.grpc.exchange.ExchangePorts;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The two ends of a gRPC stream have clocks of their own, of which one stands still for an hour. */
@Tag("integration")
class SleepingMachineTest {
    private static final long HOUR = 3_600 * SECOND;

    @AutoClose
    private final InProcess both = new InProcess(ExchangeSettings.defaults(), Runnable::run);

    private final Machine sender = new Machine();
    private final Machine receiver = new Machine();

    @AutoClose
    private final RemoteStorage remote = new RemoteStorage("peer", both.channel, sender.ports(), both.settings);

    private final class Machine implements Clock {
        long aheadNanos;
        long sleptNanos;

        @Override
        public long monotonicNanos() {
            return both.in(aheadNanos);
        }

        @Override
        public long wallMillis() {
            return elapsedNanos() / MILLI;
        }

        @Override
        public long skippedNanos() {
            return sleptNanos;
        }

        ExchangePorts ports() {
            return new ExchangePorts(this, both.time, new SeededRandom(1), Runnable::run);
        }
    }

    @BeforeEach
    void connect() {
        both.startServer(InProcess.service(both.storage, receiver.ports(), both.settings));
        both.time.runFor(5 * SECOND);
    }

    @Test
    void aSenderThatNoticesItsSleepsLosesNoCall() {
        for (int sleep = 0; sleep < 3; sleep++) {
            receiver.aheadNanos += HOUR;
            sender.sleptNanos += HOUR;

            assertThat(isMutationBegun()).isTrue();
        }
    }

    @Test
    void noCallIsLostWhenBothHaveSlept() {
        receiver.sleptNanos += HOUR;
        sender.sleptNanos += HOUR;

        assertThat(isMutationBegun()).isTrue();
    }

    @Test
    void aSenderWhoseClocksHaveAllStoodStillLearnsFromTheFirstRefusal() {
        receiver.aheadNanos += HOUR;

        assertThat(isMutationBegun()).isFalse();
        assertThat(isMutationBegun()).isTrue();

        sender.sleptNanos += HOUR;

        assertThat(isMutationBegun()).as("after its wall clock was set").isTrue();
    }

    @Test
    void heartbeatsAloneTellTheReceiverOfTheSleep() {
        receiver.aheadNanos += HOUR;
        both.time.runFor(2 * SECOND);

        assertThat(isMutationBegun()).isTrue();
    }

    @Test
    void aReceiverThatHasSleptRefusesOnlyWhatHasWaitedForIt() {
        receiver.sleptNanos += HOUR;

        assertThat(isMutationBegun()).isFalse();

        sender.aheadNanos += HOUR;

        assertThat(isMutationBegun()).isTrue();
    }

    @Test
    void aProposalThatMayHaveWaitedThroughASleepIsNotSent() {
        sender.sleptNanos += HOUR;
        var step = new PaxosCall.Propose(1, 1, Transaction.READ, TransactionId.NONE, List.of());
        var call =
                new PaxosCall(1, KeySpace.KEYS.row(Bytes.utf8("k")), PartitionBallot.NONE, step, both.in(5 * SECOND));

        var answer = remote.call(new Requests.Paxos(call));
        both.time.runFor(300 * MILLI);

        assertThat(answer)
                .isCompletedWithValueMatching(outcome -> outcome instanceof Outcome.Refused<?> refused
                        && refused.refusal().reason() == Refusal.Reason.EXPIRED);
    }

    private boolean isMutationBegun() {
        remote.mutate(Messages.mutate("v", "r1", sender.monotonicNanos() + 5 * SECOND), new Heard());
        both.time.runFor(300 * MILLI);
        return both.storage.mutations.poll() != null;
    }
}
