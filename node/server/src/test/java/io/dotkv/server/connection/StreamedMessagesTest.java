package io.dotkv.server.connection;

import static io.dotkv.server.connection.StreamWindows.FIRST_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StreamedMessagesTest {
    private static final int LARGE = 200_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final OpenConnection connection = new OpenConnection(channel, () -> 0);
    private final MemoryAccount requests = new MemoryAccount(1 << 20);
    private final MemoryAccount.Reservation other = requests.new Reservation();
    private final ByteBudget wideWindows = new ByteBudget(1 << 20);
    private int window = FIRST_BYTES;
    private final StreamedMessages messages =
            new StreamedMessages(connection, requests, wideWindows, bytes -> window = bytes, () -> {});

    @BeforeEach
    void fillTheMemory() {
        connection.trust();
        other.resize(2 << 20);
        wideWindows.add(1 << 20);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 1_000})
    void aLargeMessageWaitsBehindSmallOnesHoweverTheFramesAreCut(int frameBytes) {
        ByteBuf all = Unpooled.wrappedBuffer(message(0, 0), message(300, 300), message(LARGE, 10));
        while (all.isReadable()) {
            assertThat(window).isEqualTo(FIRST_BYTES * (messages.arrivingBytes() == LARGE ? 0 : 1));
            receive(all.readSlice(Math.min(frameBytes, all.readableBytes())));
        }
        assertThat(window).isZero();

        makeRoom();
        assertThat(window).isEqualTo(FIRST_BYTES + LARGE - 10);
        assertThat(requests.heldBytes()).isGreaterThan(LARGE);

        receive(Unpooled.wrappedBuffer(new byte[LARGE - 10]));
        assertThat(window).isEqualTo(FIRST_BYTES);
        assertThat(requests.heldBytes()).isZero();
    }

    @Test
    void theWindowStaysClosedAfterAMessageThatHasNotNeededIt() {
        receive(message(LARGE, 10));
        receive(Unpooled.wrappedBuffer(new byte[LARGE - 10]));
        receive(message(2 * LARGE, 10));
        assertThat(window).isZero();

        makeRoom();
        assertThat(window).isEqualTo(FIRST_BYTES + 2 * LARGE - 10);
        assertThat(requests.heldBytes()).isGreaterThan(4L * LARGE);
    }

    @Test
    void aBusyStreamGetsAWideWindowWhenOneIsFree() {
        receive(message(40_000, 40_000));
        receive(message(40_000, 40_000));
        assertThat(window).isEqualTo(FIRST_BYTES);

        wideWindows.release(1 << 20);
        receive(message(1, 1));
        assertThat(window).isEqualTo(1 << 20);

        messages.release();
        assertThat(wideWindows.heldBytes()).isZero();
    }

    @Test
    void aStreamThatIsNoLongerBusyGivesItsWideWindowBack() {
        wideWindows.release(1 << 20);
        channel.freezeTime();
        receive(message(70_000, 70_000));
        receive(message(2 << 20, 2 << 20));
        pass(10);
        assertThat(window).isEqualTo(1 << 20);

        pass(10);
        assertThat(window).isEqualTo(FIRST_BYTES);
        assertThat(wideWindows.heldBytes()).isZero();
    }

    @Test
    void shortCompressedMessagesTakeTheirTurnWhileTheMemoryIsFull() {
        receive(message(100, 100).setByte(0, 1));
        assertThat(window).isZero();

        makeRoom();
        assertThat(window).isEqualTo(FIRST_BYTES);
        receive(message(100, 100).setByte(0, 1));
        assertThat(window).isEqualTo(FIRST_BYTES);
        assertThat(requests.heldBytes()).isZero();
    }

    private void pass(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    @Test
    void aStreamThatClosesGivesUpItsTurn() {
        receive(message(LARGE, 10));
        messages.release();
        makeRoom();

        assertThat(requests.heldBytes()).isZero();
        assertThat(requests.waiters()).isZero();
    }

    private static ByteBuf message(int length, int sentBytes) {
        return Unpooled.buffer().writeByte(0).writeInt(length).writeZero(sentBytes);
    }

    private void receive(ByteBuf data) {
        messages.read(data);
        messages.control();
    }

    private void makeRoom() {
        other.release();
        channel.runPendingTasks();
    }
}
