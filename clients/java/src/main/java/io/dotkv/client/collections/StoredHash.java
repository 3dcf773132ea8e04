package io.dotkv.client.collections;

import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * Fields with a value each. Of concurrent puts the newest wins, and concurrent increments add up.
 *
 * @param <F> the type of the names of fields
 * @param <V> the type of values
 */
public final class StoredHash<F, V> extends StoredCollection<Map.Entry<F, V>> {

    private final AsyncStoredHash<F, V> async;

    StoredHash(AsyncStoredHash<F, V> async) {
        this.async = async;
    }

    @Override
    public AsyncStoredHash<F, V> async() {
        return async;
    }

    /** Writes a field. True if it is new. */
    public boolean put(F field, V value) {
        return Blocking.await(async.put(field, value));
    }

    /** Writes fields, and returns how many are new. */
    public int putAll(Map<? extends F, ? extends V> fields) {
        return Blocking.await(async.putAll(fields));
    }

    public Optional<V> get(F field) {
        return Blocking.await(async.get(field));
    }

    /** Those of these fields that exist, in this order. */
    public Map<F, V> getAll(Collection<? extends F> fields) {
        return Blocking.await(async.getAll(fields));
    }

    /** Removes a field. True if it was there. */
    public boolean remove(F field) {
        return Blocking.await(async.remove(field));
    }

    /** Removes fields, and returns how many were there. */
    public int removeAll(Collection<? extends F> fields) {
        return Blocking.await(async.removeAll(fields));
    }

    /** Adds to a value that is an integer in decimal, or to 0 for a missing field, and returns the sum. */
    public long increment(F field, long amount) {
        return Blocking.await(async.increment(field, amount));
    }

    /** Lets fields expire after a time, and returns how many were there. A put removes the expiry of its field. */
    public int expire(Collection<? extends F> fields, Duration ttl) {
        return Blocking.await(async.expire(fields, ttl));
    }

    /** The same at an instant. One that has passed removes the fields. */
    public int expire(Collection<? extends F> fields, Instant time) {
        return Blocking.await(async.expire(fields, time));
    }

    /** Removes the expiry of fields, and returns how many had one. */
    public int persist(Collection<? extends F> fields) {
        return Blocking.await(async.persist(fields));
    }

    /** One page of fields with their expiries. */
    public Page<HashField<F, V>> fieldPage(ElementRange range) {
        return Blocking.await(async.fieldPage(range));
    }
}
