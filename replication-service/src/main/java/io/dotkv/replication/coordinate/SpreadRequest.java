package io.dotkv.replication.coordinate;

import io.dotkv.replication.api.Consistency;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.StampedWrite;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write that has its dots, and is to reach a consistency level.
 *
 * @param subject names the write in messages
 * @param packed the writes that go to the replicas of the home together, of which {@code write} is the first; null for
 *     one write
 */
public record SpreadRequest(
        StampedWrite write,
        Consistency level,
        String requestId,
        long deadlineNanos,
        OnFailure onFailure,
        Supplier<String> subject,
        @Nullable PackedWrites packed) {

    /** Of one write. */
    public SpreadRequest(
            StampedWrite write,
            Consistency level,
            String requestId,
            long deadlineNanos,
            OnFailure onFailure,
            Supplier<String> subject) {
        this(write, level, requestId, deadlineNanos, onFailure, subject, null);
    }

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
