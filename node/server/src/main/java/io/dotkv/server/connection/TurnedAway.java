package io.dotkv.server.connection;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts refused connections, and logs them at most once a minute: the first one at once, the following ones together.
 *
 * <p>Threading: any thread.
 */
public final class TurnedAway {
    private final Consumer<String> log;
    private final Executor inAMinute;
    private final Map<Reason, Long> counts = new EnumMap<>(Reason.class);
    private @Nullable SocketAddress last;
    private String handshake = "";
    private boolean quiet;

    /** Why a connection was turned away. */
    enum Reason {
        TOO_MANY("over the connection limit"),
        TLS("TLS"),
        HANDSHAKE("failed TLS handshake"),
        SILENT("nothing for 10 s"),
        BROKEN_HTTP_2("broken HTTP/2"),
        TOO_OFTEN("too many pings, resets or other frames"),
        REDIS("a Redis client"),
        OTHER("another protocol");

        private final String words;

        Reason(String words) {
            this.words = words;
        }
    }

    /**
     * Nobody yet.
     *
     * @param log takes the lines
     * @param inAMinute runs what it is given a minute later
     */
    public TurnedAway(Consumer<String> log, Executor inAMinute) {
        this.log = log;
        this.inAMinute = inAMinute;
    }

    synchronized void count(Reason reason, @Nullable SocketAddress from) {
        counts.merge(reason, 1L, Long::sum);
        last = from;
        if (!quiet) {
            say();
        }
    }

    /** The cause can quote the certificate of a stranger, so it is cut to one short line of ASCII. */
    synchronized void countHandshake(Throwable failure, @Nullable SocketAddress from) {
        Throwable root = Throwables.getRootCause(failure);
        String cause = Ascii.truncate(root.getClass().getSimpleName() + ": " + root.getMessage(), 300, "...");
        handshake =
                " The last TLS handshake failed with " + cause.replaceAll("[^ -~]", "?") + " (" + shown(from) + ").";
        count(Reason.HANDSHAKE, from);
    }

    private synchronized void say() {
        quiet = !counts.isEmpty();
        if (!quiet) {
            return;
        }
        long all = counts.values().stream().mapToLong(Long::longValue).sum();
        String each = counts.entrySet().stream()
                .map(count -> count.getKey().words + " " + count.getValue())
                .collect(Collectors.joining(", "));
        String hint = counts.containsKey(Reason.TOO_MANY)
                ? "The limits are ulimit -n, --memory-mib and --max-connections-per-address."
                : "This port speaks gRPC and HTTP, with TLS if the node has --certs.";
        log.accept("Turned away " + all + (all == 1 ? " connection" : " connections") + " (" + each
                + "), the last from " + shown(last) + ". " + hint + handshake);
        handshake = "";
        counts.clear();
        inAMinute.execute(this::say);
    }

    private static String shown(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress internet
                ? NetUtil.toSocketAddressString(internet)
                : String.valueOf(address);
    }
}
