package io.dotkv.client.collections;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.collection.v1.DescribeResponse;
import io.dotkv.proto.collection.v1.ExpireRequest;
import io.dotkv.proto.collection.v1.IncrementRequest;
import io.dotkv.proto.collection.v1.IncrementResponse;
import io.dotkv.proto.collection.v1.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The calls of {@link CollectionKeys}, without blocking. Immutable; any thread.
 *
 * <p>A stage fails with what the blocking call throws, but arguments that a codec refuses are thrown at once. Stages
 * complete on the client's I/O thread, which must not be blocked. Calls in flight have no order, also on one key.
 *
 * @param <K> the type of keys
 * @param <V> the type of members and values
 */
public final class AsyncCollectionKeys<K, V> {

    private final Caller caller;
    private final KeySettings<K, V> settings;
    private final String requestId;
    private final boolean isRetry;

    AsyncCollectionKeys(Caller caller, KeySettings<K, V> settings, String requestId, boolean isRetry) {
        this.caller = caller;
        this.settings = settings;
        this.requestId = requestId;
        this.isRetry = isRetry;
    }

    /** As {@link CollectionKeys#withConsistency}. */
    public AsyncCollectionKeys<K, V> withConsistency(Consistency level) {
        return new AsyncCollectionKeys<>(caller, settings.withConsistency(level), requestId, isRetry);
    }

    /** As {@link CollectionKeys#withRequestId}. */
    public AsyncCollectionKeys<K, V> withRequestId(String id) {
        return new AsyncCollectionKeys<>(caller, settings, KeySettings.checkedRequestId(id), false);
    }

    /** As {@link CollectionKeys#asRetryOf}. */
    public AsyncCollectionKeys<K, V> asRetryOf(String id) {
        return new AsyncCollectionKeys<>(caller, settings, KeySettings.checkedRequestId(id), true);
    }

    /** As {@link CollectionKeys#set}. */
    public AsyncStoredSet<V> set(K key) {
        return new AsyncStoredSet<>(calls(key), settings.values());
    }

    /** As {@link CollectionKeys#hash(Object)}. */
    public AsyncStoredHash<String, V> hash(K key) {
        return hash(key, Codec.text());
    }

    /** As {@link CollectionKeys#hash(Object, Codec)}. */
    public <F> AsyncStoredHash<F, V> hash(K key, Codec<F> fields) {
        return new AsyncStoredHash<>(calls(key), fields, settings.values());
    }

    /** As {@link CollectionKeys#sortedSet}. */
    public AsyncStoredSortedSet<V> sortedSet(K key) {
        return new AsyncStoredSortedSet<>(calls(key), settings.values());
    }

    /** As {@link CollectionKeys#list}. */
    public AsyncStoredList<V> list(K key) {
        return new AsyncStoredList<>(calls(key), settings.values());
    }

    /** As {@link CollectionKeys#stream}. */
    public AsyncStoredStream<V> stream(K key) {
        return new AsyncStoredStream<>(calls(key), settings.values());
    }

    /** As {@link CollectionKeys#increment}. */
    public CompletionStage<Long> increment(K key, long amount) {
        return Stages.map(
                calls(key).increment(IncrementRequest.newBuilder().setAddToPlainValue(amount)),
                IncrementResponse::getValue);
    }

    /** As {@link CollectionKeys#describe}. */
    public CompletionStage<Optional<CollectionInfo>> describe(K key) {
        return Stages.map(
                calls(key).describe(Kind.KIND_UNSPECIFIED),
                answer -> infoOf(answer).map(AsyncCollectionKeys::unlessStream));
    }

    /** As {@link CollectionKeys#inspect}. */
    public CompletionStage<Optional<StoredInfo>> inspect(K key) {
        return Stages.map(calls(key).describe(Kind.KIND_UNSPECIFIED), AsyncCollectionKeys::infoOf);
    }

    /** As {@link CollectionKeys#expire(Object, Duration)}. */
    public CompletionStage<Boolean> expire(K key, Duration ttl) {
        return calls(key).expire(ExpireRequest.newBuilder().setTtl(Times.message(ttl)));
    }

    /** As {@link CollectionKeys#expire(Object, Instant)}. */
    public CompletionStage<Boolean> expire(K key, Instant time) {
        return calls(key).expire(ExpireRequest.newBuilder().setExpiresAt(Times.message(time)));
    }

    /** As {@link CollectionKeys#persist}. */
    public CompletionStage<Boolean> persist(K key) {
        return calls(key).expire(ExpireRequest.newBuilder());
    }

    /** As {@link CollectionKeys#delete}. */
    public CompletionStage<Boolean> delete(K key) {
        return calls(key).delete();
    }

    /** As {@link CollectionKeys#isHidden}. */
    public CompletionStage<Boolean> isHidden(K key) {
        return Stages.map(calls(key).describe(Kind.KIND_UNSPECIFIED), DescribeResponse::getHidden);
    }

    /** As {@link CollectionKeys#isInCache}. */
    public CompletionStage<Boolean> isInCache(K key) {
        return Stages.map(calls(key).describe(Kind.KIND_UNSPECIFIED), DescribeResponse::getInCache);
    }

    /** As {@link CollectionKeys#readRecords}. */
    public CompletionStage<Page<StoredRecord>> readRecords(K key, StoredKind kind, Optional<String> token) {
        return calls(key).records(Kind.valueOf(kind.name()), token.orElse(""));
    }

    /** As {@link CollectionKeys#loadRecords}. */
    public CompletionStage<Integer> loadRecords(K key, StoredKind kind, List<StoredRecord> records) {
        return calls(key).load(Kind.valueOf(kind.name()), records);
    }

    /** As {@link CollectionKeys#loadStringPart}. */
    public CompletionStage<Integer> loadStringPart(K key, int offset, Bytes part) {
        return calls(key).loadPart(offset, Messages.of(part));
    }

    private CollectionCalls calls(K key) {
        return new CollectionCalls(caller, settings.key(key), settings.consistency(), requestId, isRetry);
    }

    private static CollectionInfo unlessStream(StoredInfo info) {
        if (info.kind() == StoredKind.STREAM) {
            throw new RefusedException(
                    "The key holds a stream, for which describe has no kind. Call inspect.",
                    ErrorCode.FAILED_PRECONDITION,
                    "WRONG_KIND",
                    null);
        }
        return new CollectionInfo(CollectionKind.valueOf(info.kind().name()), info.size(), info.expiresAt());
    }

    private static Optional<StoredInfo> infoOf(DescribeResponse answer) {
        if (answer.getKind() == Kind.KIND_UNSPECIFIED) {
            return Optional.empty();
        }
        return Optional.of(new StoredInfo(
                StoredKind.valueOf(answer.getKind().name()),
                answer.getSize(),
                answer.hasExpiresAt() ? Optional.of(Times.instant(answer.getExpiresAt())) : Optional.empty()));
    }
}
