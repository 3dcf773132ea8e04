package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a replica as they were before the open programs changed them. A batch that has such a change also has the
 * entry of its row, and the batch that ends the program deletes the entry. Most programs end before a batch takes their
 * changes, and their entries never reach the engine.
 *
 * <pre>
 * entry  dot set of the program's events for the row, bytes row, 4 bytes CRC-32C of all before
 * </pre>
 *
 * <p>A large program {@linkplain #spill spills} its entries from time to time. They then become one
 * {@link UndoSegment}, and leave the memory. A row can be in several segments, so these are restored from the last to
 * the first.
 *
 * <p>Invariant: nobody else changes the leaves of a key that an open program has written, also not in its element rows.
 *
 * <p>One thread.
 */
public final class RollbackLog {
    private static final int ENTRY_BYTES = 128;

    private final LinkedHashMap<Writer, Open> open = new LinkedHashMap<>();
    private final Set<Key> openKeys = new HashSet<>();

    /** The rows whose entries the next batch deletes. */
    private final List<Key> ended = new ArrayList<>(0);

    /** The segments that the next batch stores, and those that it then deletes. */
    private final List<Spilled> spilled = new ArrayList<>(0);

    private final List<Function<EngineKeys, byte[]>> endedSegments = new ArrayList<>(0);

    /** The first event of the programs that an earlier process has left, until they are undone. */
    private @Nullable Dot firstLeftOver;

    private long programs;
    private Predicate<Key> isUndecided = _ -> false;
    private BooleanSupplier isAnyStuck = () -> false;
    private @Nullable Writer writer;
    private long recordedBytes;

    /** A program, as its rollback logs know it. */
    public interface Writer {
        /** A batch with some of its changes is about to be written. Readers of the engine will see them. */
        void shown();
    }

    /**
     * What an earlier process has left of programs that it did not end.
     *
     * @param rows those of the entries, which are newer than all segments
     * @param segments their engine keys, from the first to the last
     */
    public record Leftover(SequencedMap<Key, Row> rows, List<byte[]> segments, DotSet events) {}

    private record Spilled(long program, int number, Bytes encoded) {}

    private static final class Entry {
        final List<Dot> events = new ArrayList<>(1);
        Row before = Row.EMPTY;
        boolean hasRow;
        boolean isStored;
        boolean isChanged;
    }

    private static final class Open {
        /** Its first event at this replica. */
        final Dot first;

        final long number;
        final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>();

        /** The numbers of those segments of the program that have rows of this replica. */
        final BitSet segments = new BitSet(0);

        DotSet spilledEvents = DotSet.EMPTY;

        Open(Dot first, long number) {
            this.first = first;
            this.number = number;
        }

        DotSet eventsOfEntries() {
            return DotSet.of(entries.sequencedValues().stream()
                    .flatMap(entry -> entry.events.stream())
                    .toList());
        }
    }

    /** The changes until {@link #endWrite} are those of this program. */
    public void beginWrite(Writer program) {
        writer = program;
        recordedBytes = 0;
    }

    /** Returns about how much more memory the log holds for the program; 0 if that has changed nothing. */
    public long endWrite() {
        writer = null;
        return recordedBytes;
    }

    /** Whether a program is writing, so that each row has to be read before it is changed. */
    public boolean isRecording() {
        return writer != null;
    }

    public boolean hasOpenPrograms() {
        return !open.isEmpty();
    }

    /** Sets who knows the rows of undecided programs that have left this log, such as a withdrawn batch. */
    public void alsoCover(Predicate<Key> undecided, BooleanSupplier anyStuck) {
        isAnyStuck = anyStuck;
        isUndecided = undecided;
    }

    /** Whether a program that may still be undone has written this row, or another row of its key. */
    public boolean covers(Key row) {
        return isOpen(row) || isUndecided.test(row);
    }

    /** Whether a program has been waiting for a while, as one does before it is undone. */
    public boolean expectsUndo() {
        return isAnyStuck.getAsBoolean();
    }

    private boolean isOpen(Key row) {
        return !openKeys.isEmpty() && openKeys.contains(ownerOf(row));
    }

    /** The key to which a row belongs. */
    public static Key ownerOf(Key row) {
        return Objects.requireNonNullElse(ElementRows.ownerOf(row), row);
    }

    /** The oldest event of an open program; null if there is none. */
    public @Nullable Dot firstEvent() {
        return open.isEmpty() ? firstLeftOver : open.firstEntry().getValue().first;
    }

    /** An event is staged. The change of its row follows. */
    void event(Dot dot, Key row) {
        if (writer != null) {
            Entry entry = open.computeIfAbsent(writer, _ -> new Open(dot, ++programs))
                    .entries
                    .computeIfAbsent(row, _ -> new Entry());
            entry.events.add(dot);
            entry.isChanged = true;
            recordedBytes += Long.BYTES;
        }
    }

    /** @param before null if it was not read */
    void changing(Key row, @Nullable Row before, Row after) {
        if (writer == null) {
            if (isOpen(row) && (before == null || !before.hasLeavesOf(after))) {
                throw new IllegalStateException("a row of an open program is changed by another write");
            }
            return;
        }
        Open program = open.get(writer);
        Entry entry = program == null ? null : program.entries.get(row);
        if (entry == null || before == null) {
            throw new IllegalStateException("a program changes a row without an event, or without reading it");
        } else if (!entry.hasRow) {
            entry.hasRow = true;
            entry.before = before;
            recordedBytes += ENTRY_BYTES + Leaf.sizeBytes(before.leaves());
            openKeys.add(ownerOf(row));
        }
    }

    /** For each row of a program, a delta that has the program's events and no effect. */
    public List<Delta> blanksOf(Writer program) {
        List<Delta> blanks = new ArrayList<>();
        Open its = open.get(program);
        if (its != null) {
            its.entries.forEach((row, entry) ->
                    blanks.add(new Delta(row, List.of(), DotSet.of(entry.events), List.copyOf(entry.events))));
        }
        return blanks;
    }

    /** Adds events that have left the base of the clock to the earlier rows, except those of each row's program. */
    public void cover(DotSet events) {
        for (Open program : open.sequencedValues()) {
            DotSet others = events.minus(program.eventsOfEntries()).minus(program.spilledEvents);
            for (Entry entry : program.entries.sequencedValues()) {
                entry.before =
                        new Row(entry.before.leaves(), entry.before.context().union(others));
                entry.isChanged = true;
            }
        }
    }

    /** Forgets a program with the next batch. Returns the rows of its entries as they were before them. */
    public SequencedMap<Key, Row> end(Writer program) {
        Open gone = open.remove(program);
        if (gone == null) {
            return new LinkedHashMap<>();
        } else if (!gone.segments.isEmpty()) {
            gone.segments.stream().forEach(number -> endedSegments.add(keys -> keys.undoSegment(gone.number, number)));
        }
        return takeEntries(gone);
    }

    private SequencedMap<Key, Row> takeEntries(Open program) {
        SequencedMap<Key, Row> rows = new LinkedHashMap<>();
        program.entries.forEach((row, entry) -> {
            rows.put(row, entry.before);
            openKeys.remove(ownerOf(row));
            if (entry.isStored) {
                ended.add(row);
            }
        });
        program.entries.clear();
        return rows;
    }

    /** Has the next batch store the entries of a program as the segment with this number, if there are any. */
    public void spill(Writer program, int number) {
        Open its = open.get(program);
        if (its != null && !its.entries.isEmpty()) {
            DotSet events = its.eventsOfEntries();
            its.spilledEvents = its.spilledEvents.union(events);
            its.segments.set(number);
            spilled.add(
                    new Spilled(its.number, number, Bytes.wrap(new UndoSegment(takeEntries(its), events).encode())));
        }
    }

    /** The events in the segments of a program. */
    public DotSet spilledEvents(Writer program) {
        Open its = open.get(program);
        return its == null ? DotSet.EMPTY : its.spilledEvents;
    }

    /** The rows as they were before a segment of a program, which the engine must have. */
    public SequencedMap<Key, Row> rowsBefore(Writer program, int segment, View view, EngineKeys keys) {
        Open its = open.get(program);
        return its == null || !its.segments.get(segment)
                ? new LinkedHashMap<>()
                : rowsBefore(keys.undoSegment(its.number, segment), view);
    }

    /** The same for the segment with this engine key. */
    public static SequencedMap<Key, Row> rowsBefore(byte[] segment, View view) {
        return UndoSegment.decode(view.get(segment)).rows();
    }

    /** Reads what the engine has. The event log keeps all records from its events on, until it {@link #end ends}. */
    public Leftover recover(View view, EngineKeys keys) {
        SequencedMap<Key, Row> rows = new LinkedHashMap<>();
        DotSet events = DotSet.EMPTY;
        try (Cursor entries = view.scan(keys.undo(Bytes.EMPTY), keys.undoEnd())) {
            while (entries.next()) {
                ByteReader reader = ByteReader.checked(entries.value());
                events = events.union(Encoding.readDotSet(reader));
                rows.put(
                        EngineKeys.keyOf(entries.key()),
                        Encoding.decodeRow(reader.readBytes().array()));
            }
        } catch (MalformedException e) {
            throw new EngineException("an entry of the rollback log is damaged: " + e.getMessage(), e);
        }
        List<byte[]> segments = new ArrayList<>(0);
        try (Cursor stored = view.scan(keys.undoEnd(), keys.undoSegmentsEnd())) {
            while (stored.next()) {
                segments.add(stored.key());
                events = events.union(UndoSegment.decode(stored.value()).events());
            }
        }
        firstLeftOver = events.isEmpty() ? null : new Dot(events.actorAt(0), events.boundAt(0, 0));
        return new Leftover(rows, segments, events);
    }

    /** Has the next batch delete what an earlier process has left. */
    public void end(Leftover left) {
        ended.addAll(left.rows.sequencedKeySet());
        left.segments.forEach(segment -> endedSegments.add(_ -> segment));
        firstLeftOver = null;
    }

    /** Whether the next batch has to do more than store new entries, which come with the changes of their rows. */
    boolean hasChanges() {
        return !ended.isEmpty() || !spilled.isEmpty() || !endedSegments.isEmpty();
    }

    void addTo(Engine.Batch batch, EngineKeys keys) {
        if (hasChanges()) {
            ended.forEach(row -> batch.delete(keys.undo(row.bytes())));
            ended.clear();
            spilled.forEach(each -> batch.put(keys.undoSegment(each.program, each.number), each.encoded.array()));
            spilled.clear();
            endedSegments.forEach(segment -> batch.delete(segment.apply(keys)));
            endedSegments.clear();
        }
        if (hasOpenPrograms()) {
            open.forEach((program, its) -> {
                program.shown();
                its.entries.forEach((row, entry) -> addEntry(batch, keys, row, entry));
            });
        }
    }

    private static void addEntry(Engine.Batch batch, EngineKeys keys, Key row, Entry entry) {
        if (entry.isChanged) {
            ByteWriter value = new ByteWriter(ENTRY_BYTES);
            Encoding.writeDotSet(value, DotSet.of(entry.events));
            value.writeBytes(Bytes.wrap(Encoding.encodeRow(entry.before)));
            value.writeChecksum();
            batch.put(keys.undo(row.bytes()), value.toByteArray());
            entry.isStored = true;
            entry.isChanged = false;
        }
    }
}
