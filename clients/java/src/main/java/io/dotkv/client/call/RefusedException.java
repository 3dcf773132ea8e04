package io.dotkv.client.call;

import org.jspecify.annotations.Nullable;

/** The call was understood and refused. The same call will be refused again. */
public final class RefusedException extends NotAppliedException {
    public RefusedException(String message, ErrorCode code, String reason, @Nullable Endpoint endpoint) {
        super(message, code, reason, endpoint);
    }
}
