package io.dotkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class EventLoopsTest {
    private static final int ANSWER_BYTES = 2 << 20;

    private final CompletableFuture<Channel> halfClosed = new CompletableFuture<>();

    private final class EndOfInput extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                context.channel().config().setAutoRead(false);
                halfClosed.complete(context.channel());
            }
        }
    }

    @Test
    void anAnswerThatExceedsTheSocketsBufferReachesAPeerThatHasEndedItsSide() throws Exception {
        try (EventLoops loops = new EventLoops(1);
                ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Bootstrap()
                    .group(loops.workers())
                    .channel(loops.channelType())
                    .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                    .option(ChannelOption.SO_SNDBUF, 128 << 10)
                    .handler(new EndOfInput())
                    .connect(port.getLocalSocketAddress())
                    .sync();
            try (Socket peer = port.accept()) {
                peer.setSoTimeout(30_000);
                peer.shutdownOutput();
                Channel channel = halfClosed.get(30, TimeUnit.SECONDS);

                var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[ANSWER_BYTES]))
                        .addListener(ChannelFutureListener.CLOSE);
                channel.eventLoop().submit(() -> {}).sync();

                assertThat(peer.getInputStream().readAllBytes().length).isEqualTo(ANSWER_BYTES);
            }
        }
    }
}
