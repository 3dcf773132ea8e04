package io.dotkv.client.call;

import org.jspecify.annotations.Nullable;

/** The call has changed nothing, and never will. Every failed read is one. */
public sealed class NotAppliedException extends DotKvException permits RefusedException {
    public NotAppliedException(String message, ErrorCode code, String reason, @Nullable Endpoint endpoint) {
        super(message, code, reason, endpoint);
    }

    /** Whether the node failed at something that should not fail, as opposed to being unreachable or busy. */
    public boolean isInternal() {
        return code() == ErrorCode.INTERNAL || code() == ErrorCode.UNKNOWN || code() == ErrorCode.DATA_LOSS;
    }
}
