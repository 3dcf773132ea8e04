package io.dotkv.server.connection;

import java.util.Locale;
import java.util.function.BooleanSupplier;

/** Answers HTTP/1 requests: {@code GET /health} with the health of the node, and all others with an explanation. */
public final class PlainHttp {
    private static final String SENTENCE =
            "This port speaks gRPC, which is HTTP/2. Use dotkv, or grpcurl -plaintext HOST:PORT list (-cacert with TLS)."
                    + " GET /health says whether the node serves.\n";

    private final BooleanSupplier serving;

    /**
     * An answer.
     *
     * @param refused whether nothing was found for the request
     */
    record Answer(String text, boolean refused) {}

    public PlainHttp(BooleanSupplier serving) {
        this.serving = serving;
    }

    /** The whole answer to a request line, such as {@code GET /health HTTP/1.1}. */
    Answer to(String requestLine) {
        String[] words = requestLine.split(" ", -1);
        boolean bodyless = words[0].equals("HEAD");
        if (words.length > 1 && words[1].equals("/health") && (bodyless || words[0].equals("GET"))) {
            return serving.getAsBoolean()
                    ? new Answer(response("200 OK", "SERVING\n", bodyless), false)
                    : new Answer(response("503 Service Unavailable", "NOT_SERVING\n", bodyless), false);
        }
        return new Answer(response("400 Bad Request", SENTENCE, bodyless), true);
    }

    private static String response(String status, String body, boolean bodyless) {
        return String.format(
                Locale.ROOT,
                "HTTP/1.1 %s\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s",
                status,
                body.length(),
                bodyless ? "" : body);
    }
}
