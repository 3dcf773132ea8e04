package io.dotkv.transfer.redis;

import com.google.common.base.Throwables;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.data.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A connection to a Redis, which is opened when it is needed. It takes only commands that can be repeated, and sends
 * one again once when the connection has broken. The address may then lead to another server, for which a cursor means
 * something else. So a reading goes on only at a server with the same {@code run_id}. Replies are longs, byte arrays,
 * lists of these, and null. One thread.
 */
public final class SourceConnection implements AutoCloseable {

    private static final Pattern RUN_ID = Pattern.compile("(?m)^run_id:(\\S+)");

    private final String side;
    private final SourceUrl url;
    private final @Nullable SSLSocketFactory tls;
    private final int timeoutMillis;
    private @Nullable Connection open;
    private boolean hasFieldExpiries = true;

    /** The run_id of the server of the last connection: empty if that does not tell it, and null before the first. */
    private @Nullable String runId;

    /** Whether the next command goes on from the replies before. */
    private boolean continues;

    /** @param side what messages call the server, such as "source" */
    SourceConnection(String side, SourceUrl url, @Nullable SSLSocketFactory tls, Duration timeout) {
        this.side = side;
        this.url = url;
        this.tls = tls;
        this.timeoutMillis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
    }

    /** Says that the next command depends on no reply before. */
    public void beginAnew() {
        continues = false;
    }

    /**
     * @param words bytes, or what is sent as its text
     * @throws NotImported for an error reply
     * @throws SourceException if there is no reply
     */
    public @Nullable Object call(Object... words) {
        return calls(List.of(List.of(words))).getFirst();
    }

    /** Several commands in one round trip. */
    public List<@Nullable Object> calls(List<List<?>> commands) {
        List<@Nullable Object> replies;
        try {
            replies = open == null ? exchange(commands) : exchangeOrReopen(commands);
        } catch (JedisConnectionException broken) {
            throw unreachable(broken);
        } catch (OutOfMemoryError huge) {
            // The library allocates a string of any announced length, and Redis cannot tell the length of a member.
            close();
            throw new NotImported(
                    NotImported.Why.TOO_LARGE,
                    "its elements do not fit into memory, or --in-flight is too high for them");
        }
        continues = true;
        for (Object reply : replies) {
            if (reply instanceof JedisDataException error) {
                throw new NotImported(NotImported.Why.UNREADABLE, "the " + side + " says: " + error.getMessage());
            }
        }
        return replies;
    }

    /**
     * Passes on the messages that a subscribed connection has got so far. A broken connection is not opened again,
     * since messages would be missing.
     */
    public void readMessages(Consumer<List<?>> reader) {
        Connection connection = Objects.requireNonNull(open);
        try {
            send(connection, List.of("PING"));
            for (List<?> message = list(connection.getMany(1).getFirst());
                    !text(message.getFirst()).equals("pong");
                    message = list(connection.getMany(1).getFirst())) {
                reader.accept(message);
            }
        } catch (JedisConnectionException broken) {
            throw unreachable(broken);
        }
    }

    private SourceException unreachable(JedisConnectionException broken) {
        close();
        String why = String.valueOf(Throwables.getRootCause(broken).getMessage());
        return new SourceException(
                ExitCode.UNAVAILABLE,
                url + " cannot be read: "
                        + (why.contains("unrecognized SSL message") ? "the port has no TLS, so write redis://" : why));
    }

    /** The text of INFO. It is empty for a user that may read keys without being allowed this. */
    public String info(String... sections) {
        try {
            return text(
                    call(Stream.concat(Stream.of("INFO"), Stream.of(sections)).toArray()));
        } catch (NotImported _) {
            return "";
        }
    }

    private List<@Nullable Object> exchangeOrReopen(List<List<?>> commands) {
        try {
            return exchange(commands);
        } catch (JedisConnectionException broken) {
            close();
            return exchange(commands);
        }
    }

    private List<@Nullable Object> exchange(List<List<?>> commands) {
        Connection connection = open != null ? open : connect();
        commands.forEach(words -> send(connection, words));
        return new ArrayList<@Nullable Object>(connection.getMany(commands.size()));
    }

    private static void send(Connection connection, List<?> words) {
        byte[][] all = words.stream()
                .map(word -> word instanceof Bytes bytes ? bytes : Bytes.of(word.toString()))
                .map(Bytes::toByteArray)
                .toArray(byte[][]::new);
        connection.sendCommand(() -> all[0], Arrays.copyOfRange(all, 1, all.length));
    }

    private Connection connect() {
        Connection connection = new Connection(this::socket);
        open = connection;
        if (!url.password().isEmpty()) {
            send(
                    connection,
                    url.user().isEmpty()
                            ? List.of("AUTH", url.password())
                            : List.of("AUTH", url.user(), url.password()));
            // An error of AUTH can quote its arguments.
            require(connection, _ -> "has not accepted the user and password");
        }
        if (url.database() != 0) {
            send(connection, List.of("SELECT", url.database()));
            require(connection, error -> "has refused the database: " + error);
        }
        // Reads would otherwise count as uses, and a cache would evict the wrong keys. Before Redis 7.2 this is
        // refused.
        send(connection, List.of("CLIENT", "NO-TOUCH", "ON"));
        var _ = replyOf(connection);
        requireSameServer(runIdOf(connection));
        return connection;
    }

