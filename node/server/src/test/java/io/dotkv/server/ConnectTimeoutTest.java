package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ConnectTimeoutTest {
    private final ConnectTimeout timeout = new ConnectTimeout();

    /** Connects over a link with this round trip; how long the attempts that failed took. */
    private int connect(int roundTripMillis) {
        int lostMillis = 0;
        while (timeout.millis() <= roundTripMillis && lostMillis < 1_000_000) {
            lostMillis += timeout.millis();
            timeout.timedOut();
        }
        timeout.answered(roundTripMillis);
        return lostMillis;
    }

    @Test
    void aDistantNodeIsReachedAtTheFirstAttemptEveryTime() {
        assertThat(connect(440)).isZero();
        assertThat(connect(600)).isZero();
    }

    @Test
    void aNearNodeIsTriedFourTimesASecond() {
        var _ = connect(1);
        for (int attempt = 0; attempt < 30; attempt++) {
            assertThat(timeout.millis()).isEqualTo(250);
            timeout.timedOut();
        }
    }

    @Test
    void aNodeThatHasMovedAwayIsFoundAgain() {
        var _ = connect(1);
        assertThat(connect(440)).isLessThan(10_000);
        assertThat(connect(440)).isZero();
    }

    @Test
    @Tag("integration")
    void aSocketGetsTheTimeout() throws Exception {
        timeout.answered(900);
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel socket = new Bootstrap()
                    .group(loop)
                    .channelFactory(timeout.sockets(NioSocketChannel.class))
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            assertThat(socket.config().getConnectTimeoutMillis()).isEqualTo(1_800);
        } finally {
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        }
    }
}
