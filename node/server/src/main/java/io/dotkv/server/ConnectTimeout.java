package io.dotkv.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.ReflectiveChannelFactory;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * How long an attempt to connect to one address may take. It must exceed the round trip. But an attempt that a cut has
 * swallowed delays the next one by as much, so it follows the time that the last connection took. Now and then an
 * attempt gets the longest time, in case the address has moved farther away.
 *
 * <p>Threading: any thread.
 */
final class ConnectTimeout {
    private static final int SHORTEST_MILLIS = 250;
    private static final int LONGEST_MILLIS = 2_000;
    private static final int LONG_ATTEMPT_EVERY = 40;

    private int usualMillis = LONGEST_MILLIS;
    private int timeouts;

    synchronized int millis() {
        return timeouts % LONG_ATTEMPT_EVERY == LONG_ATTEMPT_EVERY - 1 ? LONGEST_MILLIS : usualMillis;
    }

    /** The address has accepted a connection after so long. */
    synchronized void answered(long millis) {
        usualMillis = Math.clamp(2 * millis, SHORTEST_MILLIS, LONGEST_MILLIS);
        timeouts = 0;
    }

    synchronized void timedOut() {
        timeouts++;
    }

    /** Makes sockets that connect with this timeout. */
    ChannelFactory<Channel> sockets(Class<? extends Channel> type) {
        ChannelFactory<? extends Channel> plain = new ReflectiveChannelFactory<>(type);
        return () -> {
            Channel socket = plain.newChannel();
            socket.pipeline().addFirst(new Attempt());
            return socket;
        };
    }

    private final class Attempt extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            long startNanos = System.nanoTime();
            context.channel().config().setConnectTimeoutMillis(millis());
            var _ = context.connect(remote, local, promise).addListener(attempt -> {
                if (attempt.isSuccess()) {
                    answered(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
                } else if (attempt.cause() instanceof ConnectTimeoutException) {
                    timedOut();
                }
            });
            context.pipeline().remove(this);
        }
    }
}
