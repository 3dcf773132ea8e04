package io.dotkv.server.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import java.nio.charset.StandardCharsets;

/**
 * Tells a Redis client at the main port which port that is. Libraries ignore the errors of the commands with which they
 * open a connection, and would only report its end. So each of the first requests gets the error.
 *
 * <p>Threading: the loop of the connection.
 */
final class StrayRedisClient {
    private static final int MAX_ERRORS = 32;
    private static final String ERROR = "-ERR This is the main port of a DotKV node, for gRPC and HTTP. Redis clients"
            + " need its Redis port, which the option --redis opens.\r\n";

    private boolean isAtStartOfLine = true;
    private int errors;

    /** A request is an array, whose first line begins with an asterisk. */
    static boolean beginsRequest(byte first) {
        return first == '*';
    }

    /** Answers the requests that begin in these bytes, and releases the bytes. */
    void answer(ChannelHandlerContext context, ByteBuf bytes) {
        int before = errors;
        while (bytes.isReadable() && errors < MAX_ERRORS) {
            byte next = bytes.readByte();
            errors += isAtStartOfLine && beginsRequest(next) ? 1 : 0;
            isAtStartOfLine = next == '\n';
        }
        bytes.release();
        if (errors > before) {
            var sent = context.writeAndFlush(
                    Unpooled.copiedBuffer(ERROR.repeat(errors - before), StandardCharsets.US_ASCII));
            if (errors == MAX_ERRORS) {
                var _ = sent.addListener(ChannelFutureListener.CLOSE);
            }
        }
    }
}
