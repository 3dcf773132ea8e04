package io.dotkv.client.keys;

import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.replication.v1.PutRequest;
import java.time.Duration;
import java.time.Instant;

/**
 * What a put says besides its key and value. Immutable.
 *
 * <p>A condition sees what a read at the same level would see. It is no compare-and-set: two concurrent puts can both
 * succeed, and a retry can fail on the value of its own first attempt. Only strict keys make a condition certain.
 * {@link PutResult#conditionFailed} tells the result.
 */
public final class PutOptions {
    /** Replaces all values that the coordinating replica has, and does not expire. */
    public static final PutOptions DEFAULT = new PutOptions(PutRequest.getDefaultInstance());

    final PutRequest template;

    private PutOptions(PutRequest template) {
        this.template = template;
    }

    /** Replaces exactly what this context covers. Concurrent values stay as siblings. */
    public PutOptions withContext(Context context) {
        return new PutOptions(
                template.toBuilder().setContext(context.required()).build());
    }

    /** The value expires after this time, from 1 ms to 100 years. It replaces {@link #withExpiresAt}. */
    public PutOptions withTtl(Duration ttl) {
        return new PutOptions(
                template.toBuilder().clearExpiresAt().setTtl(Times.message(ttl)).build());
    }

    /** The value expires at this instant. It replaces {@link #withTtl}. */
    public PutOptions withExpiresAt(Instant time) {
        return new PutOptions(template.toBuilder()
                .clearTtl()
                .setExpiresAt(Times.message(time))
                .build());
    }

    /**
     * Names the write, so that it can be repeated after an unknown outcome, for 20 minutes. Use an id for one write
     * only: another value under the same key and id is refused. Default: a random id for each write.
     *
     * @param id 1 to 64 printable ASCII characters
     */
    public PutOptions withRequestId(String id) {
        return new PutOptions(template.toBuilder()
                .setRequestId(KeySettings.checkedRequestId(id))
                .clearRetry()
                .build());
    }

    /**
     * Repeats the write with this id after an unknown outcome, and marks it as a retry. If this attempt is not applied,
     * the outcome stays unknown. A refusal says nothing about the earlier attempts.
     */
    public PutOptions asRetryOf(String id) {
        return new PutOptions(
                withRequestId(id).template.toBuilder().setRetry(true).build());
    }

    /** Writes only if the key has no plain value. */
    public PutOptions ifAbsent() {
        return new PutOptions(template.toBuilder().setIfAbsent(true).build());
    }

    /** Writes only if the key has a plain value. */
    public PutOptions ifFound() {
        return new PutOptions(template.toBuilder().setIfFound(true).build());
    }

    /** Writes only if the context covers all plain values. That does not notice a delete: add {@link #ifFound}. */
    public PutOptions ifContext() {
        return new PutOptions(template.toBuilder().setIfContext(true).build());
    }
}
