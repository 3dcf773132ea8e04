package io.dotkv.client.collections;

import io.dotkv.client.internal.Blocking;
import java.util.List;
import java.util.Optional;

/**
 * Values that are pushed and popped at both ends. Concurrent pushes are all kept, in one order everywhere. During a
 * fault, both sides can pop the same value. A popped value that the codec refuses is gone nevertheless.
 *
 * @param <V> the type of values
 */
public final class StoredList<V> extends StoredCollection<V> {

    private final AsyncStoredList<V> async;

    StoredList(AsyncStoredList<V> async) {
        this.async = async;
    }

    @Override
    public AsyncStoredList<V> async() {
        return async;
    }

    /** Appends a value, and returns the new size. */
    public long pushBack(V value) {
        return Blocking.await(async.pushBack(value));
    }

    /** Appends values, and returns the new size. */
    public long pushAllBack(List<? extends V> values) {
        return Blocking.await(async.pushAllBack(values));
    }

    /** Prepends a value, and returns the new size. */
    public long pushFront(V value) {
        return Blocking.await(async.pushFront(value));
    }

    /** Prepends each value in turn, so that the last one ends up first, and returns the new size. */
    public long pushAllFront(List<? extends V> values) {
        return Blocking.await(async.pushAllFront(values));
    }

    /** Removes and returns the first value. It does not wait for one. */
    public Optional<V> popFront() {
        return Blocking.await(async.popFront());
    }

    /** Removes and returns up to so many values, the first one first. It stops when they reach 1 MiB. */
    public List<V> popFront(int count) {
        return Blocking.await(async.popFront(count));
    }

    /** Removes and returns the last value. It does not wait for one. */
    public Optional<V> popBack() {
        return Blocking.await(async.popBack());
    }

    /** Removes and returns up to so many values, the last one first. It stops when they reach 1 MiB. */
    public List<V> popBack(int count) {
        return Blocking.await(async.popBack(count));
    }
}
