package io.dotkv.transfer;

import io.dotkv.cli.input.BadLine;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.client.data.StrictEntry;
import io.dotkv.commands.verbs.StringPart;
import io.dotkv.kernel.Key;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A key with its contents, as one line of a dump.
 *
 * @param key with the prefix of its database
 * @param content never empty; its register has the plain values
 * @param part present if the content is some elements of a large collection, or some bytes of a large string
 * @param isIncremented whether the content is only a counter that is also the plain value, as after {@code INCR}
 */
public record DumpEntry(Bytes key, Content<Bytes> content, Optional<Part> part, boolean isIncremented) {

    /**
     * Where some elements stand in their collection.
     *
     * @param offset how many elements of the key, or bytes of a string, came before. Those of a list are first. With 0,
     *     the key is replaced
     * @param expiresAt of the collection
     * @param records of a stream, of which the content has only the type
     */
    public record Part(long offset, Optional<Instant> expiresAt, List<StoredRecord> records) {}

    public DumpEntry(Bytes key, Content<Bytes> content) {
        this(key, content, Optional.empty());
    }

    public DumpEntry(Bytes key, Content<Bytes> content, Optional<Part> part) {
        this(key, content, part, false);
    }

    int database() {
        return DatabaseCodec.databaseOf(key);
    }

    /** The key within its database. */
    Bytes name() {
        return DatabaseCodec.nameOf(key);
    }

    /** The same for a database. Refuses an entry that names another one. */
    DumpEntry into(int database) throws BadLine {
        if (database() != 0 && database() != database) {
            throw new BadLine("it is of database " + database() + ", and not of " + database);
        }
        return withKey(Codec.binary().inDatabase(database).encode(name()));
    }

    DumpEntry withKey(Bytes other) {
        return new DumpEntry(other, content, part, isIncremented);
    }

    static DumpEntry stringPart(Bytes key, StringPart part, long expiresMillis) {
        Optional<Instant> expiresAt =
                Optional.of(expiresMillis).filter(millis -> millis != 0).map(Instant::ofEpochMilli);
        return new DumpEntry(
                key,
                Content.ofValues(List.of(LocalScan.bytes(part.bytes()))),
                Optional.of(new Part(part.offset(), expiresAt, List.of())));
    }

    boolean isStringPart() {
        return part.isPresent() && content.has(DataType.REGISTER);
    }

    /** Whether the content only names the key's string. */
    boolean hasLargeString() {
        return content.large().contains(DataType.REGISTER);
    }

    boolean isOnlyCounter() {
        return content.types().equals(Set.of(DataType.COUNTER));
    }

    /** The same with its counter as the plain value. */
    DumpEntry incremented() {
        return new DumpEntry(key, content, part, true);
    }

    Optional<Instant> expiryOfCounter() {
        return content.expiries().stream()
                .filter(expiry -> expiry.type() == DataType.COUNTER)
                .map(Content.Expiry::expiresAt)
                .max(Comparator.naturalOrder());
    }

    /** The same for a format that has only plain values: an incremented number is one. */
    DumpEntry withNumberAsValue() {
        return isIncremented ? plain(key, Bytes.of(Long.toString(content.counter())), expiryOfCounter()) : this;
    }

    /** The number of elements of its collections. */
    long elements() {
        return (long) content.set().size()
                + content.map().size()
                + content.rawMap().size()
                + content.sortedSet().size()
                + content.list().size()
                + part.map(some -> some.records.size()).orElse(0);
    }

    /** A key with one plain value and nothing else. */
    public static DumpEntry plain(Bytes key, Bytes value) {
        return new DumpEntry(key, Content.ofValues(List.of(value)));
    }

    /** A strict key. Its time to live becomes an instant, by the clock of this machine. */
    static DumpEntry of(StrictEntry<Bytes> entry) {
        return plain(
                entry.rawKey(),
                entry.value(),
                entry.ttl()
                        .map(ttl -> Instant.now().truncatedTo(ChronoUnit.MILLIS).plus(ttl)));
    }

    private static DumpEntry plain(Bytes key, Bytes value, Optional<Instant> expiresAt) {
        List<Content.Expiry<Bytes>> expiry = expiresAt.stream()
                .map(time -> new Content.Expiry<Bytes>(DataType.REGISTER, Optional.empty(), 0, time))
                .toList();
        return new DumpEntry(
                key,
                new Content<>(
                        Set.of(DataType.REGISTER),
                        List.of(value),
                        Optional.empty(),
                        0,
                        Set.of(),
                        Set.of(),
                        Map.of(),
                        expiry));
    }

    /** Refuses what a strict key cannot hold. */
    void checkStrict() throws BadLine {
        if (database() != 0) {
            throw new BadLine("a strict key has no database");
        } else if (key.text().isEmpty() || key.size() > Key.MAX_STRICT_BYTES) {
            throw new BadLine("a strict key is text of up to " + Key.MAX_STRICT_BYTES + " bytes");
        } else if (isStringPart()) {
            throw new BadLine("its string is too long for a strict key");
        } else if (hasTypes() || plainValues().size() != 1) {
            throw new BadLine("a strict key has one value, and no siblings or data types");
        }
    }

    /** The plain values, newest first. */
    public List<Bytes> plainValues() {
        return content.register();
    }

    /** When the plain value at this position expires. */
    Optional<Instant> expiryOfValue(int position) {
        Instant time = null;
        for (Content.Expiry<Bytes> expiry : content.expiries()) {
            time = expiry.type() == DataType.REGISTER && expiry.position() == position ? expiry.expiresAt() : time;
        }
        return Optional.ofNullable(time);
    }

    /** Whether a plain value expires. */
    boolean hasExpiringValue() {
        return content.expiries().stream().anyMatch(expiry -> expiry.type() == DataType.REGISTER);
    }

    /** Whether there are counters, flags, registers or collections. */
    public boolean hasTypes() {
        return content.types().size() > (content.has(DataType.REGISTER) ? 1 : 0);
    }

    /** The plain value, when there is one and nothing else. */
    Optional<Bytes> onlyValue() {
        return plainValues().size() == 1 && !hasTypes() && content.expiries().isEmpty()
                ? Optional.of(plainValues().getFirst())
                : Optional.empty();
    }

    /** Whether some register, also inside of maps, has several values, which were written concurrently. */
    public boolean hasSiblings() {
        return hasSiblings(content);
    }

    private static boolean hasSiblings(Content<Bytes> content) {
        return content.register().size() > 1 || content.map().values().stream().anyMatch(DumpEntry::hasSiblings);
    }

    /** The same with the newest value alone of each register. */
    public DumpEntry newest() {
        return new DumpEntry(key, newest(content), part, isIncremented);
    }

    private static Content<Bytes> newest(Content<Bytes> content) {
        Map<String, Content<Bytes>> map = new LinkedHashMap<>();
        content.map().forEach((name, field) -> map.put(name, newest(field)));
        return new Content<>(
                content.types(),
                content.register().stream().limit(1).toList(),
                content.lastWrite(),
                content.counter(),
                content.set(),
                content.removeWinsSet(),
                map,
                content.expiries(),
                content.rawMap(),
                content.sortedSet(),
                content.list(),
                content.large(),
                content.positions());
    }
}
