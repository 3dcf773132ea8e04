package io.dotkv.server.connection;

import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2FrameListener;
import java.util.List;

/** Gives a connection the handlers for its HTTP requests. Called on the loop of the connection. */
public interface HttpHandlers {

    /**
     * The handlers of an HTTP/1 connection, behind TLS.
     *
     * @param isProbe whether it has one small request, whose lines may end without a carriage return
     */
    List<ChannelHandler> http1(OpenConnection connection, boolean isProbe);

    /** The listener of an HTTP/2 connection. It leaves the streams of gRPC to the present one. */
    Http2FrameListener http2(OpenConnection connection, Http2ConnectionHandler transport);
}
