package io.dotkv.transfer;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.AsyncCollectionKeys;
import io.dotkv.client.collections.AsyncStoredHash;
import io.dotkv.client.collections.AsyncStoredList;
import io.dotkv.client.collections.Scored;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Plans the calls of the collections API that write one key. An import writes all collections with it. A load writes
 * large collections, sorted sets, lists, and the elements whose names an update refuses; loading the same entry again
 * changes nothing. One thread.
 */
public final class CollectionWriter {
    /** The types that can be large. */
    static final Set<DataType> TYPES =
            Set.of(DataType.SET, DataType.MAP, DataType.SORTED_SET, DataType.LIST, TypeNames.STREAM);

    static final long CALL_BYTES = 512 << 10;

    private final AsyncCollectionKeys<Bytes, Bytes> collections;
    private final Bytes key;
    private final List<Supplier<CompletionStage<?>>> calls = new ArrayList<>();

    public CollectionWriter(AsyncCollectionKeys<Bytes, Bytes> collections, Bytes key) {
        this.collections = collections;
        this.key = key;
    }

    /** Whether a content has something that updates cannot write. */
    static boolean isNeededFor(Content<Bytes> content) {
        return content.has(DataType.SORTED_SET)
                || content.has(DataType.LIST)
                || content.has(TypeNames.STREAM)
                || !otherElements(content).isEmpty()
                || !otherFields(content).isEmpty();
    }

    /** What was planned, in order. */
    public List<Supplier<CompletionStage<?>>> calls() {
        return calls;
    }

    /** Changes what updates cannot, of the types that are wanted. */
    void change(Content<Bytes> present, Content<Bytes> wanted) {
        if (wanted.has(DataType.SORTED_SET)) {
            Set<Bytes> gone = Sets.difference(
                    present.sortedSet().keySet(), wanted.sortedSet().keySet());
            inBatches(gone, Bytes::size, collections.sortedSet(key)::removeAll);
            score(Maps.filterEntries(
                    wanted.sortedSet(),
                    each -> !each.getValue().equals(present.sortedSet().get(each.getKey()))));
        }
        if (wanted.has(DataType.LIST) && !wanted.list().equals(present.list())) {
            if (!present.list().isEmpty()) {
                calls.add(() -> popAll(collections.list(key)));
            }
            append(wanted.list());
        }
        if (wanted.has(DataType.SET)) {
            inBatches(
                    Sets.difference(otherElements(present), wanted.set()),
                    Bytes::size,
                    collections.set(key)::removeAll);
            addMembers(Sets.difference(otherElements(wanted), present.set()));
        }
        if (wanted.has(DataType.MAP)) {
            Map<Bytes, Content<Bytes>> before = otherFields(present);
            Map<Bytes, Content<Bytes>> after = otherFields(wanted);
            inBatches(Sets.difference(before.keySet(), after.keySet()), Bytes::size, hash()::removeAll);
            put(Maps.filterEntries(after, each -> !each.getValue().equals(before.get(each.getKey()))));
        }
        if (!calls.isEmpty()) {
            expire(expiryOf(wanted));
        }
    }

    /**
     * Adds a part of a large collection.
     *
     * @param isLeftOut the elements and fields that updates write
     */
    void add(Content<Bytes> elements, DumpEntry.Part part, Predicate<Bytes> isLeftOut) {
        score(elements.sortedSet());
        load(StoredKind.STREAM, part.records());
        addMembers(Sets.filter(elements.set(), name -> !isLeftOut.test(name)));
        put(Maps.filterKeys(Contents.fields(elements), name -> !isLeftOut.test(name)));
        if (elements.has(DataType.LIST)) {
            calls.add(
                    () -> collections.list(key).size().thenCompose(size -> push(elements.list(), part.offset(), size)));
        }
        expire(part.expiresAt());
    }

    /** An earlier load can have pushed some of the values. */
    private CompletionStage<?> push(List<Bytes> values, long offset, long size) {
        if (size < offset) {
            throw new RefusedException(
                    "The list has " + size + " elements, and this line continues it after " + offset
                            + ". Load its lines in order, from the one with offset 0.",
                    ErrorCode.FAILED_PRECONDITION,
                    "CHANGE_IMPOSSIBLE",
                    null);
        }
        CollectionWriter rest = new CollectionWriter(collections, key);
        rest.append(values.subList((int) Math.min(values.size(), size - offset), values.size()));
        return EntryWriter.inOrder(rest.calls, Supplier::get);
    }

