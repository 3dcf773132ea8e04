package io.dotkv.transfer;

import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.cli.input.TextInput;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.storage.StoredRow;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.data.Page;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the entries of one node's storage without other nodes, and so decodes its rows as a node would. */
record LocalScan(DotKv db, Endpoint node, Bytes prefix, int pageSize) {
    /** @param missing if present, only the keys that it finds */
    Page<DumpEntry> page(Optional<String> after, Optional<MissingWrites> missing) {
        Page<StoredRow> rows = db.admin().storage(node).page(prefix, pageSize, after);
        return new Page<>(
                rows.items().stream()
                        .filter(row -> missing.isEmpty()
                                || missing.get()
                                        .isIn(row, !entry(row).content().large().isEmpty(), this))
                        .map(this::entry)
                        .filter(entry -> !entry.content().isEmpty())
                        .toList(),
                rows.nextToken());
    }

    /** A string with pages in element rows is only named, as a large register. */
    private DumpEntry entry(StoredRow stored) {
        return entry(stored.key(), row(stored).liveAt(System.currentTimeMillis()));
    }

    DumpEntry entry(Bytes key, Row row) {
        return entry(key, row, node);
    }

    /** @param source the node that an error names */
    static DumpEntry entry(Bytes key, Row row, @Nullable Endpoint source) {
        List<Leaf> small = row.leaves().stream()
                .filter(leaf -> {
                    Kind kind = ElementLeaves.kindOf(leaf);
                    return kind == null
                            || kind == Kind.STRING
                            || LargeCollections.heads(row, kind).isEmpty();
                })
                .toList();
        DumpEntry entry = new DumpEntry(key, content(key, small, source));
        return entry.isOnlyCounter() && small.stream().anyMatch(PlainLeaves::isIncrement) ? entry.incremented() : entry;
    }

    /** The stored rows with another prefix, which can be reserved. */
    PageCursor<StoredRow> rows(Bytes others, int rows) {
        return new PageCursor<>(after -> db.admin().storage(node).page(others, rows, after));
    }

    static Row row(StoredRow stored) {
        return new Row(stored.leaves().stream().map(LocalScan::leaf).toList(), DotSet.EMPTY);
    }

    Content<Bytes> content(Bytes key, List<Leaf> leaves) {
        return content(key, leaves, node);
    }

    private static Content<Bytes> content(Bytes key, List<Leaf> leaves, @Nullable Endpoint source) {
        try {
            return content(io.dotkv.kernel.types.Content.of(leaves));
        } catch (MalformedException unknownType) {
            throw new RefusedException(
                    "The key " + TextInput.lenient(key) + " holds what this program cannot read: "
                            + unknownType.getMessage(),
                    ErrorCode.FAILED_PRECONDITION,
                    "UNKNOWN_TYPE",
                    source);
        }
    }

    private static Leaf leaf(StoredRow.Leaf leaf) {
        Dot dot = new Dot(new Actor(leaf.node(), leaf.boot()), leaf.counter());
        return new Leaf(
                dot,
                io.dotkv.kernel.Bytes.wrap(leaf.path().toByteArray()),
                new HybridTime(leaf.hybridTime()),
                io.dotkv.kernel.Bytes.wrap(leaf.payload().toByteArray()),
                leaf.expiresAt().map(Instant::toEpochMilli).orElse(0L),
                leaf.renewedHybridTime() == 0 ? null : new Renewal(dot, new HybridTime(leaf.renewedHybridTime())),
                ExpiryRole.of(leaf.expiryRole()));
    }

    private static Content<Bytes> content(io.dotkv.kernel.types.Content stored) {
        Map<String, Content<Bytes>> map = new LinkedHashMap<>();
        Map<Bytes, Content<Bytes>> rawMap = new LinkedHashMap<>();
        stored.fields()
                .forEach((name, field) -> bytes(name)
                        .text()
                        .ifPresentOrElse(
                                text -> map.put(text, content(field)), () -> rawMap.put(bytes(name), content(field))));
        Map<Bytes, Double> scores = new LinkedHashMap<>();
        stored.sortedSet().forEach(element -> scores.put(bytes(element.name()), element.score()));
        return new Content<>(
                stored.types().stream().map(LocalScan::type).collect(Collectors.toSet()),
                stored.values().stream().map(LocalScan::bytes).toList(),
                stored.lastWrite().map(LocalScan::bytes),
                stored.counter().orElse(0),
                new TreeSet<>(stored.addWinsSet().stream().map(LocalScan::bytes).toList()),
                new TreeSet<>(
                        stored.removeWinsSet().stream().map(LocalScan::bytes).toList()),
                map,
                stored.expiries().stream()
                        .map(expiry -> new Content.Expiry<>(
                                type(expiry.type()),
                                Optional.of(bytes(expiry.element())).filter(element -> !element.isEmpty()),
                                expiry.position(),
                                Instant.ofEpochMilli(expiry.millis())))
                        .toList(),
                rawMap,
                scores,
                stored.list().stream().map(element -> bytes(element.value())).toList(),
                stored.large().stream().map(LocalScan::type).collect(Collectors.toSet()),
                List.of());
    }

    static Bytes bytes(io.dotkv.kernel.Bytes bytes) {
        return Bytes.copyOf(bytes.array());
    }

    private static DataType type(io.dotkv.kernel.types.DataType type) {
        return switch (type) {
            case REGISTER -> DataType.REGISTER;
            case LAST_WRITE -> DataType.LAST_WRITE;
            case COUNTER -> DataType.COUNTER;
            case ADD_WINS_SET -> DataType.SET;
            case REMOVE_WINS_SET -> DataType.REMOVE_WINS_SET;
            case ENABLE_WINS_FLAG -> DataType.FLAG;
            case DISABLE_WINS_FLAG -> DataType.DISABLE_WINS_FLAG;
            case MAP -> DataType.MAP;
            case SORTED_SET -> DataType.SORTED_SET;
            case LIST -> DataType.LIST;
            case STREAM -> TypeNames.STREAM;
        };
    }
}
