package io.dotkv.storage.grpc.codec;

import io.dotkv.proto.storage.v1.Refusal;
import io.dotkv.proto.storage.v1.RefusalCause;
import io.dotkv.storage.api.Refusal.Cause;

/** Converts the cause of a refusal. A cause that this build does not know counts as none. */
final class RefusalCauses {
    private static final String PREFIX = "REFUSAL_CAUSE_";

    private RefusalCauses() {}

    static RefusalCause encode(Cause cause) {
        return RefusalCause.valueOf(PREFIX + cause.name());
    }

    static Cause decode(Refusal refusal) {
        RefusalCause sent = refusal.getCause();
        return sent == RefusalCause.REFUSAL_CAUSE_UNSPECIFIED || sent == RefusalCause.UNRECOGNIZED
                ? Cause.NONE
                : Cause.valueOf(sent.name().substring(PREFIX.length()));
    }
}
