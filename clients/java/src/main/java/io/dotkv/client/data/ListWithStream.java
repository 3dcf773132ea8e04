package io.dotkv.client.data;

import java.util.AbstractList;
import java.util.List;

/**
 * The list of a {@link Content}, which also carries the entries of its stream. A record has no state but its
 * components, and a further component would break the record patterns of callers.
 */
final class ListWithStream<V> extends AbstractList<V> {
    private final List<V> values;
    private final List<StreamEntry<V>> entries;

    ListWithStream(List<V> values, List<StreamEntry<V>> entries) {
        this.values = values;
        this.entries = List.copyOf(entries);
    }

    List<StreamEntry<V>> entries() {
        return entries;
    }

    @Override
    public V get(int index) {
        return values.get(index);
    }

    @Override
    public int size() {
        return values.size();
    }
}
