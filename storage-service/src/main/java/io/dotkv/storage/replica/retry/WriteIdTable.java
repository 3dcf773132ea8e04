package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ids of recent writes with their events, stored in the engine in the batch of the events. So a retry is recognised
 * after any restart.
 *
 * <p>The records are grouped by the period in which they were written, called a generation ({@link IdGenerations}). An
 * old generation is deleted as one range of keys. A record lasts for at least {@value #GENERATION_MINUTES} minutes.
 *
 * <p>One thread.
 */
public final class WriteIdTable {
    public static final int GENERATION_MINUTES = 20;

    /** A generation ends early when it has this many records, divided by the number of replicas on the node. */
    private static final int LARGE_RECORDS = 2_000_000;

    private static final int MOST_DUPLICATES = 10_000;

    private final EngineKeys keys;
    private final Engine engine;
    private final Map<WriteId, WriteRecord> staged = new LinkedHashMap<>();
    private final Map<WriteId, Duplicate> duplicates = new LinkedHashMap<>();
    private final Map<Key, Set<WriteId>> ofKey = new LinkedHashMap<>();
    private final Map<WriteId, Key> unsettled = new LinkedHashMap<>();

    private final List<WriteId> newDuplicates = new ArrayList<>();
    private final IdGenerations generations;
    private boolean areGenerationsChanged;
    private boolean dropsGeneration;
    private long presentRecords;
    private volatile int largeRecords = LARGE_RECORDS;
    private long periodBeganNanos;
    /** Whether the engine has any record; null if that has to be looked up. */
    private @Nullable Boolean hasRecords;
    /** The number of the own node if records omit the long keys of other nodes' writes; otherwise 0. */
    private int omittingNode;

    /**
     * The last write id that was not found. The id is looked up again when its write is staged, and then needs no read
     * of the engine.
     */
    private @Nullable WriteId absent;

    /** A write with several attempts: its key, and the generation in which the second attempt was found. */
    private record Duplicate(Key key, int generation) {}

    public WriteIdTable(EngineKeys keys, Engine engine) {
        this.keys = keys;
        this.engine = engine;
        this.generations = new IdGenerations(engine.get(keys.generation()));
        try (Cursor cursor = engine.scan(keys.duplicates(0), keys.duplicatesEnd())) {
            while (cursor.next() && duplicates.size() < MOST_DUPLICATES) {
                addDuplicate(
                        EngineKeys.idOfWrite(cursor.key()),
                        new Key(Bytes.wrap(cursor.value())),
                        EngineKeys.generationOfDuplicate(cursor.key()));
            }
        }
    }

    private void addDuplicate(WriteId name, Key key, int since) {
        duplicates.put(name, new Duplicate(key, since));
        ofKey.computeIfAbsent(key, any -> new LinkedHashSet<>()).add(name);
        unsettled.put(name, key);
    }

    /** Sets how many replicas the node has, which divide the memory for records. Any thread. */
    public void shareMemory(int replicas) {
        largeRecords = LARGE_RECORDS / replicas;
    }

    /**
     * From now on, a record omits the key of its write if that key is long, and the write has one attempt, which began
     * at another node than {@code ownNode}. With 0, all records have their keys.
     *
     * <p>This saves space. The key is needed only to find the row of a surplus attempt, and the node that ran the first
     * attempt can always do that.
     */
    public void keepLongKeysOf(int ownNode) {
        omittingNode = ownNode;
    }

    /** Whether a write of this key is known to have events of several attempts. */
    public boolean hasDuplicate(Key key) {
        return ofKey.containsKey(key);
    }

    /**
     * The record of a write; {@link WriteRecord#NONE} if the write is unknown.
     *
     * @throws DamagedDataException if the record is unreadable, so do not call this in the middle of a change
     */
    public WriteRecord find(WriteId name) {
        WriteRecord record = staged.get(name);
        if (record == null && !Objects.equals(name, absent)) {
            for (int each = generations.present(); record == null && each >= generations.oldest(); each--) {
                record = stored(keys.write(each, name));
            }
            absent = record == null ? name : absent;
        }
        return record == null ? WriteRecord.NONE : record;
    }

    /**
     * The record of a write, for adding to it. An unreadable record is replaced by an empty one, because the change
     * that is being staged cannot stop.
     */
    private WriteRecord toAmend(WriteId name) {
        try {
            return find(name);
        } catch (DamagedDataException e) {
            return WriteRecord.NONE;
        }
    }

    /** An earlier attempt of a write whose events are all in this clock; null if none is known. */
    public WriteRecord.@Nullable Try known(WriteId name, DotSet clock) {
        return known(name, clock, _ -> true);
    }

    /** The first attempt of a write whose events are all in this clock, and that passes a test; otherwise null. */
    public WriteRecord.@Nullable Try known(WriteId name, DotSet clock, Predicate<WriteRecord.Try> test) {
        for (WriteRecord.Try each : find(name).tries()) {
            if (each.dots().stream().allMatch(clock::contains) && test.test(each)) {
                return each;
            }
        }
        return null;
    }

    private @Nullable WriteRecord stored(byte[] place) {
        byte[] encoded = engine.get(place);
        return encoded == null ? null : decode(encoded);
    }

    static WriteRecord decode(byte[] encoded) {
        try {
            return WriteRecord.decode(encoded);
        } catch (MalformedException e) {
            throw new EngineException("the record of a write is damaged: " + e.getMessage(), e);
        }
    }

    /**
     * Notes that an event of a write has been applied here, now or before.
     *
     * @param key null if the sender has omitted it
     * @param facts the description of the attempt whose first event this is; null for any other event
     */
    public void learn(WriteId name, Dot dot, @Nullable Key key, @Nullable AttemptFacts facts) {
        WriteRecord known = toAmend(name);
        List<WriteRecord.Try> tries = known.tries().isEmpty()
                ? List.of(new WriteRecord.Try(dot.actor(), dot.counter(), dot.counter(), facts))
                : known.with(dot, facts).tries();
        if (tries.equals(known.tries())) {
            return;
        }
        WriteRecord more = new WriteRecord(key == null ? known.key() : key.bytes(), tries);
        absent = null;
        staged.put(name, more);
        Duplicate duplicate = tries.size() > 1 ? duplicates.get(name) : null;
        if (duplicate != null) {
            unsettled.put(name, duplicate.key);
        } else if (tries.size() > 1 && !more.key().isEmpty() && duplicates.size() < MOST_DUPLICATES) {
            addDuplicate(name, new Key(more.key()), generations.present());
            newDuplicates.add(name);
        }
    }

    /** The writes that may have surplus attempts to remove or cancel, by key. */
    public Map<Key, List<WriteId>> unsettled() {
        Map<Key, List<WriteId>> byKey = new LinkedHashMap<>();
        unsettled.forEach((name, key) ->
                byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(name));
        return byKey;
    }

    /** Notes that a write has no surplus attempts to remove or cancel, until its record or its row changes. */
    public void settled(WriteId name) {
        unsettled.remove(name);
    }

    /** Notes that the row of a key changes, so that its writes are checked again for surplus attempts. */
    public void unsettle(Key key) {
        Set<WriteId> names = ofKey.get(key);
        if (names != null) {
            names.forEach(name -> unsettled.put(name, key));
        }
    }

    public boolean isEmpty() {
        return staged.isEmpty() && !areGenerationsChanged;
    }

    /**
     * Advances the ages of the generations, which the next batch stores. Called now and then, with nothing staged.
     *
     * @return whether the caller should give up on missing write ids. A read repair brings events without their write
     *     ids, and the replica asks its peers for those ids until it gives up. True when a generation begins, but at
     *     most once in {@value #GENERATION_MINUTES} minutes of this process
     */
    public boolean age(long nowNanos) {
        int present = generations.present();
        int oldest = generations.oldest();
        areGenerationsChanged = generations.advance(nowNanos, presentRecords >= largeRecords, this::hasRecords);
        dropsGeneration = generations.oldest() != oldest;
        if (generations.present() == present) {
            return false;
        }
        presentRecords = 0;
        boolean endsPeriod = generations.ranNanos() - periodBeganNanos >= IdGenerations.KEEP_NANOS;
        periodBeganNanos = endsPeriod ? generations.ranNanos() : periodBeganNanos;
        return endsPeriod;
    }

    private boolean hasRecords() {
        if (hasRecords == null) {
            try (Cursor cursor = engine.scan(keys.write(0), keys.duplicatesEnd())) {
                hasRecords = cursor.next();
            } catch (DamagedDataException e) {
                hasRecords = true;
            }
        }
        return hasRecords;
    }

    public void addTo(Engine.Batch batch) {
        if (dropsGeneration) {
            batch.deleteRange(keys.write(0), keys.write(generations.oldest()));
            batch.deleteRange(keys.duplicates(0), keys.duplicates(generations.oldest()));
            forgetDuplicates();
            hasRecords = null;
        }
        if (areGenerationsChanged) {
            batch.put(keys.generation(), generations.encode());
        }
        if (!staged.isEmpty()) {
            hasRecords = true;
            presentRecords += staged.size();
        }
        staged.forEach((name, record) -> batch.put(
                keys.write(generations.present(), name),
                (omittingNode == 0 ? record : record.storedAt(omittingNode)).encode()));
        for (WriteId name : newDuplicates) {
            Duplicate duplicate = duplicates.get(name);
            if (duplicate != null) {
                batch.put(
                        keys.duplicate(duplicate.generation, name),
                        duplicate.key.bytes().array());
            }
        }
    }

    private void forgetDuplicates() {
        duplicates.values().removeIf(duplicate -> duplicate.generation < generations.oldest());
        unsettled.keySet().retainAll(duplicates.keySet());
        ofKey.values().forEach(names -> names.retainAll(duplicates.keySet()));
        ofKey.values().removeIf(Set::isEmpty);
    }

    public void written() {
        staged.clear();
        newDuplicates.clear();
        dropsGeneration = false;
        areGenerationsChanged = false;
    }
}
