package io.dotkv.client.types;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.KeySettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Counters, sets, flags, registers and maps under ordinary keys. Immutable; any thread.
 *
 * <pre>{@code
 * db.types().add("views", 1);
 * long views = db.types().counter("views");
 * }</pre>
 *
 * <p>Counters and add-wins sets have calls of their own. {@link #update} and {@link #read} reach all types. The retries
 * of a change are one write, so an addition counts once.
 *
 * <p>Every call blocks, and can throw a {@link DotKvException}, or the {@link IllegalArgumentException} of a codec.
 *
 * @param <K> the type of keys, which have 1 to 4,096 bytes
 * @param <V> the type of elements and of the values of registers; equal elements must have equal bytes
 */
public final class Types<K, V> {
    private final AsyncTypes<K, V> async;

    /** No part of the API. */
    public Types(Caller caller, Codec<K> keys, Codec<V> values) {
        this(new AsyncTypes<>(caller, new KeySettings<>(keys, values)));
    }

    private Types(AsyncTypes<K, V> async) {
        this.async = async;
    }

    /** The same calls without blocking. */
    public AsyncTypes<K, V> async() {
        return async;
    }

    /** A view whose calls wait for so many replicas. Default: {@link Consistency#DEFAULT}. */
    public Types<K, V> withConsistency(Consistency level) {
        return new Types<>(async.withConsistency(level));
    }

    /**
     * A view in which other nodes may keep a write for replicas that cannot be reached, and count in their place. Reads
     * can miss such a write until it is delivered. Default: the setting of the node, normally false.
     */
    public Types<K, V> withSloppyQuorum(boolean isSloppy) {
        return new Types<>(async.withSloppyQuorum(isSloppy));
    }

    /** Adds to the counter of a key. A negative amount subtracts. */
    public UpdateResult add(K key, long amount) {
        return Blocking.await(async.add(key, amount));
    }

    /** The counter of a key; 0 if it has none. */
    public long counter(K key) {
        return Blocking.await(async.counter(key));
    }

    /** Adds an element to the add-wins set of a key. */
    public UpdateResult addElement(K key, V element) {
        return Blocking.await(async.addElement(key, element));
    }

    /** Removes an element from the add-wins set of a key. */
    public UpdateResult removeElement(K key, V element) {
        return Blocking.await(async.removeElement(key, element));
    }

    /** The add-wins set of a key; empty if it has none. */
    public Set<V> elements(K key) {
        return Blocking.await(async.elements(key));
    }

    /**
     * Makes one or more changes under a key, all or none.
     *
     * @param changes runs once, on this thread, before anything is sent
     */
    public UpdateResult update(K key, Consumer<? super Change<V>> changes) {
        return Blocking.await(async.update(key, changes));
    }

    /** An update with an expiry or a request id. */
    public UpdateResult update(K key, Consumer<? super Change<V>> changes, UpdateOptions options) {
        return Blocking.await(async.update(key, changes, options));
    }

    /**
     * Everything under a key: its data types, and its plain values. It is refused with the reason {@code
     * ANSWER_TOO_LARGE} if the key has a large collection of more than 10,000 elements.
     */
    public ReadResult<V> read(K key) {
        return Blocking.await(async.read(key));
    }

    /**
     * The same for a key of any size, page by page. The pages do not form a snapshot.
     *
     * @param after the {@link ContentPage#nextToken} of the page before; empty for the first
     */
    public ContentPage<V> readPage(K key, Optional<String> after) {
        return Blocking.await(async.readPage(key, after));
    }

    /**
     * The union, intersection or difference of the add-wins sets of 1 to 100 keys. They are read at different moments,
     * and nothing is stored.
     */
    public Set<V> combine(SetOperation operation, List<? extends K> keys) {
        return Blocking.await(async.combine(operation, keys));
    }

    /** As {@link #combine}, also for remove-wins sets. */
    public Set<V> combineSets(SetOperation operation, List<SetOperand<K>> sets) {
        return Blocking.await(async.combineSets(operation, sets));
    }
}
