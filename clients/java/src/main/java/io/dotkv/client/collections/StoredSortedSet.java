package io.dotkv.client.collections;

import io.dotkv.client.internal.Blocking;
import java.util.Collection;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Distinct members, ordered by their scores and then by their bytes. {@link #stream(ElementRange)} reads ranges by
 * score and by rank.
 *
 * @param <V> the type of members
 */
public final class StoredSortedSet<V> extends StoredCollection<Scored<V>> {

    private final AsyncStoredSortedSet<V> async;

    StoredSortedSet(AsyncStoredSortedSet<V> async) {
        this.async = async;
    }

    @Override
    public AsyncStoredSortedSet<V> async() {
        return async;
    }

    /** Adds a member, or changes its score. True if it is new. */
    public boolean add(V member, double score) {
        return Blocking.await(async.add(member, score));
    }

    /** Adds members or changes their scores, and returns how many are new. */
    public int addAll(Collection<Scored<V>> elements) {
        return Blocking.await(async.addAll(elements));
    }

    /** Adds to a score, or to 0 for a missing member, and returns the sum. */
    public double increment(V member, double amount) {
        return Blocking.await(async.increment(member, amount));
    }

    /** Removes a member. True if it was there. */
    public boolean remove(V member) {
        return Blocking.await(async.remove(member));
    }

    /** Removes members, and returns how many were there. */
    public int removeAll(Collection<? extends V> members) {
        return Blocking.await(async.removeAll(members));
    }

    /** Empty for a missing member. */
    public OptionalDouble score(V member) {
        return Blocking.await(async.score(member));
    }

    /** The number of elements before a member; empty if it is missing. */
    public OptionalLong rank(V member) {
        return Blocking.await(async.rank(member));
    }

    /** The same, counted from the highest score. */
    public OptionalLong reverseRank(V member) {
        return Blocking.await(async.reverseRank(member));
    }

    /** Removes and returns up to so many elements, the lowest first. It stops when they reach 1 MiB. */
    public List<Scored<V>> popMin(int count) {
        return Blocking.await(async.popMin(count));
    }

    /** The same, the highest first. */
    public List<Scored<V>> popMax(int count) {
        return Blocking.await(async.popMax(count));
    }
}
