package io.dotkv.peers;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A TCP connection that sends all requests of one turn of the event loop together, as gRPC does. */
final class TcpConnection {
    static final long SETUP_SECONDS = 30;

    private final Channel channel;
    private @Nullable ByteBuf unsent;

    /** @param reader takes one answer from the bytes, or returns false if they do not contain a whole one */
    TcpConnection(int port, EventLoop loop, Predicate<ByteBuf> reader)
            throws InterruptedException, ExecutionException, TimeoutException {
        ChannelFuture connected = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .handler(new ByteToMessageDecoder() {
                    @Override
                    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
                        int start = bytes.readerIndex();
                        if (!reader.test(bytes)) {
                            bytes.readerIndex(start);
                        }
                    }

                    /** What is in flight stays unanswered, which its load reports. */
                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable broken) {
                        context.close();
                    }
                })
                .connect(Target.HOST, port);
        connected.get(SETUP_SECONDS, TimeUnit.SECONDS);
        channel = connected.channel();
    }

    /** Where to append a request. Only on the event loop. */
    ByteBuf output() {
        if (unsent == null) {
            unsent = channel.alloc().ioBuffer(1 << 16);
            channel.eventLoop().execute(() -> {
                ByteBuf requests = unsent;
                unsent = null;
                channel.writeAndFlush(requests);
            });
        }
        return unsent;
    }

    void close() {
        channel.close();
    }
}
