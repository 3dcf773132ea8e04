package io.dotkv.transfer;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Makes and divides contents. */
final class Contents {

    /** Of a line with records of a stream. */
    static final Content<Bytes> STREAM = new Content<>(
            Set.of(TypeNames.STREAM), List.of(), Optional.empty(), 0, Set.of(), Set.of(), Map.of(), List.of());

    private Contents() {}

    static Content<Bytes> ofList(List<Bytes> values) {
        return new Content<>(
                Set.of(DataType.LIST),
                List.of(),
                Optional.empty(),
                0,
                Set.of(),
                Set.of(),
                Map.of(),
                List.of(),
                Map.of(),
                Map.of(),
                values,
                Set.of(),
                List.of());
    }

    /** Without the large collections, of which it is to have no elements. */
    static Content<Bytes> withoutLarge(Content<Bytes> all) {
        return new Content<>(
                Sets.difference(all.types(), all.large()),
                all.register(),
                all.lastWrite(),
                all.counter(),
                all.set(),
                all.removeWinsSet(),
                all.map(),
                all.expiries(),
                all.rawMap(),
                all.sortedSet(),
                all.list(),
                Set.of(),
                List.of());
    }

    /** What updates can write, of the elements and fields with these names. */
    static Content<Bytes> forUpdates(Content<Bytes> all, Predicate<Bytes> names) {
        return new Content<>(
                all.types(),
                all.register(),
                all.lastWrite(),
                all.counter(),
                new LinkedHashSet<>(Sets.filter(all.set(), names::test)),
                all.removeWinsSet(),
                new LinkedHashMap<>(Maps.filterKeys(all.map(), name -> names.test(Bytes.of(name)))),
                all.expiries());
    }

    /** All fields of its map. */
    static Map<Bytes, Content<Bytes>> fields(Content<Bytes> content) {
        Map<Bytes, Content<Bytes>> fields = new LinkedHashMap<>();
        content.map().forEach((name, field) -> fields.put(Bytes.of(name), field));
        fields.putAll(content.rawMap());
        return fields;
    }

    /** Whether an update takes it as an element of a set. */
    static boolean isUpdatable(Bytes element) {
        return !element.isEmpty() && element.size() <= ContentChanges.MAX_NAME_BYTES;
    }
}
