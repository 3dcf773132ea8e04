package io.dotkv.server.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.server.limits.MemoryPlan;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class ConnectionsTest {
    private final AtomicLong now = new AtomicLong();
    private final Connections connections = new Connections(2, 10, now::get);

    private static EmbeddedChannel from(int port) {
        SocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new EmbeddedChannel() {
            @Override
            public SocketAddress remoteAddress() {
                return address;
            }
        };
    }

    private boolean takes(EmbeddedChannel channel) {
        return connections
                .take(channel)
                .map(taken -> {
                    taken.trust();
                    return channel.pipeline().addLast(taken);
                })
                .isPresent();
    }

    private static void speaks(EmbeddedChannel channel) {
        channel.writeInbound("something");
    }

    private void pass(long seconds) {
        now.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void noMoreThanTheBoundAreTaken() {
        assertThat(takes(from(1))).isTrue();
        assertThat(takes(from(2))).isTrue();
        assertThat(takes(from(3))).isFalse();
    }

    @Test
    void aConnectionThatWasClosedLeavesItsPlace() {
        EmbeddedChannel first = from(1);
        takes(first);
        takes(from(2));
        var _ = first.close();
        assertThat(takes(from(3))).isTrue();
    }

    @Test
    void theOneThatWasIdleLongestMakesRoom() {
        EmbeddedChannel first = from(1);
        EmbeddedChannel second = from(2);
        takes(first);
        takes(second);
        pass(4);
        speaks(first);
        pass(4);
        assertThat(takes(from(3))).isTrue();
        second.runPendingTasks();
        assertThat(first.isOpen()).isTrue();
        assertThat(second.isOpen()).isFalse();
        assertThat(takes(from(4))).as("both places are taken again").isFalse();
    }

    @Test
    void noneMakesRoomBeforeItHasBeenIdleForFiveSeconds() {
        takes(from(1));
        takes(from(2));
        pass(4);
        assertThat(takes(from(3))).isFalse();
        pass(1);
        assertThat(takes(from(3))).isTrue();
    }

    @Test
    void connectionsOfOtherNodesAreNotClosedHoweverLongTheyAreIdle() {
        EmbeddedChannel peer = from(1);
        EmbeddedChannel client = from(2);
        takes(peer);
        takes(client);
        peer.pipeline().get(OpenConnection.class).isOfPeer();
        pass(60);
        speaks(client);
        assertThat(takes(from(3))).isFalse();
        pass(60);
        assertThat(takes(from(3))).isTrue();
        peer.runPendingTasks();
        client.runPendingTasks();
        assertThat(peer.isOpen()).isTrue();
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void aStrangerMakesRoomBeforeAnIdleClientAlthoughItKeepsSending() {
        EmbeddedChannel client = from(1);
        takes(client);
        pass(1);
        EmbeddedChannel stranger = from(2);
        stranger.pipeline().addLast(connections.take(stranger).orElseThrow());
        pass(5);
        speaks(stranger);
        assertThat(takes(from(3))).isTrue();
        client.runPendingTasks();
        assertThat(stranger.isOpen()).isFalse();
        assertThat(client.isOpen()).isTrue();
    }

    @Test
    void manyNewStrangersOfOneAddressMakeRoomButAFewDoNot() {
        for (int bound : new int[] {8, 9}) {
            Connections full = new Connections(bound, 100, now::get);
            for (int port = 1; port <= bound; port++) {
                assertThat(full.take(from(port))).isPresent();
            }
            assertThat(full.take(from(100)).isPresent()).isEqualTo(bound == 9);
        }
    }

    @Test
    void aClientThatIgnoresTheRequestToLeaveIsClosedWhenMoreRoomIsNeeded() {
        EmbeddedChannel staying = from(1);
        takes(staying);
        staying.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext context, ChannelPromise promise) {
                // As the transport does while a call runs.
            }
        });
        pass(1);
        takes(from(2));
        pass(5);
        takes(from(3));
        staying.runPendingTasks();
        assertThat(staying.isOpen()).isTrue();
        takes(from(4));
        assertThat(staying.isOpen()).isFalse();
    }

    @Test
    void theStrangersWithTheLargestBuffersAreClosedAtTheLimit() {
        AnonymousMemory memory = new AnonymousMemory(100_000);
        AnonymousBudget budget = new AnonymousBudget(now::get);
        List<EmbeddedChannel> strangers = new ArrayList<>();
        for (int capacity : new int[] {2_000, 64_000, 32_000, 32_000, 32_000}) {
            EmbeddedChannel channel = from(1);
            OpenConnection connection = new OpenConnection(channel, now::get);
            channel.pipeline().addLast(connection, new AnonymousThrottle(budget, memory, connection));
            channel.writeInbound(Unpooled.buffer(capacity).writeByte(1));
            strangers.add(channel);
        }
        assertThat(strangers).extracting(EmbeddedChannel::isOpen).containsExactly(true, false, true, true, true);
    }

    @Test
    void theBuffersOfAClosedStrangerCountUntilTheyAreFreed() {
        AnonymousMemory memory = new AnonymousMemory(100_000);
        OpenConnection stranger = new OpenConnection(from(1), now::get);
        memory.add(stranger, 200_001);
        assertThat(memory.isFull()).isTrue();
        memory.release(stranger);
        assertThat(memory.isFull()).isFalse();
    }

    @Test
    void aReadWithoutMemoryClosesTheClientsWithoutACall() {
        EmbeddedChannel peer = from(1);
        EmbeddedChannel client = from(2);
        takes(peer);
        takes(client);
        peer.pipeline().get(OpenConnection.class).isOfPeer();
        peer.pipeline().addLast(connections.onNoMemory()).fireExceptionCaught(new OutOfMemoryError("planted"));
        assertThat(client.isOpen()).isFalse();
        assertThat(peer.isOpen()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1048576, 512, 5120", "1048576, 1024, 10240", "1048576, 4096, 20000", "1024, 1024, 640"})
    void theBoundFitsTheFilesAndTheMemory(long files, long memoryMib, int bound) {
        assertThat(Connections.bound(
                        new FileLimits(files), new MemoryPlan(memoryMib << 20, 0, 0, 0, (memoryMib << 20) / 8)))
                .isEqualTo(bound);
    }

    @Test
    void oneAddressHasALimitOfItsOwn() {
        Connections few = new Connections(10, 1, now::get);
        EmbeddedChannel first = from(1);
        assertThat(few.take(first)).isPresent();
        assertThat(few.take(from(2))).isEmpty();
        var _ = first.close();
        assertThat(few.take(from(3))).isPresent();
    }

    @Test
    void anAddressThatHasUsedItsBudgetWaitsAndOthersDoNot() {
        AnonymousBudget budget = new AnonymousBudget(now::get);
        InetAddress flooding = InetAddress.ofLiteral("192.0.2.1");
        assertThat(budget.charge(flooding, 1_000_000_000)).isEqualTo(TimeUnit.SECONDS.toNanos(10));
        assertThat(budget.charge(InetAddress.ofLiteral("192.0.2.2"), 1_000_000)).isZero();
        pass(10);
        assertThat(budget.charge(flooding, 0)).isZero();
    }

    @Test
    void aFloodFromManyAddressesDoesNotSlowOneThatHasAuthenticated() {
        AnonymousBudget budget = new AnonymousBudget(now::get);
        InetAddress peer = InetAddress.ofLiteral("192.0.2.1");
        budget.remember(peer);
        for (int round = 0; round < 4; round++) {
            var _ = budget.charge(InetAddress.ofLiteral("192.0.2.2"), 500_000_000);
            pass(2);
        }
        assertThat(budget.charge(peer, 20_000_000)).isZero();
        assertThat(budget.charge(InetAddress.ofLiteral("192.0.2.3"), 20_000_000))
                .isPositive();
    }
}
