package io.dotkv.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Closes a connection that floods the node with frames that do no work: settings, priorities, unknown frames, and new
 * streams before it has authenticated. The transport limits pings, resets and empty frames.
 *
 * <p>Threading: the loop of the connection.
 */
final class FrameLimit extends Http2FrameListenerDecorator {
    private static final int PER_SECOND = 200;

    private final BooleanSupplier isTrusted;
    private long sinceNanos = System.nanoTime();
    private int frames;

    FrameLimit(Http2FrameListener transport, BooleanSupplier isTrusted) {
        super(transport);
        this.isTrusted = isTrusted;
    }

    private void count() throws Http2Exception {
        long now = System.nanoTime();
        if (now - sinceNanos > TimeUnit.SECONDS.toNanos(1)) {
            sinceNanos = now;
            frames = 0;
        }
        if (++frames > PER_SECOND) {
            throw Http2Exception.connectionError(
                    Http2Error.ENHANCE_YOUR_CALM, "too many control frames, or calls without valid credentials");
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        if (!isTrusted.getAsBoolean()) {
            count();
        }
        super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, isLast);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        count();
        super.onSettingsRead(context, settings);
    }

    @Override
    public void onPriorityRead(
            ChannelHandlerContext context, int stream, int dependency, short weight, boolean exclusive)
            throws Http2Exception {
        count();
        super.onPriorityRead(context, stream, dependency, weight, exclusive);
    }

    @Override
    public void onUnknownFrame(ChannelHandlerContext context, byte type, int stream, Http2Flags flags, ByteBuf payload)
            throws Http2Exception {
        count();
        super.onUnknownFrame(context, type, stream, flags, payload);
    }
}
