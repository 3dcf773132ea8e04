package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Addition;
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
import org.jspecify.annotations.Nullable;

/**
 * The ids of recent writes with their events, stored in the engine in the batch of the events. So a retry is recognised
 * after any restart.
 *
 * <p>Records belong to {@link IdGenerations}, each of which is dropped as a range. A record lasts for at least
 * {@value #GENERATION_MINUTES} minutes.
 *
 * <p>One thread.
 */
public final class WriteIdTable {
    public static final int GENERATION_MINUTES = 20;

    /** A generation is large when all replicas of a node together would have so many records in theirs. */
    private static final int LARGE_RECORDS = 2_000_000;

    private static final int MOST_DUPLICATES = 10_000;
    private static final int MOST_RUNS = 200;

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
    /** The own node, if the long keys of other nodes' writes are omitted; else 0. */
    private int omittingNode;
    /** The own actor, while all replicas keep an expired try of a write beside a live one. */
    private volatile @Nullable Actor keeping;
    /** The name that was looked for in vain last: it is looked for again when its write is taken. */
    private @Nullable WriteId absent;

    /** A write that got the events of several tries: for which key, and since which generation that is known. */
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

    /**
     * The replica may have lost writes, and among them that it has given additions back. So what it noted of its own
     * additions counts no more.
     */
    public void distrustAdditions() {
        generations.nextEpoch();
        areGenerationsChanged = true;
    }

    /** The node has so many replicas. Any thread. */
    public void shareMemory(int replicas) {
        largeRecords = LARGE_RECORDS / replicas;
    }

    /** From now on only the writes that this node has taken keep a long key in their record; with 0, all do. */
    public void keepLongKeysOf(int ownNode) {
        omittingNode = ownNode;
    }

    /** All replicas keep the tries of this actor's writes from now on; with null, that is not known. Any thread. */
    public void keepTriesOf(@Nullable Actor own) {
        keeping = own;
    }

    /** The tries of an own write can have different plain values, so a replica cannot tell that it must keep one. */
    public void triesMayDiffer(WriteId name) {
        change(name, toAmend(name).withTriesKept(false));
    }

    /** Whether a write of this key is known to have got the events of several tries. */
    public boolean hasDuplicate(Key key) {
        return ofKey.containsKey(key);
    }

    /**
     * The writes of a key that got the events of several tries.
     *
     * @throws DamagedDataException if one of their records is unreadable
     */
    public Rivals rivals(Key key) {
        Map<WriteId, WriteRecord> records = new LinkedHashMap<>();
        ofKey.getOrDefault(key, Set.of()).forEach(name -> records.put(name, find(name)));
        return new Rivals(records, name -> !find(name).tries().isEmpty());
    }

    /**
     * What is known of a write.
     *
     * @throws DamagedDataException if its record is unreadable; so it is not for the middle of a change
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

    /** The record to add to. An unreadable one begins anew, because the change that it belongs to cannot stop. */
    private WriteRecord toAmend(WriteId name) {
        try {
            return find(name);
        } catch (DamagedDataException e) {
            return WriteRecord.NONE;
        }
    }

    /** The events that an earlier try of a write got, all of them in this clock; none when no such try is known. */
    public List<Dot> known(WriteId name, DotSet clock) {
        List<WriteRecord.Try> tries = find(name).tries();
        return tries.isEmpty()
                ? List.of()
                : tries.stream()
                        .map(WriteRecord.Try::dots)
                        .filter(dots -> dots.stream().allMatch(clock::contains))
                        .findFirst()
                        .orElse(List.of());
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

    /** An event of the write has been applied here, now or before. The key is null if the sender has omitted it. */
    void learn(WriteId name, Dot dot, @Nullable Key key) {
        WriteRecord known = toAmend(name);
        if (known.has(dot)) {
            return;
        }
        WriteRecord more = known.with(dot).withKey(key == null ? known.key() : key.bytes());
        change(name, dot.actor().equals(keeping) ? more.withTriesKept(true) : more);
        if (more.tries().size() > 1
                && !more.key().isEmpty()
                && !duplicates.containsKey(name)
                && duplicates.size() < MOST_DUPLICATES) {
            addDuplicate(name, new Key(more.key()), generations.present());
            newDuplicates.add(name);
        }
    }

    /** A put has been applied here: {@link #learn} and {@link #replaced} at once. */
    public void put(WriteId name, Dot dot, Key key, DotSet past) {
        if (toAmend(name).tries().isEmpty()) {
            WriteRecord.Try only = new WriteRecord.Try(dot.actor(), dot.counter(), dot.counter(), atMost(past));
            change(
                    name,
                    new WriteRecord(
                            key.bytes(),
                            List.of(only),
                            List.of(),
                            0,
                            dot.actor().equals(keeping)));
        } else {
            learn(name, dot, key);
            replaced(name, dot.actor(), past);
        }
    }

    /** The own node has taken the write, whose events have been learnt. */
    public void took(WriteId name, List<Addition> additions) {
        change(name, toAmend(name).withAdditions(additions, generations.epoch()));
    }

    /** A share of a counter has gone without a newer one of its actor. */
    public void reset(Key key, Leaf share) {
        WriteId name = WriteId.ofReset(key, share.path());
        change(name, toAmend(name).with(share.dot()));
    }

    /** What the try of an actor, whose events have been learnt, may have replaced; itself among it. */
    public void replaced(WriteId name, Actor actor, DotSet past) {
        change(name, toAmend(name).withPast(actor, atMost(past)));
    }

    /**
     * A set of events, or when it has many gaps more than it: that must not cost much, and of what is in it by mistake
     * both tries stay.
     */
    private static DotSet atMost(DotSet past) {
        int numbers = 0;
        for (int index = 0; index < past.actorCount(); index++) {
            numbers += past.boundCount(index);
        }
        if (numbers <= MOST_RUNS) {
            return past;
        }
        List<long[]> runs = past.actors().stream()
                .map(actor -> new long[] {1, past.highest(actor)})
                .toList();
        return DotSet.ofRuns(past.floors(), past.actors(), runs);
    }

    /** The own additions of a write that may be given back. */
    public List<Addition> additions(WriteRecord record) {
        return record.epoch() == generations.epoch() ? record.additions() : List.of();
    }

    /** Another state of a record that is known. */
    public void change(WriteId name, WriteRecord record) {
        absent = null;
        staged.put(name, record);
        Duplicate duplicate = duplicates.get(name);
        if (duplicate != null) {
            unsettled.put(name, duplicate.key);
        }
    }

    /** The writes that got events of several tries and of which something may be to be done, by key. */
    public Map<Key, List<WriteId>> unsettled() {
        Map<Key, List<WriteId>> byKey = new LinkedHashMap<>();
        unsettled.forEach((name, key) ->
                byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(name));
        return byKey;
    }

    /** All is done about a write that can be done before it or its row changes. */
    public void settled(WriteId name) {
        unsettled.remove(name);
    }

    /** The row of a key changes. */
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
     * Lets the records age, which the next batch stores. Called now and then, with nothing staged.
     *
     * @return true when a generation begins, but at most once in {@value #GENERATION_MINUTES} minutes of this process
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

    /** The last batch is written. */
    public void written() {
        staged.clear();
        newDuplicates.clear();
        dropsGeneration = false;
        areGenerationsChanged = false;
    }
}
