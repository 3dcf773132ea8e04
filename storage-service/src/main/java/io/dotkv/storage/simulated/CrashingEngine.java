package io.dotkv.storage.simulated;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A memory engine that loses unsynced data in a crash. A restart returns the synced state and some prefix of the
 * batches written since. One thread.
 */
public final class CrashingEngine extends ForwardingEngine implements CrashableEngine {
    private final HeapEngine now;
    private final HeapEngine synced = new HeapEngine();
    private final List<Batch> unsynced = new ArrayList<>();

    private long reads;

    public CrashingEngine() {
        this(new HeapEngine());
    }

    private CrashingEngine(HeapEngine now) {
        super(now);
        this.now = now;
    }

    /** How many values were looked up. */
    public long reads() {
        return reads;
    }

    @Override
    public int unsyncedBatches() {
        return unsynced.size();
    }

    /** Nothing of it is written. */
    @Override
    public void dieWriting(Batch batch, boolean sync) {}

    @Override
    public CrashingEngine crash(int spared) {
        CrashingEngine found = copyOfSynced();
        for (Batch batch : unsynced.subList(0, spared)) {
            found.write(batch, true);
        }
        return found;
    }

    /**
     * A crash that tears a batch apart, which no engine may do: of the batch after the spared ones, only these changes.
     */
    public CrashingEngine crashTorn(int spared, int changesSpared) {
        CrashingEngine found = crash(spared);
        if (spared < unsynced.size()) {
            found.write(unsynced.get(spared).first(changesSpared), true);
        }
        return found;
    }

    private CrashingEngine copyOfSynced() {
        CrashingEngine copy = new CrashingEngine();
        Batch everything = new Batch();
        try (Cursor cursor = synced.scan(new byte[0], new byte[] {-1, -1, -1, -1})) {
            while (cursor.next()) {
                everything.put(cursor.key(), cursor.value());
            }
        }
        copy.write(everything, true);
        return copy;
    }

    @Override
    public void write(Batch batch, boolean sync) {
        now.write(batch, sync);
        unsynced.add(batch);
        if (sync) {
            sync();
        }
    }

    @Override
    public void sync() {
        unsynced.forEach(batch -> synced.write(batch, true));
        unsynced.clear();
    }

    @Override
    public String name() {
        return "crashing";
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        reads++;
        return now.get(key);
    }
}