    private String runIdOf(Connection connection) {
        send(connection, List.of("INFO", "server"));
        Matcher found = RUN_ID.matcher(replyOf(connection) instanceof byte[] info ? text(info) : "");
        return found.find() ? found.group(1) : "";
    }

    private void requireSameServer(String found) {
        if (runId != null && (!runId.equals(found) || (found.isEmpty() && continues))) {
            close();
            throw new SourceException(
                    ExitCode.UNAVAILABLE,
                    "the connection to " + url + " has broken, and "
                            + (found.isEmpty()
                                    ? "without INFO it is not known whether the same server answers now"
                                    : "another server, or one that was restarted, answers now"));
        }
        runId = found;
    }

    private void require(Connection connection, UnaryOperator<String> sentence) {
        if (replyOf(connection) instanceof JedisDataException error) {
            close();
            throw new SourceException(ExitCode.REFUSED, url + " " + sentence.apply(String.valueOf(error.getMessage())));
        }
    }

    /**
     * The next reply while a connection is opened. DotKV refuses every command at the wrong port, or without its TLS.
     */
    private @Nullable Object replyOf(Connection connection) {
        Object reply = connection.getMany(1).getFirst();
        String error = reply instanceof JedisDataException refusal ? String.valueOf(refusal.getMessage()) : "";
        if (error.startsWith("ERR This is the main port")) {
            throw wrongUrl("is the main port of a DotKV node. Give the port of a Redis, or that of the node's --redis");
        } else if (error.endsWith("(TLS_REQUIRED)")) {
            throw wrongUrl("requires TLS, so write rediss://");
        }
        return reply;
    }

    private SourceException wrongUrl(String sentence) {
        close();
        return new SourceException(ExitCode.UNAVAILABLE, url + " " + sentence);
    }

    private Socket socket() {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(url.host(), url.port()), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            socket.setTcpNoDelay(true);
            if (tls == null) {
                return socket;
            }
            SSLSocket secure = (SSLSocket) tls.createSocket(socket, url.host(), url.port(), true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            secure.startHandshake();
            return secure;
        } catch (IOException e) {
            try {
                socket.close();
            } catch (IOException also) {
                e.addSuppressed(also);
            }
            throw new JedisConnectionException(e);
        }
    }

    /** The bytes of a string from one offset to before another. A string that ends earlier is unreadable. */
    public Bytes range(Bytes key, long from, long to) {
        Bytes part = bytes(call("GETRANGE", key, from, to - 1));
        if (part.size() != to - from) {
            throw new NotImported(NotImported.Why.UNREADABLE, "its string has shrunk or gone while it was read");
        }
        return part;
    }

    /** For each field of a hash: -1 if it does not expire, as on servers without the command, and -2 if it is gone. */
    public List<Long> millisLeft(Bytes hash, List<Bytes> fields) {
        if (!hasFieldExpiries || fields.isEmpty()) {
            return Collections.nCopies(fields.size(), -1L);
        }
        try {
            Stream<Object> words = Stream.concat(Stream.of("HPTTL", hash, "FIELDS", fields.size()), fields.stream());
            List<?> left = list(call(words.toArray()));
            if (left.size() != fields.size()) {
                throw strange();
            }
            return left.stream().map(SourceConnection::number).toList();
        } catch (NotImported error) {
            hasFieldExpiries = !String.valueOf(error.getMessage()).contains("unknown command");
            if (hasFieldExpiries) {
                throw error;
            }
            return millisLeft(hash, fields);
        }
    }

    public static long number(@Nullable Object reply) {
        return as(Long.class, reply);
    }

    public static Bytes bytes(@Nullable Object reply) {
        return Bytes.copyOf(as(byte[].class, reply));
    }

    public static String text(@Nullable Object reply) {
        return new String(as(byte[].class, reply), StandardCharsets.UTF_8);
    }

    public static List<?> list(@Nullable Object reply) {
        return as(List.class, reply);
    }

    /** The next cursor and the items of a reply to one of the scans. */
    public static Map.Entry<String, List<Bytes>> page(@Nullable Object reply) {
        List<?> parts = list(reply);
        if (parts.size() != 2) {
            throw strange();
        }
        return Map.entry(
                text(parts.getFirst()),
                list(parts.getLast()).stream().map(SourceConnection::bytes).toList());
    }

    private static <T> T as(Class<T> type, @Nullable Object reply) {
        if (!type.isInstance(reply)) {
            throw strange();
        }
        return type.cast(reply);
    }

    public static NotImported strange() {
        return new NotImported(NotImported.Why.UNREADABLE, "the source does not answer as Redis does");
    }

    @Override
    public void close() {
        Connection closing = open;
        open = null;
        try {
            if (closing != null) {
                closing.forceDisconnect();
            }
        } catch (IOException _) {
            // Nothing was written that could be lost.
        }
    }
}
