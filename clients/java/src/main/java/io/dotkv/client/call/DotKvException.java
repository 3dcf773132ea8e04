package io.dotkv.client.call;

import java.net.ConnectException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call has failed, and retries did not help. The subclass tells what became of a write: {@link NotAppliedException}
 * or {@link UnknownOutcomeException}. The message is a sentence for people.
 */
public abstract sealed class DotKvException extends RuntimeException
        permits NotAppliedException, UnknownOutcomeException {
    private final ErrorCode code;
    private final String reason;
    private final transient @Nullable Endpoint endpoint;

    DotKvException(String message, ErrorCode code, String reason, @Nullable Endpoint endpoint) {
        super(message);
        this.code = code;
        this.reason = reason;
        this.endpoint = endpoint;
    }

    public ErrorCode code() {
        return code;
    }

    /** The stable reason that the node gave, such as {@code TOO_FEW_REPLICAS}; otherwise the name of the code. */
    public String reason() {
        return reason;
    }

    /** Where the call failed; empty if it failed in the client. */
    public Optional<Endpoint> endpoint() {
        return Optional.ofNullable(endpoint);
    }

    /** Whether the machine answered that nothing listens at the endpoint: the surest sign that the node is down. */
    public boolean isConnectionRefused() {
        Throwable cause = getCause();
        while (cause != null && !(cause instanceof ConnectException)) {
            cause = cause.getCause();
        }
        return cause != null && String.valueOf(cause.getMessage()).contains("refused");
    }
}
