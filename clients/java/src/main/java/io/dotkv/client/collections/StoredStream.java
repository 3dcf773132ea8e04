package io.dotkv.client.collections;

import io.dotkv.client.data.StreamEntry;
import io.dotkv.client.internal.Blocking;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Entries in the order of their ids. A stream exists until its key is deleted, also without entries. A trim takes one
 * call for each 10,000 entries.
 *
 * @param <V> the type of the values of fields
 */
public final class StoredStream<V> extends StoredCollection<StreamEntry<V>> {
    private final AsyncStoredStream<V> async;

    StoredStream(AsyncStoredStream<V> async) {
        this.async = async;
    }

    @Override
    public AsyncStoredStream<V> async() {
        return async;
    }

    /** Adds an entry, and returns the id that the node has chosen. It is not retried after an unknown outcome. */
    public String append(Map<String, V> fields) {
        return Blocking.await(async.append(fields));
    }

    /** The same with an id, which must be above the last one. For an empty id, the node chooses. */
    public String append(StreamEntry<V> entry) {
        return Blocking.await(async.append(entry));
    }

    /** Removes entries, and returns how many were there. */
    public int removeAll(Collection<String> ids) {
        return Blocking.await(async.removeAll(ids));
    }

    /** Removes the entries that are not among the newest so many, and returns their number. */
    public long trimToSize(long entries) {
        return Blocking.await(async.trimToSize(entries));
    }

    /** Removes the entries below an id, except late ones that a consumer group still needs. Returns their number. */
    public long trimBelow(String id) {
        return Blocking.await(async.trimBelow(id));
    }

    /** The consumer groups, which Redis clients create and use. A missing key is refused. */
    public List<StreamGroupInfo> groups() {
        return Blocking.await(async.groups());
    }
}
