package io.dotkv.transfer;

import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.transfer.KeyPart;
import io.dotkv.client.admin.transfer.TransferAdmin;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.collections.StoredInfo;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.DataType;
import io.dotkv.commands.rdb.SpooledElements;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads ordinary keys as Redis clients see them: one kind of each, with all its elements. One thread. */
record RedisView(DotKv db, Consistency level) {

    private static final Set<DataType> OF_FIELDS = Set.of(DataType.LAST_WRITE, DataType.COUNTER);

    /** Takes a key. */
    interface Values {
        /** @param key with the prefix of its database */
        void take(Bytes key, Kind kind, long expiresMillis, Iterable<Element> elements);
    }

    /** The kinds that the types of a content stand for. A type that Redis lacks has none. */
    private static Optional<StoredKind> kindOf(DataType type) {
        return Optional.ofNullable(
                switch (type) {
                    case REGISTER, COUNTER -> StoredKind.STRING;
                    case SET -> StoredKind.SET;
                    case MAP -> StoredKind.HASH;
                    case SORTED_SET -> StoredKind.SORTED_SET;
                    case LIST -> StoredKind.LIST;
                    default -> type == TypeNames.STREAM ? StoredKind.STREAM : null;
                });
    }

    /** Whether Redis clients see all types of a key. */
    static boolean showsAll(DumpEntry entry) {
        List<Optional<StoredKind>> kinds = entry.content().types().stream()
                .map(RedisView::kindOf)
                .distinct()
                .toList();
        return kinds.size() == 1
                && kinds.getFirst().isPresent()
                && isReadable(entry)
                && Contents.fields(entry.content()).values().stream()
                        .allMatch(field -> OF_FIELDS.containsAll(field.types()));
    }

    /** A key whose name is too long for Redis commands can have only a plain value. */
    static boolean isReadable(DumpEntry entry) {
        return isPlain(entry) || entry.name().size() <= Key.MAX_STRICT_BYTES;
    }

    /** Whether the scan has given all that is needed. */
    private static boolean isPlain(DumpEntry entry) {
        return !entry.hasTypes()
                && entry.content().large().isEmpty()
                && entry.plainValues().size() == 1;
    }

    /** Reads the keys that a scan has found. One that is gone by now is left out. */
    void read(List<DumpEntry> scanned, Values values) throws IOException {
        List<KeyPart> starts = new ArrayList<>();
        for (DumpEntry entry : scanned) {
            if (isPlain(entry)) {
                values.take(
                        entry.key(),
                        Kind.STRING,
                        entry.expiryOfValue(0).map(Instant::toEpochMilli).orElse(0L),
                        List.of(Element.field(
                                io.dotkv.kernel.Bytes.EMPTY,
                                RecordCodec.stored(entry.plainValues().getFirst()))));
            } else if (entry.hasLargeString() && presentKind(entry.key()).equals(Optional.of(StoredKind.STRING))) {
                readString(entry.key(), values);
            } else if (entry.name().size() <= Key.MAX_STRICT_BYTES) {
                List<StoredKind> kinds = entry.content().types().stream()
                        .flatMap(type -> kindOf(type).stream())
                        .distinct()
                        .toList();
                (kinds.size() > 1 ? presentKind(entry.key()) : kinds.stream().findFirst())
                        .ifPresent(kind -> starts.add(KeyPart.start(entry.key(), kind)));
            }
        }
        for (int done = 0; done < starts.size(); ) {
            for (KeyPart first :
                    readAfter(starts.subList(done, Math.min(starts.size(), done + TransferAdmin.MAX_KEYS)))) {
                done++;
                if (!readRest(first, values)) {
                    readAnew(first.key(), values);
                }
            }
        }
    }

    /** Reads a string in parts. The read begins again if the string shrinks or goes, so no beginning passes for all. */
    void readString(Bytes key, Values values) throws IOException {
        KeyPart start = new KeyPart(key, StoredKind.STRING, List.of(), 0, LocalScan.bytes(StringParts.FIRST_CURSOR));
        KeyPart first;
        do {
            first = readAfter(List.of(start)).getFirst();
        } while (!first.records().isEmpty() && !readRest(first, values));
    }

    private Optional<StoredKind> presentKind(Bytes key) {
        return db.collections(Codec.binary(), Codec.binary())
                .withConsistency(level)
                .inspect(key)
                .map(StoredInfo::kind);
    }

    private List<KeyPart> readAfter(List<KeyPart> parts) {
        return db.admin().transfer().readAfter(parts, level);
    }

    /** The key may have got another kind since the scan. */
    private void readAnew(Bytes key, Values values) throws IOException {
        Optional<StoredKind> kind = presentKind(key);
        if (kind.isPresent()) {
            var _ = readRest(readAfter(List.of(KeyPart.start(key, kind.get()))).getFirst(), values);
        }
    }

    /** False if the key has no elements, or a string lacks its last part. */
    private boolean readRest(KeyPart first, Values values) throws IOException {
        try (SpooledElements elements = new SpooledElements(TemporaryFile::new, false)) {
            if (first.kind() == StoredKind.SORTED_SET && !first.next().isEmpty()) {
                readScores(first.key(), elements);
            } else {
                KeyPart part = first;
                for (add(part, elements); !part.next().isEmpty(); add(part, elements)) {
                    part = readAfter(List.of(part)).getFirst();
                }
                if (part.kind() == StoredKind.STRING && part.records().isEmpty()) {
                    return false;
                }
            }
            if (!elements.isEmpty()) {
                values.take(first.key(), Kind.valueOf(first.kind().name()), first.expiresMillis(), elements);
            }
            return !elements.isEmpty();
        }
    }

    private static void add(KeyPart part, SpooledElements elements) {
        for (StoredRecord record : part.records()) {
            elements.add(RecordCodec.elementOf(record));
        }
    }

    /**
     * Pages in the order of scores would have a member twice whose score rises meanwhile, and no server loads such a
     * file. These pages are in the order of the names' hashes.
     */
    private void readScores(Bytes key, SpooledElements elements) throws IOException {
        LargeKeys.Parts parts = (content, _, _) -> {
            for (Map.Entry<Bytes, Double> each : content.sortedSet().entrySet()) {
                elements.add(Element.scored(RecordCodec.stored(each.getKey()), each.getValue()));
            }
        };
        parts.take(new ClusterElements(db, level).read(key, parts), Optional.empty());
    }
}
