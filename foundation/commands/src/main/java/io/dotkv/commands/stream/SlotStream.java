package io.dotkv.commands.stream;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecord.Consumer;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Meta;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecord.Writer;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The stream that a running command works on, as {@link StreamRecord}s. Walks and totals show the stream as it was when
 * the command began. A <i>writer</i> is an actor that has added entries, and has a record that counts them. An
 * <i>origin</i> names an entry by its writer and its number among that writer's entries. Used by one thread.
 */
final class SlotStream {

    /**
     * The most records that one verb trims, delivers, or moves to another consumer as {@code XCLAIM} does. Even with
     * the longest key, that many records fit into one write.
     */
    static final int STEP = 8_000;

    private static final int MAX_VISITED = 1_000_000;

    private final Slot slot;
    private final SlotElements elements;
    private @Nullable Meta meta;
    private @Nullable List<Writer> writers;
    private @Nullable Entry first;
    private @Nullable StreamId topId;
    private @Nullable GroupIndex groupIndex;
    private long length = -1;
    private boolean isFirstRead;
    private int visited;

    /** @throws CommandException if the key holds only other kinds */
    SlotStream(Slot slot) {
        this.slot = slot;
        this.elements = new SlotElements(slot, Kind.STREAM);
    }

    static SlotStream existing(Slot slot) {
        SlotStream stream = new SlotStream(slot);
        CommandException.unless(stream.exists(), "ERR no such key");
        return stream;
    }

    boolean exists() {
        return elements.exists();
    }

    long nowMillis() {
        return slot.nowMillis();
    }

    /** The {@linkplain Slot#writerOf number} of the actor that runs the command; 0 without concurrent writers. */
    long ownWriter() {
        return slot.writer();
    }

    /** Whether this replica has chosen the id of an entry during its current boot. */
    boolean isOwn(Entry entry) {
        return ownWriter() > 0 && StreamIds.writerOf(entry.id()) == ownWriter();
    }

    long length() {
        if (length < 0) {
            length = elements.count(StreamRecords.ENTRIES);
        }
        return length;
    }

    long countBelow(StreamId id) {
        return id.isAbove(firstId()) ? elements.count(StreamRecords.entries(StreamId.ZERO, id.previous())) : 0;
    }

    Meta meta() {
        if (meta == null) {
            meta = Objects.requireNonNullElse(get(Meta.class, StreamRecords.META_NAME), Meta.NONE);
        }
        return meta;
    }

    List<Writer> writers() {
        if (writers == null) {
            writers = list(Writer.class, StreamRecords.WRITERS);
        }
        return writers;
    }

    /**
     * How many entries were ever added. A concurrent deletion of the key can remove a writer's count and leave its
     * entries, so the result is at least the length.
     */
    long entriesAdded() {
        // XSETID can set the count to Long.MAX_VALUE, and further entries must not make it overflow.
        long written = written();
        return Math.max(length(), Math.min(meta().addedOffset(), Long.MAX_VALUE - written) + written);
    }

    long written() {
        return writers().stream().mapToLong(Writer::count).sum();
    }

    /** The id of the lowest entry; zero if there is none. */
    StreamId firstId() {
        return idOf(first());
    }

    @Nullable
    Entry first() {
        if (!isFirstRead) {
            first = end(false);
            isFirstRead = true;
        }
        return first;
    }

    /** The id of the highest entry; zero if there is none. */
    StreamId topId() {
        if (topId == null) {
            Bytes order = exists() ? slot.state().lastOrder(Kind.STREAM, StreamRecords.ENTRIES) : null;
            topId = order == null ? StreamId.ZERO : StreamRecords.idIn(order);
        }
        return topId;
    }

    /** The id above which the next entry must lie. */
    StreamId lastId() {
        return topId().max(meta().floor());
    }

    private static StreamId idOf(@Nullable Entry entry) {
        return entry == null ? StreamId.ZERO : entry.id();
    }

    @Nullable
    Entry end(boolean isTop) {
        return firstOf(walk(Entry.class, StreamRecords.ENTRIES, isTop));
    }

    Iterable<Entry> entries(StreamId first, StreamId last, boolean isReverse) {
        return first.isAbove(last) ? List.of() : walk(Entry.class, StreamRecords.entries(first, last), isReverse);
    }

    Iterable<Entry> entriesAbove(StreamId id) {
        return id.equals(StreamId.MAX) ? List.of() : entries(id.next(), StreamId.MAX, false);
    }

    @Nullable
    Entry entry(Origin origin) {
        return get(Entry.class, StreamRecords.entryName(origin));
    }

