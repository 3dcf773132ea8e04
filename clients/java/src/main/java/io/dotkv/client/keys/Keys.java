package io.dotkv.client.keys;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Pages;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Ordinary keys with plain values. Immutable; any thread.
 *
 * <pre>{@code
 * db.keys().put("cart:42", "milk");
 * Optional<String> cart = db.keys().get("cart:42").newest();
 * }</pre>
 *
 * <p>A write replaces only what it has seen. Of two concurrent writes both values stay, as {@link Siblings}. To change
 * a value, use {@link #update}, which loses neither.
 *
 * <p>Every call blocks, and can throw a {@link DotKvException}, or the {@link IllegalArgumentException} of a codec.
 *
 * @param <K> the type of keys, which have 1 to 4,096 bytes
 * @param <V> the type of values
 */
public final class Keys<K, V> {
    private final AsyncKeys<K, V> async;

    /** No part of the API. */
    public Keys(Caller caller, Codec<K> keys, Codec<V> values) {
        this(new AsyncKeys<>(caller, new KeySettings<>(keys, values), Session.NONE));
    }

    private Keys(AsyncKeys<K, V> async) {
        this.async = async;
    }

    /** The same calls without blocking. */
    public AsyncKeys<K, V> async() {
        return async;
    }

    /** A view whose calls wait for so many replicas. Default: {@link Consistency#DEFAULT}. */
    public Keys<K, V> withConsistency(Consistency level) {
        return new Keys<>(async.withConsistency(level));
    }

    /**
     * A view in which other nodes may keep a write for replicas that cannot be reached, and count in their place. Reads
     * can miss such a write until it is delivered. Default: the setting of the node, normally false.
     */
    public Keys<K, V> withSloppyQuorum(boolean isSloppy) {
        return new Keys<>(async.withSloppyQuorum(isSloppy));
    }

    /**
     * A new session: a view that remembers the context of its last get, put or delete of each key, and passes it with
     * the next one. So it reads its own writes at every level, and replaces only what it has seen. A context in the
     * options has priority. Scans take no part.
     *
     * <p>It keeps 4 MiB, about 20,000 keys, and forgets the least recently used first. A key that it does not know is
     * written as without a session. Make the calls for one key one after the other.
     */
    public Keys<K, V> session() {
        return new Keys<>(async.session());
    }

    /** Reads all values of a key. A key without one is no error. */
    public GetResult<V> get(K key) {
        return Blocking.await(async.get(key));
    }

    /** Reads a key with options. */
    public GetResult<V> get(K key, GetOptions options) {
        return Blocking.await(async.get(key, options));
    }

    /** Writes a value, which replaces all that the coordinating replica has. That suits a key with one writer. */
    public PutResult<V> put(K key, V value) {
        return Blocking.await(async.put(key, value));
    }

    /** Writes a value, which replaces exactly what the context covers. */
    public PutResult<V> put(K key, V value, Context context) {
        return Blocking.await(async.put(key, value, context));
    }

    /** Writes a value with options, such as an expiry or a condition. */
    public PutResult<V> put(K key, V value, PutOptions options) {
        return Blocking.await(async.put(key, value, options));
    }

    /**
     * Reads a key, and replaces the values that it has read with what a function makes of them. The function gets no
     * value, one, or siblings, newest first. It runs once, on a thread of the client, and may block.
     *
     * <p>This is not atomic. Concurrent updates leave siblings, which the next one merges. The read and the write each
     * have the timeout. The new value expires when the last of the old ones would have. After an unknown outcome, read
     * the key to learn whether it was written: another update would apply the function again.
     *
     * @return the value that was written
     */
    public V update(K key, Function<? super List<V>, ? extends V> change) {
        return Blocking.await(async.update(key, change));
    }

    /**
     * An update whose put has an expiry of its own.
     *
     * @throws IllegalArgumentException if the options have a context, a condition or a request id
     */
    public V update(K key, Function<? super List<V>, ? extends V> change, PutOptions options) {
        return Blocking.await(async.update(key, change, options));
    }

    /** Deletes all that the coordinating replica has of a key, also its data types. A missing key is no error. */
    public DeleteResult delete(K key) {
        return Blocking.await(async.delete(key));
    }

    /** Deletes exactly the plain values that the context covers. */
    public DeleteResult delete(K key, Context context) {
        return Blocking.await(async.delete(key, context));
    }

    /** Deletes with options. */
    public DeleteResult delete(K key, DeleteOptions options) {
        return Blocking.await(async.delete(key, options));
    }

    /**
     * Reads keys, and returns a result for each in their order. They are no snapshot. {@link #putMany(Map)} has the
     * rules.
     */
    public List<KeyResult<K, GetResult<V>>> getMany(Collection<? extends K> keys) {
        return Blocking.await(async.getMany(keys));
    }

    /** Reads keys, each with its options. */
    public List<KeyResult<K, GetResult<V>>> getMany(
            Collection<? extends K> keys, Function<? super K, GetOptions> options) {
        return Blocking.await(async.getMany(keys, options));
    }

    /**
     * Writes values, and returns a result for each in the order of the map. <b>It does not throw if keys fail: check
     * each result.</b> This is not atomic: each key succeeds, fails and is retried alone, in no order.
     *
     * <p>The keys go in batches of up to 1,000, each with the timeout. If the cluster is unavailable for a whole batch,
     * the keys after it are not sent, and fail as not applied.
     */
    public List<KeyResult<K, PutResult<V>>> putMany(Map<? extends K, ? extends V> values) {
        return Blocking.await(async.putMany(values));
    }

    /** Writes values, each with its options. */
    public List<KeyResult<K, PutResult<V>>> putMany(
            Map<? extends K, ? extends V> values, Function<? super K, PutOptions> options) {
        return Blocking.await(async.putMany(values, options));
    }

    /** Deletes keys, and returns a result for each in their order. {@link #putMany(Map)} has the rules. */
    public List<KeyResult<K, DeleteResult>> deleteMany(Collection<? extends K> keys) {
        return Blocking.await(async.deleteMany(keys));
    }

    /** Deletes keys, each with its options. */
    public List<KeyResult<K, DeleteResult>> deleteMany(
            Collection<? extends K> keys, Function<? super K, DeleteOptions> options) {
        return Blocking.await(async.deleteMany(keys, options));
    }

    /**
     * Lets all that a key has expire after this time. It writes no value, so a concurrent put or delete wins. It is
     * refused with {@code CHANGE_IMPOSSIBLE} if the key has nothing, a counter, or more than 256 values and elements.
     */
    public ExpireResult expire(K key, Duration ttl) {
        return Blocking.await(async.expire(key, ttl));
    }

    /** The same with an instant. */
    public ExpireResult expire(K key, Instant time) {
        return Blocking.await(async.expire(key, time));
    }

    /** Removes the expiry of a key, by the rules of {@link #expire(Object, Duration)}. */
    public ExpireResult persist(K key) {
        return Blocking.await(async.persist(key));
    }

    /**
     * Keys with their plain values, in byte order. The stream reads a page when it needs one, each with the timeout,
     * and holds nothing that must be closed. It is no snapshot.
     */
    public Stream<KeyEntry<K, V>> scan(Scan scan) {
        return stream(scan, this::page);
    }

    /** A scan of the keys alone. */
    public Stream<K> scanKeys(Scan scan) {
        return stream(scan, this::keyPage);
    }

    /** A scan of keys with everything under them, also their data types. */
    public Stream<ContentEntry<K, V>> scanContents(Scan scan) {
        return stream(scan, this::contentPage);
    }

    /** One page of {@link #scan}. {@link Scan#after} names the next. */
    public Page<KeyEntry<K, V>> page(Scan scan) {
        return Blocking.await(async.page(scan));
    }

    /** One page of {@link #scanKeys}. */
    public Page<K> keyPage(Scan scan) {
        return Blocking.await(async.keyPage(scan));
    }

    /** One page of {@link #scanContents}. A key that is too large for a page is read by a call of its own. */
    public Page<ContentEntry<K, V>> contentPage(Scan scan) {
        return Blocking.await(async.contentPage(scan));
    }

    /** Counts the keys of a scan. The nodes read all of them, page by page. */
    public long count(Scan scan) {
        return Blocking.await(async.count(scan));
    }

    /**
     * Counts with progress, or up to a limit.
     *
     * @param goesOn gets the count so far before each further page, on a thread of the client; false ends the count
     */
    public long count(Scan scan, LongPredicate goesOn) {
        return Blocking.await(async.count(scan, goesOn));
    }

    /** What each replica has of a key, and why it has siblings. It needs no quorum, and repairs nothing. */
    public Explanation<V> explain(K key) {
        return Blocking.await(async.explain(key));
    }

    private static <T> Stream<T> stream(Scan scan, Function<Scan, Page<T>> page) {
        return Pages.stream(token -> page.apply(token.map(scan::after).orElse(scan)));
    }
}
