package io.dotkv.client.collections;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.KeySettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Sets, hashes, sorted sets, lists and streams of any size under ordinary keys. Immutable; any thread.
 *
 * <pre>{@code
 * StoredSet<String> tags = db.collections().set("tags");
 * tags.add("red");
 * for (String tag : tags) { ... }
 * }</pre>
 *
 * <p>A handle keeps nothing, and making one calls nobody. A collection exists while it has elements, and a missing one
 * reads as empty. Each call is atomic, and takes 1 to 1,000 elements. The retries of a change are one write. A pop is
 * not retried after an unknown outcome.
 *
 * <p>Every call blocks, and can throw a {@link io.dotkv.client.call.DotKvException}, or the {@link
 * IllegalArgumentException} of a codec. A key that holds something else is refused with the reason {@code WRONG_KIND}.
 *
 * @param <K> the type of keys, which have 1 to 4,000 bytes
 * @param <V> the type of members and values; equal members must have equal bytes
 */
public final class CollectionKeys<K, V> {

    private final AsyncCollectionKeys<K, V> async;

    /** No part of the API. */
    public CollectionKeys(Caller caller, Codec<K> keys, Codec<V> values) {
        this(new AsyncCollectionKeys<>(caller, new KeySettings<>(keys, values), "", false));
    }

    private CollectionKeys(AsyncCollectionKeys<K, V> async) {
        this.async = async;
    }

    /** The same calls without blocking. */
    public AsyncCollectionKeys<K, V> async() {
        return async;
    }

    /** A view whose calls wait for so many replicas. Default: {@link Consistency#DEFAULT}. */
    public CollectionKeys<K, V> withConsistency(Consistency level) {
        return new CollectionKeys<>(async.withConsistency(level));
    }

    /**
     * A view for one write, which can be repeated after an unknown outcome and counts once. Make no other write through
     * it: that can be refused. Default: a random id for each write.
     *
     * @param id 1 to 64 printable ASCII characters
     */
    public CollectionKeys<K, V> withRequestId(String id) {
        return new CollectionKeys<>(async.withRequestId(id));
    }

    /**
     * A view that repeats the write with this id after an unknown outcome, and marks it as a retry. If this attempt is
     * not applied, the outcome stays unknown. A refusal says nothing about the earlier attempts.
     */
    public CollectionKeys<K, V> asRetryOf(String id) {
        return new CollectionKeys<>(async.asRetryOf(id));
    }

    public StoredSet<V> set(K key) {
        return new StoredSet<>(async.set(key));
    }

    /** A hash whose fields are named by text. */
    public StoredHash<String, V> hash(K key) {
        return new StoredHash<>(async.hash(key));
    }

    public <F> StoredHash<F, V> hash(K key, Codec<F> fields) {
        return new StoredHash<>(async.hash(key, fields));
    }

    public StoredSortedSet<V> sortedSet(K key) {
        return new StoredSortedSet<>(async.sortedSet(key));
    }

    public StoredList<V> list(K key) {
        return new StoredList<>(async.list(key));
    }

    public StoredStream<V> stream(K key) {
        return new StoredStream<>(async.stream(key));
    }

    /** Adds to the plain value of a key, as {@code INCRBY} of Redis does, and returns the sum. No value counts as 0. */
    public long increment(K key, long amount) {
        return Blocking.await(async.increment(key, amount));
    }

    /** The kind, size and expiry of what a key holds; empty if it holds nothing. */
    public Optional<StoredInfo> inspect(K key) {
        return Blocking.await(async.inspect(key));
    }

    /** As {@link #inspect}, for the kinds of {@link CollectionKind}. A stream is refused with {@code WRONG_KIND}. */
    public Optional<CollectionInfo> describe(K key) {
        return Blocking.await(async.describe(key));
    }

    /** Lets a key expire after a time, also with elements that are added later. False if it holds nothing. */
    public boolean expire(K key, Duration ttl) {
        return Blocking.await(async.expire(key, ttl));
    }

    /** The same at an instant. One that has passed deletes the key. */
    public boolean expire(K key, Instant time) {
        return Blocking.await(async.expire(key, time));
    }

    /** Removes the expiry of a key. False if it had none. */
    public boolean persist(K key) {
        return Blocking.await(async.persist(key));
    }

    /** Deletes a key, in the same time for any size. False if it held nothing. */
    public boolean delete(K key) {
        return Blocking.await(async.delete(key));
    }

    /** Whether the database of a key has the number of the strict one, so that Redis clients do not see the key. */
    public boolean isHidden(K key) {
        return Blocking.await(async.isHidden(key));
    }

    /** Whether the database of a key is a cache, which evicts keys when it is full. */
    public boolean isInCache(K key) {
        return Blocking.await(async.isInCache(key));
    }

    /** A page of all that a stream or hash stores. The first page has no token. */
    public Page<StoredRecord> readRecords(K key, StoredKind kind, Optional<String> token) {
        return Blocking.await(async.readRecords(key, kind, token));
    }

    /** Writes records, and returns their number. Delete a stream before its first records. */
    public int loadRecords(K key, StoredKind kind, List<StoredRecord> records) {
        return Blocking.await(async.loadRecords(key, kind, records));
    }

    /**
     * Writes bytes into a string that {@link #loadRecords} has begun, and returns the string's length. A gap is filled
     * with zeros. An absent key stays absent, and has the length 0.
     */
    public int loadStringPart(K key, int offset, Bytes part) {
        return Blocking.await(async.loadStringPart(key, offset, part));
    }
}
