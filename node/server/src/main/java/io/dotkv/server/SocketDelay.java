package io.dotkv.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Makes the peer of a socket seem far away: what is written and what is read each wait for half of a round trip, and
 * keep their order. The flow control of HTTP/2 bounds the bytes that wait, as it bounds those on a real link. When the
 * socket closes, nothing waits any longer.
 *
 * <p>Threading: the event loop of the socket.
 */
final class SocketDelay extends ChannelDuplexHandler {
    private final long oneWayNanos;
    private final Direction outbound = new Direction();
    private final Direction inbound = new Direction();

    SocketDelay(Duration roundTrip) {
        this.oneWayNanos = roundTrip.toNanos() / 2;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        outbound.hold(() -> {
            var _ = context.write(message, promise);
        });
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        outbound.passLater(context, context::flush);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        inbound.hold(() -> context.fireChannelRead(message));
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        inbound.passLater(context, context::fireChannelReadComplete);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        outbound.passAll(context::flush);
        var _ = context.close(promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        inbound.passAll(context::fireChannelReadComplete);
        context.fireChannelInactive();
    }

    /** The closed socket fails the writes that are left, and frees their buffers. */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        outbound.passAll(context::flush);
    }

    /** The messages that wait in one direction. Those of one flush or one read share a timer. */
    private final class Direction {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private int withoutTimer;

        void hold(Runnable message) {
            waiting.add(message);
            withoutTimer++;
        }

        void passLater(ChannelHandlerContext context, Runnable then) {
            int count = withoutTimer;
            withoutTimer = 0;
            if (count > 0) {
                var _ = context.executor().schedule(() -> pass(count, then), oneWayNanos, TimeUnit.NANOSECONDS);
            }
        }

        void passAll(Runnable then) {
            withoutTimer = 0;
            pass(waiting.size(), then);
        }

        private void pass(int count, Runnable then) {
            if (waiting.isEmpty()) {
                return;
            }
            for (int passed = 0; passed < count && !waiting.isEmpty(); passed++) {
                waiting.remove().run();
            }
            then.run();
        }
    }
}
