package io.dotkv.transfer;

import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.AsyncCollectionKeys;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Writes the strings that a put refuses for their length, such as a large bitmap. Any thread. */
public final class LongStrings {
    /** A value up to this length that a put refuses is taken to have another flaw. */
    private static final int SHORT_BYTES = 1 << 10;

    private LongStrings() {}

    /** Gives the outcome of a put. If that was refused as invalid, the value is loaded as a record. */
    public static CompletionStage<?> after(
            CompletionStage<?> put,
            AsyncCollectionKeys<Bytes, Bytes> collections,
            Bytes key,
            Bytes value,
            Optional<Instant> expiresAt) {
        if (value.size() <= SHORT_BYTES) {
            return put;
        }
        StoredRecord whole = expiresAt
                .map(time -> StoredRecord.field(Bytes.EMPTY, value, time))
                .orElseGet(() -> new StoredRecord(Bytes.EMPTY, Bytes.EMPTY, value));
        return put.thenApply(_ -> 1)
                .exceptionallyCompose(refused -> !isInvalid(refused)
                        ? CompletableFuture.failedFuture(refused)
                        // A cluster that takes no such record leaves the refusal of the put, which names the limit.
                        : collections
                                .loadRecords(key, StoredKind.STRING, List.of(whole))
                                .exceptionallyCompose(thrown ->
                                        CompletableFuture.failedFuture(isInvalid(thrown) ? refused : thrown)));
    }

    private static boolean isInvalid(Throwable thrown) {
        return (thrown instanceof CompletionException ? thrown.getCause() : thrown) instanceof RefusedException refusal
                && refusal.code() == ErrorCode.INVALID_ARGUMENT;
    }
}