    private static CompletionStage<?> popAll(AsyncStoredList<Bytes> list) {
        return list.popFront(ElementBatches.MAX_ELEMENTS)
                .thenCompose(popped -> popped.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : popAll(list).thenApply(_ -> true));
    }

    public void load(StoredKind kind, List<StoredRecord> records) {
        inBatches(records, StoredRecord::sizeBytes, batch -> collections.loadRecords(key, kind, batch));
    }

    /** Writes fields of a hash that have an expiry, and either a value or a counter. */
    void putExpiring(Map<Bytes, Content<Bytes>> fields) {
        List<StoredRecord> values = new ArrayList<>();
        Map<Bytes, Content<Bytes>> counters = new LinkedHashMap<>();
        fields.forEach((name, field) -> {
            if (field.has(DataType.COUNTER)) {
                counters.put(name, field);
            } else {
                values.add(StoredRecord.field(
                        name,
                        field.lastWrite().orElseThrow(),
                        field.expiries().getFirst().expiresAt()));
            }
        });
        load(StoredKind.HASH, values);
        put(counters);
        counters.forEach((name, field) -> calls.add(
                () -> hash().expire(List.of(name), field.expiries().getFirst().expiresAt())));
    }

    public void addMembers(Collection<Bytes> members) {
        inBatches(members, Bytes::size, collections.set(key)::addAll);
    }

    public void append(List<Bytes> values) {
        inBatches(values, Bytes::size, collections.list(key)::pushAllBack);
    }

    public void putValues(Map<Bytes, Bytes> values) {
        inBatches(
                values.keySet(),
                name -> name.size() + values.getOrDefault(name, Bytes.EMPTY).size(),
                names -> hash().putAll(Maps.toMap(names, name -> values.getOrDefault(name, Bytes.EMPTY))));
    }

    public void score(Map<Bytes, Double> scores) {
        inBatches(
                scores.entrySet().stream()
                        .map(each -> new Scored<>(each.getKey(), each.getValue()))
                        .toList(),
                each -> each.member().size(),
                collections.sortedSet(key)::addAll);
    }

    /** A field of a hash is a value and a counter. */
    private void put(Map<Bytes, Content<Bytes>> fields) {
        Map<Bytes, Bytes> values = new LinkedHashMap<>();
        fields.forEach((name, field) -> {
            if (field.isEmpty()
                    || !Set.of(DataType.LAST_WRITE, DataType.COUNTER).containsAll(field.types())) {
                throw new RefusedException(
                        "A field whose name is empty, binary or longer than " + ContentChanges.MAX_NAME_BYTES
                                + " bytes holds only a lastWrite and a counter.",
                        ErrorCode.INVALID_ARGUMENT,
                        "INVALID_REQUEST",
                        null);
            }
            field.lastWrite().ifPresent(value -> values.put(name, value));
        });
        inBatches(Sets.difference(fields.keySet(), values.keySet()), Bytes::size, hash()::removeAll);
        putValues(values);
        fields.forEach((name, field) -> {
            if (field.has(DataType.COUNTER)) {
                calls.add(() -> hash().increment(name, field.counter()));
            }
        });
    }

    private AsyncStoredHash<Bytes, Bytes> hash() {
        return collections.hash(key, Codec.binary());
    }

    private void expire(Optional<Instant> time) {
        time.ifPresent(at -> calls.add(() -> collections.expire(key, at)));
    }

    /** The elements that updates cannot write have the expiry of their key. */
    private static Optional<Instant> expiryOf(Content<Bytes> content) {
        Stream<Content.Expiry<Bytes>> own = content.expiries().stream()
                .filter(expiry -> TYPES.contains(expiry.type())
                        && expiry.type() != TypeNames.STREAM
                        && expiry.element().filter(Contents::isUpdatable).isEmpty());
        return Stream.concat(own, otherFields(content).values().stream().flatMap(field -> field.expiries().stream()))
                .map(Content.Expiry::expiresAt)
                .max(Comparator.naturalOrder());
    }

    private static Set<Bytes> otherElements(Content<Bytes> content) {
        return Sets.filter(content.set(), element -> !Contents.isUpdatable(element));
    }

    private static Map<Bytes, Content<Bytes>> otherFields(Content<Bytes> content) {
        return Maps.filterKeys(
                Contents.fields(content),
                name -> !Contents.isUpdatable(name) || name.text().isEmpty());
    }

    private <T> void inBatches(
            Collection<T> items, ToLongFunction<T> sizeBytes, Function<List<T>, CompletionStage<?>> call) {
        ElementBatches.of(items, sizeBytes, CALL_BYTES).forEach(batch -> calls.add(() -> call.apply(batch)));
    }
}
