package io.dotkv.redis.port;

import com.google.common.base.Ascii;
import io.dotkv.redis.Request;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the clients of other protocols at the Redis port, and tells them which port they have reached. */
final class OtherProtocols {
    private static final int LOOKED_AT_BYTES = 2048;
    private static final String TLS_HANDSHAKE = "\026\003";
    private static final String HTTP_2_PREFACE = "PRI * HTTP/2";

    /** No valid inline command looks like this. */
    private static final Pattern HTTP_1 = Pattern.compile("(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) /\\S* HTTP/1");

    private static final String WHICH_PORT = "This is the Redis port of a DotKV node. HTTP, gRPC and the command dotkv"
            + " need its main port, which the option --listen sets.";

    /**
     * All that a client of another protocol gets.
     *
     * @param why under which the end of its connection is counted
     */
    record Answer(String text, PortStatistics.Cut why) {}

    private OtherProtocols() {}

    /**
     * Null unless the first bytes of a connection are of another protocol. A client of gRPC gets a Redis error, by
     * which the libraries of DotKV recognize the port.
     */
    static @Nullable Answer answerTo(ByteBuf first) {
        String head = first.toString(
                first.readerIndex(), Math.min(first.readableBytes(), LOOKED_AT_BYTES), StandardCharsets.ISO_8859_1);
        if (head.startsWith(TLS_HANDSHAKE)) {
            return new Answer(
                    "-ERR This Redis port has no TLS, since its node runs without --certs.\r\n",
                    PortStatistics.Cut.PROTOCOL_ERROR);
        } else if (head.startsWith(HTTP_2_PREFACE)) {
            return new Answer("-ERR " + WHICH_PORT + "\r\n", PortStatistics.Cut.HTTP);
        } else if (HTTP_1.matcher(head).lookingAt()) {
            return new Answer(
                    "HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\n"
                            + (head.startsWith("HEAD") ? "" : WHICH_PORT + "\n"),
                    PortStatistics.Cut.HTTP);
        }
        return null;
    }

    /**
     * Whether a request is a line of HTTP that {@link #answerTo} has missed. A web page can make a browser send
     * commands in the body of a request to localhost.
     */
    static boolean isHttp(Request request) {
        byte[] name = request.words().getFirst().array();
        boolean mayBe = (name.length == 4 && (name[1] | ' ') == 'o') || (name.length == 5 && name[4] == ':');
        return mayBe
                && (Ascii.equalsIgnoreCase(request.name(), "post")
                        || request.name().equals("host:"));
    }
}
