package io.dotkv.client.collections;

import io.dotkv.client.internal.Blocking;
import java.util.Collection;

/**
 * A set of distinct members. An addition wins over a concurrent removal.
 *
 * @param <V> the type of members
 */
public final class StoredSet<V> extends StoredCollection<V> {

    private final AsyncStoredSet<V> async;

    StoredSet(AsyncStoredSet<V> async) {
        this.async = async;
    }

    @Override
    public AsyncStoredSet<V> async() {
        return async;
    }

    /** Adds a member. True if it is new. */
    public boolean add(V member) {
        return Blocking.await(async.add(member));
    }

    /** Adds members, and returns how many are new. */
    public int addAll(Collection<? extends V> members) {
        return Blocking.await(async.addAll(members));
    }

    /** Removes a member. True if it was there. */
    public boolean remove(V member) {
        return Blocking.await(async.remove(member));
    }

    /** Removes members, and returns how many were there. */
    public int removeAll(Collection<? extends V> members) {
        return Blocking.await(async.removeAll(members));
    }

    public boolean contains(V member) {
        return Blocking.await(async.contains(member));
    }
}
