package io.dotkv.server.connection;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.util.Map;

/**
 * Lets the large requests of one gRPC connection wait by flow control. A stream begins with a small window, which
 * brings the length of its message. The window of a client's single call opens when that much memory is reserved. Other
 * calls of the connection go on meanwhile. A message that could never fit is refused by its length.
 * {@link StreamedMessages} does the same for each message of a client's stream.
 *
 * <p>Threading: the loop of the connection.
 */
public final class StreamWindows extends Http2FrameListenerDecorator {
    public static final int FIRST_BYTES = 64 << 10;
    public static final int WIDE_BYTES = 4 << 20;

    private static final int CONNECTION_BYTES = 8 << 20;

    private final Http2ConnectionHandler transport;
    private final Map<AsciiString, Inflow> byPath;
    private final MemoryAccount requests;
    private final ByteBudget wideWindows;
    private final long maxCallBytes;

    /**
     * A single call has {@link Unannounced} there until its length is known, and then a {@link CallRoom} or nothing.
     * The stream of a client has its {@link StreamedMessages}.
     */
    private final Http2Connection.PropertyKey key;

    /** Who sends what in an rpc. Calls between nodes never wait, because the requests of clients wait for them. */
    public enum Inflow {
        CLIENT_CALL,
        CLIENT_STREAM,
        PEER_CALL,
        PEER_STREAM
    }

    private record Unannounced(Inflow inflow, MessagePrefix prefix) {}

    /**
     * @param wideWindows for the busy streams of all clients
     * @param maxCallBytes the longest message of a client
     */
    public StreamWindows(
            Http2ConnectionHandler transport,
            Map<AsciiString, Inflow> byPath,
            MemoryAccount requests,
            ByteBudget wideWindows,
            long maxCallBytes) {
        super(transport.decoder().frameListener());
        this.transport = transport;
        this.byPath = byPath;
        this.requests = requests;
        this.wideWindows = wideWindows;
        this.maxCallBytes = maxCallBytes;
        this.key = transport.connection().newKey();
        transport.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (stream.getProperty(key) instanceof CallRoom room) {
                    room.release();
                } else if (stream.getProperty(key) instanceof StreamedMessages messages) {
                    messages.release();
                }
            }
        });
    }

    /** Sets the size to which the window of a stream is refilled. The caller flushes, unless it is reading. */
    public static void resize(Http2ConnectionHandler transport, ChannelHandlerContext context, int id, int bytes) {
        Http2LocalFlowController flow = transport.decoder().flowController();
        Http2Stream stream = transport.connection().stream(id);
        try {
            if (stream != null) {
                flow.incrementWindowSize(stream, bytes - flow.initialWindowSize(stream));
            }
        } catch (Http2Exception e) {
            transport.onError(context, false, e);
        }
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        super.onSettingsRead(context, settings);
        resize(transport, context, 0, CONNECTION_BYTES);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        Inflow inflow = headers.path() == null ? null : byPath.get(AsciiString.of(headers.path()));
        Http2Stream stream = transport.connection().stream(id);
        if (inflow == Inflow.PEER_STREAM) {
            resize(transport, context, id, WIDE_BYTES);
        } else if (inflow != null && stream.getProperty(key) == null) {
            stream.setProperty(
                    key,
                    inflow == Inflow.CLIENT_STREAM
                            ? messagesOf(context, id)
                            : new Unannounced(inflow, new MessagePrefix()));
        }
        super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, isLast);
    }

    private StreamedMessages messagesOf(ChannelHandlerContext context, int id) {
        return new StreamedMessages(
                context.pipeline().get(OpenConnection.class),
                requests,
                wideWindows,
                bytes -> resize(transport, context, id, bytes),
                context::flush);
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        Http2Stream stream = transport.connection().stream(id);
        Object state = stream.getProperty(key);
        if (state instanceof CallRoom room) {
            room.received(isLast);
            return readCopy(context, id, data, padding, isLast);
        } else if (state instanceof StreamedMessages messages) {
            messages.read(data);
            if (messages.arrivingBytes() > maxCallBytes) {
                throw refuse(context, stream, messages.arrivingBytes(), messages.hasBegun());
            }
            messages.control();
            if (messages.arrivingBytes() > ClientMemory.FREE_MESSAGE_BYTES) {
                return readCopy(context, id, data, padding, isLast);
            }
        } else if (state instanceof Unannounced(Inflow inflow, MessagePrefix prefix) && !isLast) {
            var _ = prefix.read(data, data.readerIndex());
            if (!prefix.isWhole()) {
                return readCopy(context, id, data, padding, isLast);
            }
            stream.removeProperty(key);
            long length = prefix.length();
            if (inflow == Inflow.CLIENT_CALL && length > maxCallBytes) {
                throw refuse(context, stream, length, false);
            } else if (length > ClientMemory.FREE_MESSAGE_BYTES) {
                admit(context, stream, inflow, length);
                return readCopy(context, id, data, padding, isLast);
            }
        }
        return super.onDataRead(context, id, data, padding, isLast);
    }

    /**
     * Passes on a frame of a large message. As a part of the buffer in which it was read, the frame would hold all of
     * that buffer until its message is whole, and so many times the bytes that are counted for it.
     */
    private int readCopy(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        ByteBuf copy = context.alloc().directBuffer(data.readableBytes()).writeBytes(data);
        try {
            return super.onDataRead(context, id, copy, padding, isLast);
        } finally {
            copy.release();
        }
    }

    /** Answers a call before its request has arrived. The returned error ends the stream, as in RFC 9113, 8.1. */
    private Http2Exception refuse(ChannelHandlerContext context, Http2Stream stream, long length, boolean hasBegun) {
        int id = stream.id();
        String message = "The request has " + length + " bytes, and this node takes at most " + maxCallBytes
                + " in one message. Nothing of it was done. Send less at once."
                + (hasBegun ? " Earlier operations without an answer have an unknown outcome." : "");
        Status.Code code = hasBegun ? Status.Code.ABORTED : Status.Code.RESOURCE_EXHAUSTED;
        Http2Headers trailers = new DefaultHttp2Headers();
        if (!stream.isHeadersSent()) {
            trailers.status("200").add("content-type", "application/grpc");
        }
        trailers.addInt("grpc-status", code.value()).add("grpc-message", message);
        var _ = transport.encoder().writeHeaders(context, id, trailers, 0, true, context.newPromise());
        return Http2Exception.streamError(id, Http2Error.NO_ERROR, "%s", message);
    }

    /** A stranger keeps its first window, so that it holds up nobody. */
    private void admit(ChannelHandlerContext context, Http2Stream stream, Inflow inflow, long length) {
        OpenConnection connection = context.pipeline().get(OpenConnection.class);
        if (!connection.isTrusted()) {
            return;
        } else if (inflow == Inflow.PEER_CALL) {
            resize(transport, context, stream.id(), WIDE_BYTES);
            return;
        }
        CallRoom room = new CallRoom(connection, requests);
        stream.setProperty(key, room);
        resize(transport, context, stream.id(), 0);
        room.reserve(length, () -> {
            if (stream.state().remoteSideOpen()) {
                room.awaitClient(0);
                resize(transport, context, stream.id(), WIDE_BYTES);
                context.flush();
            }
        });
    }
}
