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

        return put.thenApply(_ -> 1)
                .exceptionallyCompose(refused -> !isInvalid(refused)
                        ? CompletableFuture.failedFuture(refused)
                        // A cluster that takes no such record leaves the refusal of the put, which names the limit.
                        : load(collections, key, value, expiresAt)
                                .exceptionallyCompose(thrown ->
                                        CompletableFuture.failedFuture(isInvalid(thrown) ? refused : thrown)));
    }

    private static CompletionStage<Integer> load(
            AsyncCollectionKeys<Bytes, Bytes> collections, Bytes key, Bytes value, Optional<Instant> expiresAt) {
        StoredRecord whole = expiresAt
                .map(time -> StoredRecord.field(Bytes.EMPTY, value, time))
                .orElseGet(() -> new StoredRecord(Bytes.EMPTY, Bytes.EMPTY, value));
        return collections.loadRecords(key, StoredKind.STRING, List.of(whole));
    }

    /**
     * Fails unless the cluster takes strings in parts. Any release takes a first part, so this check comes before the
     * key is replaced. The check writes an empty part, which changes no string.
     */
    public static CompletionStage<?> requireParts(AsyncCollectionKeys<Bytes, Bytes> collections, Bytes key) {
        return collections.loadStringPart(key, 0, Bytes.EMPTY).exceptionallyCompose(thrown -> {
            if (isInvalid(thrown)) {
                throw new RefusedException(
                        "A string of more than 16 MiB needs all nodes to run a release after 1.2.0.",
                        ErrorCode.FAILED_PRECONDITION,
                        "UPGRADE_UNFINISHED",
                        null);
            }
            return EntryWriter.causeOf(thrown) instanceof RefusedException refusal
                            && refusal.reason().equals("WRONG_KIND")
                    ? CompletableFuture.completedFuture(0)
                    : CompletableFuture.failedFuture(thrown);
        });
    }

    /** Writes a part of a string of more than 16 MiB. The caller deletes the key before the part at the offset 0. */
    public static CompletionStage<?> writePart(
            AsyncCollectionKeys<Bytes, Bytes> collections,
            Bytes key,
            int offset,
            Bytes part,
            Optional<Instant> expiresAt) {
        if (offset == 0) {
            return load(collections, key, part, expiresAt);
        }
        return collections.loadStringPart(key, offset, part).thenAccept(length -> {
            if (length == 0 && expiresAt.map(Instant.now()::isBefore).orElse(true)) {
                throw new RefusedException(
                        "The beginning of the string was not written, or is deleted or evicted. Write the key again.",
                        ErrorCode.FAILED_PRECONDITION,
                        "CHANGE_IMPOSSIBLE",
                        null);
            }
        });
    }

    private static boolean isInvalid(Throwable thrown) {
        return EntryWriter.causeOf(thrown) instanceof RefusedException refusal
                && refusal.code() == ErrorCode.INVALID_ARGUMENT;
    }
}
