package io.dotkv.client.keys;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.replication.v1.ExpireRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * The calls of {@link Keys}, without blocking. Immutable; any thread.
 *
 * <p>A stage fails with what the blocking call throws, but arguments that a codec refuses are thrown at once. Stages
 * complete on the client's I/O thread, which must not be blocked. Calls in flight have no order, also on one key.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class AsyncKeys<K, V> {
    private final Caller caller;
    private final KeySettings<K, V> settings;
    private final Session session;
    private final KeyRequests<K, V> requests;

    AsyncKeys(Caller caller, KeySettings<K, V> settings, Session session) {
        this.caller = caller;
        this.settings = settings;
        this.session = session;
        this.requests = new KeyRequests<>(settings, session);
    }

    /** As {@link Keys#withConsistency}. */
    public AsyncKeys<K, V> withConsistency(Consistency level) {
        return new AsyncKeys<>(caller, settings.withConsistency(level), session);
    }

    /** As {@link Keys#withSloppyQuorum}. */
    public AsyncKeys<K, V> withSloppyQuorum(boolean isSloppy) {
        return new AsyncKeys<>(caller, settings.withSloppy(isSloppy), session);
    }

    /** As {@link Keys#session}. */
    public AsyncKeys<K, V> session() {
        return new AsyncKeys<>(caller, settings, new Session(Session.MAX_BYTES));
    }

    /** As {@link Keys#get(Object)}. */
    public CompletionStage<GetResult<V>> get(K key) {
        return get(key, GetOptions.DEFAULT);
    }

    /** As {@link Keys#get(Object, GetOptions)}. */
    public CompletionStage<GetResult<V>> get(K key, GetOptions options) {
        return read(settings.key(key), options);
    }

    /** As {@link Keys#put(Object, Object)}. */
    public CompletionStage<PutResult<V>> put(K key, V value) {
        return put(key, value, PutOptions.DEFAULT);
    }

    /** As {@link Keys#put(Object, Object, Context)}. */
    public CompletionStage<PutResult<V>> put(K key, V value, Context context) {
        return put(key, value, PutOptions.DEFAULT.withContext(context));
    }

    /** As {@link Keys#put(Object, Object, PutOptions)}. */
    public CompletionStage<PutResult<V>> put(K key, V value, PutOptions options) {
        return write(settings.key(key), value, options);
    }

    /** As {@link Keys#update(Object, Function)}. */
    public CompletionStage<V> update(K key, Function<? super List<V>, ? extends V> change) {
        return update(key, change, PutOptions.DEFAULT);
    }

    /** As {@link Keys#update(Object, Function, PutOptions)}. */
    public CompletionStage<V> update(K key, Function<? super List<V>, ? extends V> change, PutOptions options) {
        PutRequest put = options.template;
        if (!put.getContext().isEmpty() || put.getIfAbsent() || put.getIfFound() || put.getIfContext()) {
            throw new IllegalArgumentException("an update takes no context and no condition; use get and put");
        }
        if (!put.getRequestId().isEmpty()) {
            throw new IllegalArgumentException("an update takes no request id: its repetition would be another value");
        }
        ByteString bytes = settings.key(key);
        return Stages.then(
                read(bytes, GetOptions.DEFAULT),
                seen -> Stages.then(
                        CompletableFuture.<V>supplyAsync(
                                () -> Objects.requireNonNull(
                                        change.apply(seen.values()), "the function of an update returned null"),
                                caller.executor()),
                        value -> Stages.map(write(bytes, value, replacing(seen, options)), written -> value)));
    }

    /** Keeps the latest expiry of the values, if all have one and the options have none. */
    private static PutOptions replacing(GetResult<?> seen, PutOptions options) {
        List<Instant> ends = seen.stored().stream()
                .flatMap(value -> value.expiresAt().stream())
                .toList();
        boolean isKept = !options.template.hasTtl()
                && !options.template.hasExpiresAt()
                && !ends.isEmpty()
                && ends.size() == seen.stored().size();
        return (isKept ? options.withExpiresAt(Collections.max(ends)) : options).withContext(seen.context());
    }

    /** As {@link Keys#delete(Object)}. */
    public CompletionStage<DeleteResult> delete(K key) {
        return delete(key, DeleteOptions.DEFAULT);
    }

    /** As {@link Keys#delete(Object, Context)}. */
    public CompletionStage<DeleteResult> delete(K key, Context context) {
        return delete(key, DeleteOptions.DEFAULT.withContext(context));
    }

    /** As {@link Keys#delete(Object, DeleteOptions)}. */
    public CompletionStage<DeleteResult> delete(K key, DeleteOptions options) {
        ByteString bytes = settings.key(key);
        return Stages.map(caller.call(requests.delete(bytes, options)), answer -> {
            session.answered(bytes, answer.getContext());
            return KeyAnswers.delete(answer);
        });
    }

    /** As {@link Keys#getMany(Collection)}. */
    public CompletionStage<List<KeyResult<K, GetResult<V>>>> getMany(Collection<? extends K> keys) {
        return getMany(keys, key -> GetOptions.DEFAULT);
    }

    /** As {@link Keys#getMany(Collection, Function)}. */
    public CompletionStage<List<KeyResult<K, GetResult<V>>>> getMany(
            Collection<? extends K> keys, Function<? super K, GetOptions> options) {
        return new Batches<>(caller, requests).get(List.copyOf(keys), options);
    }

    /** As {@link Keys#putMany(Map)}. */
    public CompletionStage<List<KeyResult<K, PutResult<V>>>> putMany(Map<? extends K, ? extends V> values) {
        return putMany(values, key -> PutOptions.DEFAULT);
    }

    /** As {@link Keys#putMany(Map, Function)}. */
    public CompletionStage<List<KeyResult<K, PutResult<V>>>> putMany(
            Map<? extends K, ? extends V> values, Function<? super K, PutOptions> options) {
        return new Batches<>(caller, requests).put(values, options);
    }

    /** As {@link Keys#deleteMany(Collection)}. */
    public CompletionStage<List<KeyResult<K, DeleteResult>>> deleteMany(Collection<? extends K> keys) {
        return deleteMany(keys, key -> DeleteOptions.DEFAULT);
    }

    /** As {@link Keys#deleteMany(Collection, Function)}. */
    public CompletionStage<List<KeyResult<K, DeleteResult>>> deleteMany(
            Collection<? extends K> keys, Function<? super K, DeleteOptions> options) {
        return new Batches<>(caller, requests).delete(List.copyOf(keys), options);
    }

    /** As {@link Keys#expire(Object, Duration)}. */
    public CompletionStage<ExpireResult> expire(K key, Duration ttl) {
        return renew(key, ExpireRequest.newBuilder().setTtl(Times.message(ttl)));
    }

    /** As {@link Keys#expire(Object, Instant)}. */
    public CompletionStage<ExpireResult> expire(K key, Instant time) {
        return renew(key, ExpireRequest.newBuilder().setExpiresAt(Times.message(time)));
    }

    /** As {@link Keys#persist(Object)}. */
    public CompletionStage<ExpireResult> persist(K key) {
        return renew(key, ExpireRequest.newBuilder());
    }

    /** As {@link Keys#page(Scan)}. */
    public CompletionStage<Page<KeyEntry<K, V>>> page(Scan scan) {
        return new Scans<>(caller, settings).page(scan);
    }

    /** As {@link Keys#keyPage(Scan)}. */
    public CompletionStage<Page<K>> keyPage(Scan scan) {
        return new Scans<>(caller, settings).keyPage(scan);
    }

    /** As {@link Keys#contentPage(Scan)}. */
    public CompletionStage<Page<ContentEntry<K, V>>> contentPage(Scan scan) {
        return new Scans<>(caller, settings).contentPage(scan);
    }

    /** As {@link Keys#count(Scan)}. */
    public CompletionStage<Long> count(Scan scan) {
        return count(scan, keys -> true);
    }

    /** As {@link Keys#count(Scan, LongPredicate)}. */
    public CompletionStage<Long> count(Scan scan, LongPredicate goesOn) {
        return new Scans<>(caller, settings).count(scan, goesOn);
    }

    /** As {@link Keys#explain(Object)}. */
    public CompletionStage<Explanation<V>> explain(K key) {
        return Stages.map(
                caller.call(requests.explain(settings.key(key))),
                answer -> KeyAnswers.explanation(answer, settings.values()));
    }

    private CompletableFuture<GetResult<V>> read(ByteString key, GetOptions options) {
        CompletableFuture<GetResponse> call = caller.call(requests.get(key, options));
        return Stages.cancelling(call, call.handle((answer, thrown) -> {
            if (thrown != null) {
                session.getFailed(key, thrown);
                throw new CompletionException(Stages.causeOf(thrown));
            }
            GetResult<V> result = KeyAnswers.get(answer, settings.values());
            session.answered(key, answer.getContext());
            return result;
        }));
    }

    private CompletableFuture<PutResult<V>> write(ByteString key, V value, PutOptions options) {
        return Stages.map(caller.call(requests.put(key, value, options)), answer -> {
            session.answered(key, answer.getContext());
            return KeyAnswers.put(answer, settings.values());
        });
    }

    private CompletableFuture<ExpireResult> renew(K key, ExpireRequest.Builder request) {
        return Stages.map(
                caller.call(requests.expire(settings.key(key), request)),
                answer -> new ExpireResult(List.copyOf(answer.getAcknowledgedByList())));
    }
}
