package io.dotkv.client.strict;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.ExpireRequest;
import io.dotkv.proto.strict.v1.Operation;
import java.time.Duration;

/**
 * Collects 1 to 128 operations on keys with the same tag in braces. All conditions are checked first. Then the changes
 * are applied in order: all or none. A batch without changes reads its keys at one instant.
 *
 * @param <V> the type of values
 */
public final class StrictBatch<V> {
    private final BatchRequest.Builder request = BatchRequest.newBuilder();
    private final Codec<V> values;

    StrictBatch(Codec<V> values) {
        this.values = values;
    }

    /** Has a key in {@link StrictBatchResult#current}. */
    public StrictBatch<V> get(String key) {
        return check(key, StrictOptions.DEFAULT);
    }

    /** A condition on a key that the batch does not change. */
    public StrictBatch<V> check(String key, StrictOptions condition) {
        return add(Operation.newBuilder().setCheck(condition.check(key)));
    }

    public StrictBatch<V> put(String key, V value) {
        return put(key, value, StrictOptions.DEFAULT);
    }

    public StrictBatch<V> put(String key, V value, StrictOptions options) {
        return add(Operation.newBuilder().setPut(options.put(key, values.encode(value))));
    }

    public StrictBatch<V> delete(String key) {
        return delete(key, StrictOptions.DEFAULT);
    }

    public StrictBatch<V> delete(String key, StrictOptions options) {
        return add(Operation.newBuilder().setDelete(options.delete(key)));
    }

    public StrictBatch<V> increment(String key, long amount) {
        return increment(key, amount, StrictOptions.DEFAULT);
    }

    public StrictBatch<V> increment(String key, long amount, StrictOptions options) {
        return add(Operation.newBuilder().setIncrement(options.increment(key, amount)));
    }

    /** Sets the time to live of a key, on the condition that it has a value. */
    public StrictBatch<V> expire(String key, Duration ttl) {
        return add(Operation.newBuilder().setExpire(expiry(key).setTtl(Times.message(ttl))));
    }

    /** Removes the time to live of a key, on the condition that it has a value. */
    public StrictBatch<V> persist(String key) {
        return add(Operation.newBuilder().setExpire(expiry(key)));
    }

    static ExpireRequest.Builder expiry(String key) {
        return ExpireRequest.newBuilder().setKeyBytes(StrictRows.name(key));
    }

    /** Names the batch, as {@link StrictOptions#withRequestId} names a write. Its operations have no ids. */
    public StrictBatch<V> requestId(String id) {
        request.setRequestId(id);
        return this;
    }

    /**
     * Adds the operations of a {@code BatchRequest} in the JSON of the API, and takes its request id if it has one.
     *
     * @throws IllegalArgumentException if the text is no such request
     */
    public StrictBatch<V> json(String text) {
        BatchRequest.Builder parsed = BatchRequest.newBuilder();
        try {
            JsonFormat.parser().merge(text, parsed);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(
                    "the request is not a BatchRequest in JSON: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""),
                    e);
        }
        request.mergeFrom(parsed.build());
        return this;
    }

    private StrictBatch<V> add(Operation.Builder operation) {
        request.addOperations(operation);
        return this;
    }

    BatchRequest request() {
        return (request.getRequestId().isEmpty() ? request.setRequestId(Call.newRequestId()) : request).build();
    }

    /** That of the first operation, which stands for the group. */
    String key() {
        Operation first = request.getOperationsCount() == 0 ? Operation.getDefaultInstance() : request.getOperations(0);
        return first.getCheck().getKey()
                + first.getPut().getKey()
                + first.getDelete().getKey()
                + first.getIncrement().getKey()
                + first.getExpire().getKey();
    }
}
