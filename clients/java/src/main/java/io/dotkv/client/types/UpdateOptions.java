package io.dotkv.client.types;

import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.replication.v1.UpdateRequest;
import java.time.Duration;
import java.time.Instant;

/** What a change of data types says besides its key and its changes. Immutable. */
public final class UpdateOptions {
    /** What is written does not expire. */
    public static final UpdateOptions DEFAULT = new UpdateOptions(UpdateRequest.getDefaultInstance());

    final UpdateRequest template;

    private UpdateOptions(UpdateRequest template) {
        this.template = template;
    }

    /**
     * The elements, fields and values that are written expire after this time, from 1 ms to 100 years. It replaces
     * {@link #withExpiresAt}.
     */
    public UpdateOptions withTtl(Duration ttl) {
        return new UpdateOptions(
                template.toBuilder().clearExpiresAt().setTtl(Times.message(ttl)).build());
    }

    /** They expire at this instant. Give all additions to a counter the same one. It replaces {@link #withTtl}. */
    public UpdateOptions withExpiresAt(Instant time) {
        return new UpdateOptions(template.toBuilder()
                .clearTtl()
                .setExpiresAt(Times.message(time))
                .build());
    }

    /**
     * Names the write, so that it can be repeated after an unknown outcome, for 20 minutes, and counts once. Use an id
     * for one write only: another change under the same key and id is refused. Default: a random id for each write.
     *
     * @param id 1 to 64 printable ASCII characters
     */
    public UpdateOptions withRequestId(String id) {
        return new UpdateOptions(template.toBuilder()
                .setRequestId(KeySettings.checkedRequestId(id))
                .clearRetry()
                .build());
    }

    /**
     * Repeats the write with this id after an unknown outcome, and marks it as a retry. If this attempt is not applied,
     * the outcome stays unknown. A refusal says nothing about the earlier attempts.
     */
    public UpdateOptions asRetryOf(String id) {
        return new UpdateOptions(
                withRequestId(id).template.toBuilder().setRetry(true).build());
    }
}
