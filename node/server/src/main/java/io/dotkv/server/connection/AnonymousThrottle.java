package io.dotkv.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies the {@link AnonymousBudget} and the {@link AnonymousMemory} to one connection, and closes it after half a
 * minute. It is removed when the connection authenticates.
 *
 * <p>Threading: the loop of the connection.
 */
final class AnonymousThrottle extends ChannelDuplexHandler {
    private static final long ACCEPT_NANOS = 200_000;
    private static final long BYTE_NANOS = 100;

    /** A read that takes longer has loaded classes, or the process was paused. */
    private static final long MAX_READ_NANOS = 5_000_000;

    private static final long LIFETIME_SECONDS = 30;

    private final AnonymousBudget budget;
    private final AnonymousMemory memory;
    private final OpenConnection connection;
    private long chargedNanos;
    private long waitNanos;
    private @Nullable ScheduledFuture<?> end;

    AnonymousThrottle(AnonymousBudget budget, AnonymousMemory memory, OpenConnection connection) {
        this.memory = memory;
        this.budget = budget;
        this.connection = connection;
        charge(ACCEPT_NANOS);
    }

    private void charge(long nanos) {
        chargedNanos += nanos;
        waitNanos = budget.charge(connection.address(), nanos);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        end = context.executor().schedule(connection::leaveSoon, LIFETIME_SECONDS, TimeUnit.SECONDS);
        pause(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf buffer = (ByteBuf) message;
        if (memory.isFull() && !budget.isKnown(connection.address())) {
            buffer.release();
            connection.abort();
            return;
        }
        long bytes = buffer.readableBytes();
        long capacity = buffer.capacity();
        long begin = System.nanoTime();
        context.fireChannelRead(message);
        if (connection.isTrusted()) {
            charge(-chargedNanos);
            budget.remember(connection.address());
            context.channel().config().setAutoRead(true);
            context.pipeline().remove(this);
        } else {
            charge(Math.min(MAX_READ_NANOS, System.nanoTime() - begin) + bytes * BYTE_NANOS);
            if (!context.isRemoved()) {
                memory.add(connection, capacity);
            }
            pause(context);
        }
    }

    private void pause(ChannelHandlerContext context) {
        ChannelConfig config = context.channel().config();
        if (waitNanos > TimeUnit.SECONDS.toNanos(LIFETIME_SECONDS)) {
            connection.abort();
        } else if (waitNanos > 0 && config.isAutoRead()) {
            config.setAutoRead(false);
            var _ = context.executor().schedule(() -> config.setAutoRead(true), waitNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Decoders ask for more bytes by themselves. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        memory.release(connection);
        if (end != null) {
            end.cancel(false);
        }
    }
}
