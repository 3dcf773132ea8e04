package io.dotkv.server.http;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.server.connection.OpenConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;

/**
 * One request and its response, in either version of HTTP. The response is whole, or a head with pieces. A body that
 * nobody listens to is dropped, and so is what is sent after the end.
 *
 * <p>Threading: the {@link #loop} of the connection.
 */
public final class HttpExchange {

    /** Hears how an exchange goes on. */
    public interface Listener {

        /** The piece is valid during the call. */
        default void onBody(ByteBuf piece) {}

        /** Also for a request without a body. */
        default void onBodyEnd() {}

        /** The client has closed its side of the connection. It has gone, or only waits for the answer. */
        default void onInputClosed() {}

        /**
         * The last news.
         *
         * @param isSent whether the socket has taken the whole response
         */
        default void onEnd(boolean isSent) {}
    }

    /** What a version of HTTP does for an exchange. */
    interface Output {

        /** Writes and flushes a part of the response. */
        ChannelFuture write(HttpObject part);

        void abort();

        void receive(boolean isOn);
    }

    private static final Listener NOBODY = new Listener() {};

    private final HttpRequest request;
    private final OpenConnection connection;
    private final EventExecutor loop;
    private final Output output;
    private Listener listener = NOBODY;
    private boolean isAnswered;

    HttpExchange(HttpRequest request, OpenConnection connection, EventExecutor loop, Output output) {
        this.request = request;
        this.connection = connection;
        this.loop = loop;
        this.output = output;
    }

    /**
     * It lacks headers if its {@code decoderResult} is a failure. Each character of its target stands for one byte.
     * Both are gone when it is answered.
     */
    public HttpRequest request() {
        return request;
    }

    /** Whether the method is GET or HEAD. */
    public boolean isRead() {
        return request.method().equals(HttpMethod.GET) || isHead();
    }

    public boolean isHead() {
        return request.method().equals(HttpMethod.HEAD);
    }

    public OpenConnection connection() {
        return connection;
    }

    public EventExecutor loop() {
        return loop;
    }

    /** To be called before the route returns. */
    public void listen(Listener next) {
        listener = next;
    }

    /** Asks for the body, if the client waits for that. */
    public void acceptBody() {
        if (HttpUtil.getContentLength(request, 0L) > ClientMemory.FREE_MESSAGE_BYTES
                || HttpUtil.isTransferEncodingChunked(request)) {
            output.receive(true);
        }
        if (!isAnswered && HttpUtil.is100ContinueExpected(request)) {
            var _ = output.write(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    public void respond(FullHttpResponse response) {
        if (isHead()) {
            response.content().skipBytes(response.content().readableBytes());
        }
        HttpDate.addTo(response);
        writeLast(response);
    }

    /** Begins a response whose length is not known. */
    public void begin(HttpResponse head) {
        if (!isAnswered) {
            HttpDate.addTo(head);
            var _ = output.write(head);
        }
    }

    /** The future tells when the socket has taken the piece. */
    public Future<?> send(ByteBuf piece) {
        if (isAnswered) {
            piece.release();
            return loop.newSucceededFuture(piece);
        }
        return output.write(new DefaultHttpContent(piece));
    }

    /** Ends a response that was begun. */
    public void finish() {
        writeLast(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    /** Ends the exchange without a whole response. */
    public void abort() {
        output.abort();
    }

    /** Leaves the rest of a large body with its client until {@link #acceptBody}. */
    public void pauseBody() {
        output.receive(false);
    }

    private void writeLast(HttpContent last) {
        if (isAnswered) {
            last.release();
            return;
        }
        isAnswered = true;
        // The answer may wait long for its client, and compressed headers can be large.
        request.setUri("/").headers().clear();
        var _ = output.write(last).addListener(written -> end(written.isSuccess()));
    }

    Listener listener() {
        return listener;
    }

    void end(boolean isSent) {
        Listener last = listener;
        listener = NOBODY;
        isAnswered = true;
        last.onEnd(isSent);
    }
}