    /** The entry with an id. It is first looked up directly by {@code origin}, and if that fails searched by id. */
    @Nullable
    Entry entry(StreamId id, Origin origin) {
        Entry named = entry(origin);
        if (named != null && named.id().equals(id)) {
            return named;
        }
        // The walk runs to its end, which frees the engine's cursor. One command can search thousands of ids.
        Entry found = null;
        for (Entry entry : entries(id, id, false)) {
            found = entry;
        }
        return found;
    }

    /**
     * Whether this replica has received all entries that a writer has counted. If so, any of these entries that is
     * absent was deleted.
     */
    boolean hasAllOf(Writer writer) {
        return slot.state().hasAllBefore(Kind.STREAM, StreamRecords.nameOf(writer));
    }

    /**
     * The number of events from the first one that this replica lacks up to the event that wrote a record. Only events
     * of the actor that wrote the record count. The result is 0 if this replica lacks none of them.
     */
    long eventsSinceGap(StreamRecord record) {
        return slot.state().eventsSinceGap(Kind.STREAM, StreamRecords.nameOf(record));
    }

    /** Whether this replica has the record of the entry's writer, with a count that includes the entry. */
    boolean isCounted(Origin origin) {
        return writers().stream()
                .anyMatch(writer -> writer.token() == origin.token() && writer.count() >= origin.number());
    }

    /** Whether the entry that the same writer has added before this one may be on its way to this replica. */
    boolean mayHaveOvertaken(Entry entry) {
        Origin origin = entry.origin();
        return origin.number() > 1
                && !slot.state().hasAllBefore(Kind.STREAM, StreamRecords.nameOf(entry))
                && entry(new Origin(origin.token(), origin.number() - 1)) == null;
    }

    /** Whether an absent entry may be on its way to this replica. Otherwise it was deleted. */
    boolean mayArrive(Origin origin) {
        return !origin.equals(Origin.UNKNOWN)
                && writers().stream()
                        .noneMatch(writer -> writer.token() == origin.token()
                                && writer.count() >= origin.number()
                                && hasAllOf(writer));
    }

    GroupIndex groupIndex() {
        if (groupIndex == null) {
            groupIndex = Objects.requireNonNullElse(slot.state().groupIndex(), new WalkedGroups(this));
        }
        return groupIndex;
    }

    List<Consumer> consumers(Bytes group) {
        return list(Consumer.class, StreamRecords.consumers(group));
    }

    /** The pending entries of a group between two ids, which are included. */
    Iterable<Pending> pending(Bytes group, StreamId first, StreamId last) {
        return first.isAbove(last) ? List.of() : walk(Pending.class, StreamRecords.pending(group, first, last), false);
    }

    /** The pending entries of one consumer between two ids, which are included. */
    Iterable<Pending> pending(Bytes group, Bytes consumer, StreamId first, StreamId last) {
        return first.isAbove(last)
                ? List.of()
                : () -> visiting(groupIndex().pending(group, consumer, first, last), pending -> pending);
    }

    /** The record with a name, after the changes that this command has made so far. */
    <T extends StreamRecord> @Nullable T get(Class<T> type, Bytes name) {
        Element element = elements.get(name);
        return element == null ? null : type.cast(StreamRecords.decode(element));
    }

    /** All records of a range, which must fit into a reply. */
    <T extends StreamRecord> List<T> list(Class<T> type, Range range) {
        return SlotElements.take(elements.walk(range, false, 0), Long.MAX_VALUE).stream()
                .map(element -> visit(type.cast(StreamRecords.decode(element))))
                .toList();
    }

    <T extends StreamRecord> Iterable<T> walk(Class<T> type, Range range, boolean isReverse) {
        return () -> visiting(
                elements.walk(range, isReverse, 0).iterator(), element -> type.cast(StreamRecords.decode(element)));
    }

    private <S, T> Iterator<T> visiting(Iterator<S> rest, Function<S, T> recordOf) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return rest.hasNext();
            }

            @Override
            public T next() {
                return visit(recordOf.apply(rest.next()));
            }
        };
    }

    private <T> T visit(T record) {
        CommandException.unless(++visited <= MAX_VISITED, Allowance.TOO_MANY_PENDING);
        return record;
    }

    static @Nullable Entry firstOf(Iterable<Entry> walk) {
        Iterator<Entry> entries = walk.iterator();
        return entries.hasNext() ? entries.next() : null;
    }

    /** Writes a record. The size limit of a value applies only to entries, because only they hold client data. */
    void put(StreamRecord record) {
        Element element = StreamRecords.encode(record);
        if (record instanceof Entry) {
            slot.checkCarried(element.value().length());
        }
        CommandException.unless(
                record instanceof Entry || element.value().length() <= Allowance.MAX_BYTES,
                "ERR the state of the consumer group exceeds 16 MiB; reset it with XGROUP SETID");
        slot.edit().put(Kind.STREAM, element);
    }

    void remove(StreamRecord record) {
        slot.edit().remove(Kind.STREAM, StreamRecords.nameOf(record));
    }
}
