package io.dotkv.client.data;

import java.time.Instant;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Everything under a key or in a field of a map. A type that is not there has its initial value, such as 0 or an empty
 * set.
 *
 * @param <V> the type of values and elements
 * @param types the types that are there
 * @param register the plain values of a key, or the multi-value register of a field; newest first
 * @param lastWrite the value of the last-writer-wins register
 * @param counter the sum of the counter, limited to the range of {@code long}
 * @param set the add-wins set: the elements that are UTF-8 in byte order, then the others in byte order
 * @param removeWinsSet the remove-wins set, in the same order
 * @param map the fields of the map that are not empty, by name
 * @param expiries the parts that expire; the fields of the map have their own
 * @param rawMap the fields of the map whose names are not UTF-8
 * @param sortedSet the scores of the elements of the sorted set, in ascending order
 * @param list the values of the list
 * @param large the large collections, of which this has only some elements, or none. Only feeds and paged reads name
 *     any
 * @param positions one for each value of a part of a large list. The list is in their order
 */
public record Content<V>(
        Set<DataType> types,
        List<V> register,
        Optional<V> lastWrite,
        long counter,
        Set<V> set,
        Set<V> removeWinsSet,
        Map<String, Content<V>> map,
        List<Expiry<V>> expiries,
        Map<Bytes, Content<V>> rawMap,
        Map<V, Double> sortedSet,
        List<V> list,
        Set<DataType> large,
        List<Bytes> positions) {

    /** A content with only the types that {@code update} writes. */
    public Content(
            Set<DataType> types,
            List<V> register,
            Optional<V> lastWrite,
            long counter,
            Set<V> set,
            Set<V> removeWinsSet,
            Map<String, Content<V>> map,
            List<Expiry<V>> expiries) {
        this(
                types,
                register,
                lastWrite,
                counter,
                set,
                removeWinsSet,
                map,
                expiries,
                Map.of(),
                Map.of(),
                List.of(),
                Set.of(),
                List.of());
    }

    /**
     * When one part expires.
     *
     * @param <V> the type of elements
     * @param type the type of the part
     * @param element which element, if the part is in a set. A sorted set and a list expire as a whole
     * @param position the index of the value, if the part is in a multi-value register; otherwise 0
     * @param expiresAt from then on the part is not returned; of a counter, the time of its last share
     */
    public record Expiry<V>(DataType type, Optional<V> element, int position, Instant expiresAt) {}

    /** The content of a key or field that has nothing. */
    public static <V> Content<V> empty() {
        return new Content<>(Set.of(), List.of(), Optional.empty(), 0, Set.of(), Set.of(), Map.of(), List.of());
    }

    /** The content of a key that has these plain values, newest first, and nothing else. */
    public static <V> Content<V> ofValues(List<V> values) {
        return values.isEmpty()
                ? empty()
                : new Content<>(
                        Set.of(DataType.REGISTER),
                        List.copyOf(values),
                        Optional.empty(),
                        0,
                        Set.of(),
                        Set.of(),
                        Map.of(),
                        List.of());
    }

    /** The same with a stream of these entries. Among the types, a stream is {@link DataType#UNKNOWN}. */
    public Content<V> withStream(List<StreamEntry<V>> entries) {
        Set<DataType> all = EnumSet.of(DataType.UNKNOWN);
        all.addAll(types);
        return new Content<>(
                Collections.unmodifiableSet(all),
                register,
                lastWrite,
                counter,
                set,
                removeWinsSet,
                map,
                expiries,
                rawMap,
                sortedSet,
                new ListWithStream<>(list, entries),
                large,
                positions);
    }

    /** The entries of the stream, in the order of their ids. They are no component, so {@code equals} ignores them. */
    public List<StreamEntry<V>> stream() {
        return list instanceof ListWithStream<V> carrier ? carrier.entries() : List.of();
    }

    /** Whether no type is there. */
    public boolean isEmpty() {
        return types.isEmpty();
    }

    /** Whether this type is there. That tells a counter at 0 from none. */
    public boolean has(DataType type) {
        return types.contains(type);
    }

    /** Whether the enable-wins flag is on. It is initially off. */
    public boolean flag() {
        return has(DataType.FLAG);
    }

    /** Whether the disable-wins flag is on. It is initially on. */
    public boolean disableWinsFlag() {
        return !has(DataType.DISABLE_WINS_FLAG);
    }

    /** The content of a field of the map, which is empty if there is no such field. */
    public Content<V> field(String name) {
        return map.getOrDefault(name, empty());
    }
}
