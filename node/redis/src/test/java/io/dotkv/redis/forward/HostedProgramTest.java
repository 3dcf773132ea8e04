package io.dotkv.redis.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.redis.forward.ProgramOutcome.NotBegun;
import org.junit.jupiter.api.Test;

/** Large replies of many programs must not pile up in the network memory of their home. */
class HostedProgramTest {
    private static final int MIB = 1 << 20;

    private final ByteBudget replies = new ByteBudget(2 * MIB);
    private boolean isBehind;

    private final ProgramStreams.Sender<FromHome> stream = new ProgramStreams.Sender<>() {
        @Override
        public void send(FromHome message) {}

        @Override
        public boolean isBehind() {
            return isBehind;
        }

        @Override
        public void close() {}
    };

    @Test
    void repliesThatWaitForTheirCommitsShareTheRoomOfTheirStream() {
        HostedProgram first = program();
        assertThat(first.admitsReply(MIB)).isTrue();
        assertThat(program().admitsReply(MIB)).isTrue();
        assertThat(program().admitsReply(MIB)).isFalse();

        first.end(NotBegun.UNABLE);
        assertThat(program().admitsReply(MIB)).isTrue();
    }

    @Test
    void aCongestedStreamTakesNoLargeReply() {
        isBehind = true;

        assertThat(program().admitsReply(MIB / 10)).isFalse();
        assertThat(replies.heldBytes()).isZero();
    }

    private HostedProgram program() {
        return new HostedProgram(1, -1, new HostedProgram.Origin("b", stream, replies, new SimulatedTime(1)));
    }
}
