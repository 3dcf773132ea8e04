package io.dotkv.kernel.rules;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules of partitioning of a layout, with the change that is under way.
 *
 * <p>Whenever a closed database opens again, the layout's version jumps to the next multiple of a million, which begins
 * a <i>generation</i>. All layouts of a generation have the same rules. So the version that each request carries tells
 * whether its sender and its receiver mean the same partition.
 *
 * @param since for each database whose rule has changed, the version of the first layout with its present rule
 * @param change null if none is under way. Only one database changes at a time
 * @param objection why the last change was aborted; empty if it was not
 */
public record RuleState(
        PartitionRules current,
        SortedMap<Integer, Long> since,
        @Nullable Pending change,
        String objection) {
    /** That of a cluster which has never been given rules. */
    public static final RuleState NONE = first(PartitionRules.BY_KEY);

    private static final long GENERATION = 1_000_000;

    /**
     * @param id the revision of the settings with which the change began
     * @param isClosed whether replicas refuse the keys of the database
     */
    public record Pending(long id, int database, PartitionRule target, boolean isClosed) {}

    public RuleState {
        since = Collections.unmodifiableSortedMap(new TreeMap<>(since));
    }

    public static RuleState first(PartitionRules rules) {
        return new RuleState(rules, Collections.emptySortedMap(), null, "");
    }

    /** The database whose rule places a row; -1 for strict keys and internal rows. */
    public static int databaseOf(Key row) {
        Key owner = Objects.requireNonNullElse(ElementRows.ownerOf(row), row);
        return owner.isInternal() ? -1 : DatabaseKeys.databaseOf(owner);
    }

    public static long generationOf(long version) {
        return version / GENERATION;
    }

    /** The first version of the generation after that of a version. */
    public static long nextGeneration(long version) {
        return (generationOf(version) + 1) * GENERATION;
    }

    public RuleState with(Pending pending) {
        return new RuleState(current, since, pending, "");
    }

    /** After a change has succeeded with the layout of this version. */
    public RuleState changed(Pending done, long version) {
        SortedMap<Integer, Long> later = new TreeMap<>(since);
        later.put(done.database, version);
        return new RuleState(current.with(done.database, done.target), later, null, "");
    }

    public RuleState aborted(String why) {
        return new RuleState(current, since, null, why);
    }

    /** Whether any database is closed. */
    public boolean hasClosed() {
        return change != null && change.isClosed;
    }

    /** Whether a row belongs to a database that is closed. */
    public boolean isClosed(Key row) {
        return change != null && change.isClosed && databaseOf(row) == change.database;
    }

    /** Whether the database of a row has got another rule after the layout of this version. */
    public boolean hasChangedAfter(long version, Key row) {
        return !since.isEmpty() && since.getOrDefault(databaseOf(row), 0L) > version;
    }

    /** The version of the first layout with the present rules; 0 if they have never changed. */
    public long lastChange() {
        return since.values().stream().reduce(0L, Math::max);
    }

    /** Whether any database has got another rule after the layout of this version. */
    public boolean hasChangedAfter(long version) {
        return since.values().stream().anyMatch(first -> first > version);
    }

    /**
     * Whether a later layout may have rules that this state, of the version {@code own}, knows nothing about. If a
     * database is closed, the next generation can differ only in that one.
     */
    public boolean isBehind(long own, long later) {
        return later > own && generationOf(later) > generationOf(own) + (hasClosed() ? 1 : 0);
    }

    public Bytes encode() {
        ByteWriter writer = new ByteWriter(64);
        writer.writeVarint(Integer.toUnsignedLong(current.bits()));
        for (int database = 0; database < DatabaseKeys.COUNT; database++) {
            writer.writeVarint(since.getOrDefault(database, 0L));
        }
        writer.writeBytes(Bytes.utf8(objection));
        if (change != null) {
            writer.writeVarint(change.id);
            writer.writeVarint(change.database);
            writer.writeBytes(Bytes.utf8(change.target.toString()));
            writer.writeVarint(change.isClosed ? 1 : 0);
        }
        return Bytes.wrap(writer.toByteArray());
    }

    public static RuleState decode(Bytes bytes) throws MalformedException {
        ByteReader reader = new ByteReader(bytes.array());
        try {
            PartitionRules current = new PartitionRules((int) reader.readVarint());
            SortedMap<Integer, Long> since = new TreeMap<>();
            for (int database = 0; database < DatabaseKeys.COUNT; database++) {
                since.put(database, reader.readVarint());
                since.remove(database, 0L);
            }
            String objection = readText(reader);
            Pending change = reader.remaining() == 0 ? null : readChange(reader);
            reader.expectEnd();
            return new RuleState(current, since, change, objection);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    private static Pending readChange(ByteReader reader) throws MalformedException {
        return new Pending(
                reader.readVarint(),
                reader.readSize(DatabaseKeys.COUNT - 1),
                PartitionRule.named(readText(reader)),
                reader.readSize(1) == 1);
    }

    private static String readText(ByteReader reader) throws MalformedException {
        return new String(reader.readBytes().array(), StandardCharsets.UTF_8);
    }
}
