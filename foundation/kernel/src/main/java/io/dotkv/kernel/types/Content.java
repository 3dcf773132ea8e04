package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.ShownLeaves;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The contents of a key or a map field: a value for each type that has one there. Mostly one type has; when clients
 * have used several at the same place, each is shown, and none has touched the other.
 *
 * @param values of the register, newest first; none when there is none
 * @param lastWrite the value of the last-write register
 * @param counter the sum of the counter
 * @param addWinsSet the elements, ascending; none when there is no set
 * @param removeWinsSet the elements, ascending; none when there is no set
 * @param enableWinsFlag true when it is on; empty when it is off
 * @param disableWinsFlag false when it is off; empty when it is on
 * @param fields of the map, ascending; each of them has something in it
 * @param expiries of the parts here that expire
 * @param sortedSet the elements, in their order
 * @param list the elements, in their order
 * @param stream the records, in their order
 * @param large the collections that have element rows, so that only some of their elements are here. The register is
 *     among them if a string has pages in such rows, and none of its values is here then
 */
public record Content(
        List<Bytes> values,
        Optional<Bytes> lastWrite,
        OptionalLong counter,
        SortedSet<Bytes> addWinsSet,
        SortedSet<Bytes> removeWinsSet,
        Optional<Boolean> enableWinsFlag,
        Optional<Boolean> disableWinsFlag,
        SortedMap<Bytes, Content> fields,
        List<Expiry> expiries,
        List<Element> sortedSet,
        List<Element> list,
        List<Element> stream,
        Set<DataType> large) {
    /**
     * When a part is gone.
     *
     * @param element of a set; else no bytes
     * @param position among the values of the register; else 0
     */
    public record Expiry(DataType type, Bytes element, int position, long millis) {}

    /**
     * The content of a key with these leaves.
     *
     * @throws MalformedException when a leaf is of no type that is known here, or is none of its type
     */
    public static Content of(List<Leaf> stored) throws MalformedException {
        List<Leaf> leaves = StringAssembly.ofInline(ShownLeaves.of(stored));
        Gathered root = new Gathered();
        if (PageLeaves.needRows(leaves) && !PagedString.allIn(leaves).isEmpty()) {
            root.large.add(DataType.REGISTER);
            leaves = leaves.stream().filter(PlainLeaves.among(leaves).negate()).toList();
        }
        boolean hasPlainValue = PlainValue.isRegister(leaves);
        for (Leaf leaf : PlainValue.withFieldsSummed(hasPlainValue ? PlainValue.summed(leaves) : leaves)) {
            if (LargeCollections.headOf(leaf) != null) {
                root.large.addAll(largeIn(List.of(leaf)));
                continue;
            }
            LeafPath path = LeafPath.of(leaf.path());
            Gathered at = root;
            for (Bytes field : path.place().fields()) {
                at = at.fields.computeIfAbsent(field, _ -> new Gathered());
            }
            at.add(path, leaf);
        }
        return root.content();
    }

    /** The same as a part of a large collection. */
    public Content asPartOf(DataType collection) {
        return new Content(
                values,
                lastWrite,
                counter,
                addWinsSet,
                removeWinsSet,
                enableWinsFlag,
                disableWinsFlag,
                fields,
                expiries,
                sortedSet,
                list,
                stream,
                Set.of(collection));
    }

    /** The large collections of a key with these leaves. */
    public static List<DataType> largeIn(List<Leaf> leaves) {
        return leaves.stream()
                .map(LargeCollections::headOf)
                .filter(kind -> kind != null && kind != Kind.STRING)
                .map(ElementLeaves::typeOf)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * The types that some of these leaves of a key are of, beside its plain value; those that are not known here are
     * left out. Costs a look at each leaf.
     */
    public static List<DataType> typesIn(List<Leaf> leaves) {
        Set<DataType> types = EnumSet.noneOf(DataType.class);
        types.addAll(largeIn(leaves));
        for (Leaf leaf : leaves) {
            if (leaf.path().equals(PlainLeaves.DECIMAL)) {
                types.add(DataType.COUNTER);
            }
            for (DataType type : DataType.values()) {
                if (!leaf.path().isEmpty() && leaf.path().array()[0] == type.code()) {
                    types.add(type);
                }
            }
        }
        return List.copyOf(types);
    }

    /** Whether nothing is here. */
    public boolean isEmpty() {
        return types().isEmpty();
    }

    /** The types that have something here, in the order of their declaration. */
    public List<DataType> types() {
        List<DataType> types = new ArrayList<>();
        for (DataType type : DataType.values()) {
            if (has(type) || large.contains(type)) {
                types.add(type);
            }
        }
        return types;
    }

    private boolean has(DataType type) {
        return switch (type) {
            case REGISTER -> !values.isEmpty();
            case LAST_WRITE -> lastWrite.isPresent();
            case COUNTER -> counter.isPresent();
            case ADD_WINS_SET -> !addWinsSet.isEmpty();
            case REMOVE_WINS_SET -> !removeWinsSet.isEmpty();
            case ENABLE_WINS_FLAG -> enableWinsFlag.isPresent();
            case DISABLE_WINS_FLAG -> disableWinsFlag.isPresent();
            case MAP -> !fields.isEmpty();
            case SORTED_SET -> !sortedSet.isEmpty();
            case LIST -> !list.isEmpty();
            case STREAM -> !stream.isEmpty();
        };
    }

    /** The leaves of one place, by type. */
    private static final class Gathered {
        private final Map<DataType, List<Leaf>> leaves = new EnumMap<>(DataType.class);
        private final SortedSet<Bytes> added = new TreeSet<>();
        private final SortedSet<Bytes> addedUnlessRemoved = new TreeSet<>();
        private final SortedSet<Bytes> removed = new TreeSet<>();
        private final SortedMap<Bytes, Gathered> fields = new TreeMap<>();
        private final Set<DataType> large = EnumSet.noneOf(DataType.class);

        /** By type, and by element or value: the latest expiry of its leaves. */
        private final Map<DataType, Map<Bytes, Long>> ends = new EnumMap<>(DataType.class);

        void add(LeafPath path, Leaf leaf) throws MalformedException {
            DataType type = path.place().type();
            boolean isOrdered = type.isOrdered();
            if (isOrdered && !path.place().fields().isEmpty()) {
                throw new MalformedException("a sorted set or a list inside a map");
            }
            ends.computeIfAbsent(type, _ -> new LinkedHashMap<>())
                    .merge(
                            type == DataType.REGISTER ? leaf.payload() : isOrdered ? Bytes.EMPTY : path.element(),
                            leaf.expiresMillis(),
                            (one, other) -> one == 0 || other == 0 ? 0 : Math.max(one, other));
            switch (path.place().type()) {
                case ADD_WINS_SET -> added.add(path.element());
                case REMOVE_WINS_SET ->
                    (RemoveWinsSet.isAdded(leaf) ? addedUnlessRemoved : removed).add(path.element());
                case REGISTER,
                        LAST_WRITE,
                        COUNTER,
                        ENABLE_WINS_FLAG,
                        DISABLE_WINS_FLAG,
                        MAP,
                        SORTED_SET,
                        LIST,
                        STREAM ->
                    leaves.computeIfAbsent(path.place().type(), _ -> new ArrayList<>())
                            .add(leaf);
            }
        }

        Content content() throws MalformedException {
            addedUnlessRemoved.removeAll(removed);
            SortedMap<Bytes, Content> contents = new TreeMap<>();
            for (Map.Entry<Bytes, Gathered> field : fields.entrySet()) {
                Content content = field.getValue().content();
                if (!content.isEmpty()) {
                    contents.put(field.getKey(), content);
                }
            }
            List<Leaf> lastWrites = of(DataType.LAST_WRITE);
            List<Leaf> counts = of(DataType.COUNTER);
            return new Content(
                    RegisterTypes.values(of(DataType.REGISTER)),
                    lastWrites.isEmpty() ? Optional.empty() : Optional.of(RegisterTypes.lastWrite(lastWrites)),
                    counts.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Counter.value(0, counts)),
                    added,
                    addedUnlessRemoved,
                    of(DataType.ENABLE_WINS_FLAG).isEmpty() ? Optional.empty() : Optional.of(true),
                    of(DataType.DISABLE_WINS_FLAG).isEmpty() ? Optional.empty() : Optional.of(false),
                    contents,
                    expiries(),
                    ordered(Kind.SORTED_SET),
                    ordered(Kind.LIST),
                    ordered(Kind.STREAM),
                    large);
        }

        private List<Element> ordered(Kind kind) {
            List<Leaf> all = of(ElementLeaves.typeOf(kind));
            return all.isEmpty()
                    ? List.of()
                    : ElementLeaves.byName(kind, all).values().stream()
                            .map(some -> ElementLeaves.element(kind, some))
                            .sorted(Comparator.comparing(Element::order))
                            .toList();
        }

        private List<Expiry> expiries() {
            List<Expiry> expiries = new ArrayList<>();
            List<Bytes> values = RegisterTypes.values(of(DataType.REGISTER));
            ends.forEach((type, parts) -> parts.forEach((part, latest) -> {
                long millis = type == DataType.LAST_WRITE
                        ? Collections.min(of(type), Leaf.NEWEST_FIRST).expiresMillis()
                        : latest;
                if (millis != 0) {
                    expiries.add(
                            type == DataType.REGISTER
                                    ? new Expiry(type, Bytes.EMPTY, values.indexOf(part), millis)
                                    : new Expiry(type, part, 0, millis));
                }
            }));
            return expiries;
        }

        private List<Leaf> of(DataType type) {
            return leaves.getOrDefault(type, List.of());
        }
    }
}
