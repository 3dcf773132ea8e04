package io.dotkv.redis.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.redis.Request;
import io.dotkv.redis.resp.ReplyEncoder;
import io.dotkv.security.BytesInFlight;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FlowControlTest {

    private static final int MIB = 1 << 20;

    private final Deque<ChannelPromise> unread = new ArrayDeque<>();
    private final EmbeddedChannel channel = new EmbeddedChannel(new SlowSocket(), new ChannelOutboundHandlerAdapter());
    private final ClientMemory memory = new ClientMemory(32 * MIB, 32 * MIB);
    private final MemoryAccount requests = memory.requests();
    private final MemoryAccount.Reservation other = requests.new Reservation();
    private final ByteBudget unsent = new ByteBudget(Long.MAX_VALUE);
    private final SpoolSpace noDisk = new SpoolSpace(Path.of(""), new ByteBudget(0), 0, Runnable::run);
    private final ReplyBuffer replies =
            new ReplyBuffer(channel.pipeline().lastContext(), memory.replies(), unsent, noDisk, () -> {});
    private final FlowControl flow = new FlowControl(channel, memory, replies, new Closing());
    private Runnable lastUpdate = () -> {};

    private final class Closing implements FlowControl.FlowListener {
        @Override
        public void granted() {
            lastUpdate.run();
        }

        @Override
        public void stalled(boolean isInTheWay) {
            channel.finishAndReleaseAll();
            flow.release();
            replies.discard();
        }

        @Override
        public boolean isWorking() {
            return false;
        }
    }

    private final class SlowSocket extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            ((ByteBuf) message).release();
            unread.add(promise);
        }
    }

    private void hold(long backlog, long part) {
        lastUpdate = () -> flow.update(backlog, part, 0, BytesInFlight.UNLIMITED);
        lastUpdate.run();
    }

    private void answer(int bytes) {
        new ReplyEncoder(replies).write(Reply.of(Bytes.wrap(new byte[bytes])), false);
        replies.flushSoon();
    }

    private void pass(int seconds) {
        channel.freezeTime();
        for (int tick = 0; tick < seconds * FlowControl.TICKS_OF_SECOND; tick++) {
            channel.advanceTimeBy(1_000 / FlowControl.TICKS_OF_SECOND, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }

    @Test
    void theRepliesOfOneTurnAreOneWrite() {
        IntStream.range(0, 100).forEach(_ -> answer(100));
        channel.runPendingTasks();

        assertThat(unread).hasSize(1);
    }

    @Test
    void readingPausesForALargeBacklogAndForASmallOneWhenMemoryIsScarce() {
        hold(FlowControl.MAX_BACKLOG_BYTES + 1, 0);
        assertThat(channel.config().isAutoRead()).isFalse();
        hold(MIB, 0);
        assertThat(channel.config().isAutoRead()).isTrue();

        other.resize(16 * MIB);
        hold(MIB, 0);
        assertThat(channel.config().isAutoRead()).isFalse();
        hold(0, MIB);
        assertThat(channel.config().isAutoRead())
                .as("the rest of a request is read")
                .isTrue();

        flow.release();
        assertThat(requests.heldBytes()).isEqualTo(16 * MIB);
    }

    @Test
    void whenTheMemoryIsUsedUpALargeRequestWaitsInItsSocket() {
        other.resize(33 * MIB);
        hold(0, 100);
        assertThat(channel.config().isAutoRead()).isTrue();

        hold(0, MIB);
        pass(2 * FlowControl.STALL_SECONDS);
        assertThat(channel.config().isAutoRead()).isFalse();

        other.release();
        channel.runPendingTasks();
        assertThat(List.of(channel.isOpen(), channel.config().isAutoRead())).containsOnly(true);
        assertThat(requests.heldBytes()).isEqualTo(Request.COPIES * MIB);
    }

    @Test
    void theNextRequestOfAPipelineWaitsBehindOthers() {
        hold(0, 33 * MIB);
        CompletableFuture<Void> turn = other.growTo(33 * MIB);

        flow.noteRequest();
        hold(0, 33 * MIB);

        assertThat(turn).isCompleted();
        assertThat(channel.config().isAutoRead()).isFalse();
    }

    @Test
    void anIdleTransactionIsClosedOnlyIfOthersWaitForItsMemory() {
        flow.update(0, 0, 33 * MIB, BytesInFlight.UNLIMITED);
        pass(2 * FlowControl.STALL_SECONDS);
        assertThat(channel.isOpen()).isTrue();

        CompletableFuture<Void> turn = other.growTo(MIB);
        pass(FlowControl.URGENT_STALL_SECONDS + 1);

        assertThat(channel.isOpen()).isFalse();
        assertThat(turn).isCompleted();
    }

    @Test
    void withoutADiskAClientThatDoesNotReadMakesRoomForOthers() {
        answer(33 * MIB);
        channel.runPendingTasks();
        hold(0, 0);
        CompletableFuture<Void> turn = memory.replies().new Reservation().growTo(MIB);
        assertThat(turn).isNotDone();

        pass(FlowControl.URGENT_STALL_SECONDS + 1);

        assertThat(turn).isCompleted();
    }

    @Test
    void whenMessagesOverdrawTheMemoryOnlyThoseWhoHoldMuchHaveToGo() {
        MemoryAccount.Reservation hanging = memory.replies().new Reservation();
        hanging.resize(49 * MIB);
        unsent.add(49 * MIB);
        answer(MIB);
        assertThat(replies.isOverdrawn(true)).isFalse();

        hanging.resize(MIB / 2);
        unsent.release(49 * MIB - MIB / 2);
        answer(48 * MIB);
        assertThat(List.of(replies.isOverdrawn(true), replies.isOverdrawn(false)))
                .containsExactly(true, false);
    }

    @Test
    void aClientIsClosedOnlyWhenItStopsReading() {
        answer(ReplyBuffer.MAX_BYTES + ReplyQueue.CHUNK_BYTES);
        channel.runPendingTasks();
        hold(0, 0);
        assertThat(replies.isWritable()).isFalse();

        for (int round = 0; round < 3; round++) {
            pass(FlowControl.STALL_SECONDS - 2);
            unread.remove().setSuccess();
        }
        assertThat(List.of(channel.isOpen(), replies.isWritable())).containsExactly(true, true);

        pass(FlowControl.STALL_SECONDS + 2);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aClientThatStopsInALargeRequestIsClosedAndAnIdleOneIsNot() {
        hold(0, 0);
        pass(2 * FlowControl.STALL_SECONDS);
        assertThat(channel.isOpen()).isTrue();

        hold(0, MIB);
        pass(FlowControl.STALL_SECONDS + 1);
        assertThat(channel.isOpen()).isFalse();
    }
}
