package io.dotkv.replication.coordinate;

import io.dotkv.replication.api.Consistency;
import io.dotkv.storage.api.StampedWrite;
import java.util.function.Supplier;

/**
 * A write that has its dots, and is to reach a consistency level.
 *
 * @param subject names the write in messages
 */
public record SpreadRequest(
        StampedWrite write,
        Consistency level,
        String requestId,
        long deadlineNanos,
        OnFailure onFailure,
        Supplier<String> subject) {

    /** What happens if too few replicas confirm the write. A newer layout always causes another round. */
    public enum OnFailure {
        /** The client learns at once that the outcome is unknown, and can retry with the request id. */
        REPORT,
        /** The same, but fallbacks stand in for replicas that cannot be reached. */
        USE_FALLBACKS,
        /** The delta is sent again until the deadline, for a client that has no request id. */
        RESEND
    }
}
