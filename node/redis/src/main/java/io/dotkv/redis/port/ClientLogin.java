package io.dotkv.redis.port;

import com.google.rpc.Code;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.security.BytesInFlight;
import io.dotkv.server.connection.OpenConnection;
import io.dotkv.tls.DeniedException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Who the client of one connection is. The client is logged in at once if it has a certificate, or if the node needs no
 * credentials. Otherwise it is a <i>stranger</i> until it sends a token or password. The connection is closed when the
 * credentials become invalid.
 *
 * <p>Threading: the event loop of the connection.
 */
public final class ClientLogin {

    /** The name of a client without credentials. {@code AUTH} accepts this name with the token of any user. */
    public static final String DEFAULT_USER = "default";

    private static final String RPC = "redis";

    /** A certificate that is denied for these reasons identifies no user, so its client may still send a token. */
    private static final Set<String> OF_NOBODY = Set.of("UNKNOWN_USER", "WRONG_CLUSTER");

    private final RedisPort port;
    private final OpenConnection connection;
    private final Session session;
    private final Runnable onExpiry;
    private Principal principal = Principal.ANONYMOUS;
    private BytesInFlight bytes = BytesInFlight.UNLIMITED;
    private @Nullable Future<?> validity;
    private volatile @Nullable String peer;

    ClientLogin(RedisPort port, OpenConnection connection, Session session, Runnable onExpiry) {
        this.port = port;
        this.connection = connection;
        this.session = session;
        this.onExpiry = onExpiry;
    }

    public boolean isStranger() {
        return validity == null;
    }

    /**
     * Whether the node can check credentials. It has users and tokens only if it runs with certificates or a password.
     */
    public boolean hasPasswords() {
        return port.security().checksCalls();
    }

    public String user() {
        return principal.name().isEmpty() ? DEFAULT_USER : principal.name();
    }

    public boolean isAdmin() {
        return !isStranger() && principal.has(Access.Role.ADMIN.anywhere());
    }

    public String peer() {
        String known = peer;
        if (known == null) {
            String address = connection.from().toString();
            known = address.startsWith("/") ? address.substring(1) : address;
            peer = known;
        }
        return known;
    }

    /**
     * Forgets any token, and logs the client in by its certificate or anonymously, if possible. Returns an error if no
     * login can succeed on this connection.
     */
    public Optional<Reply> byConnection() {
        end();
        session.authenticate(null);
        try {
            Principal found = port.security().login(connection, null);
            if (!found.name().isEmpty() || found.has(Access.Role.READ.anywhere())) {
                begin(found);
            }
            return Optional.empty();
        } catch (DeniedException denial) {
            record(denial);
            return OF_NOBODY.contains(denial.reason()) ? Optional.empty() : Optional.of(errorOf(denial));
        }
    }

    /**
     * Logs in with the password of the node, a token or a JWT. On a {@link CommandException}, the former login stays.
     */
    public void byToken(String user, String token) {
        try {
            Principal found = port.security().login(connection, "Bearer " + token);
            if (!user.equals(DEFAULT_USER) && (found.name().isEmpty() || !user.equals(found.name()))) {
                throw new DeniedException(Code.UNAUTHENTICATED, "INVALID_TOKEN", "The token is of another user.");
            }
            end();
            begin(found);
        } catch (DeniedException denial) {
            record(denial);
            throw new CommandException(
                    denial.code() == Code.UNAUTHENTICATED
                            ? new Reply.Failed("WRONGPASS invalid username-password pair or user is disabled.")
                            : errorOf(denial));
        }
    }

    /** Audits a command that the client has sent as a stranger. */
    void recordRefusal() {
        record(new DeniedException(Code.UNAUTHENTICATED, "NO_CREDENTIALS", "The client has not sent AUTH."));
    }

    void record(DeniedException denial) {
        port.security().record(contextOf(principal), denial);
    }

    static Reply.Failed errorOf(DeniedException denial) {
        String sentence = denial.reason().equals("TLS_REQUIRED")
                ? "This node requires TLS. Use a rediss:// URL, or redis-cli --tls."
                : denial.getMessage();
        String text = sentence + " (" + denial.reason() + ")";
        return denial.code() == Code.UNAUTHENTICATED
                ? new Reply.Failed("NOAUTH " + text)
                : Reply.Failed.notApplied(text);
    }

    BytesInFlight bytes() {
        return bytes;
    }

    private RequestContext contextOf(Principal caller) {
        return new RequestContext(caller, this::peer, RPC, RPC, TraceContext.NONE);
    }

    private void begin(Principal found) {
        principal = found;
        bytes = port.security().bytesOf(found);
        RequestContext context = contextOf(found);
        session.authenticate(context);
        CompletableFuture<?> lasting =
                port.api().execute(context, new Operation.Session()).toCompletableFuture();
        validity = lasting;
        var _ = lasting.thenRunAsync(onExpiry, session.scheduler()::execute);
    }

    /** Ends the login. The session keeps its request context, because a command may still be running. */
    void end() {
        if (validity != null) {
            validity.cancel(false);
        }
        validity = null;
        bytes.hold(0);
        bytes = BytesInFlight.UNLIMITED;
        principal = Principal.ANONYMOUS;
    }
}
