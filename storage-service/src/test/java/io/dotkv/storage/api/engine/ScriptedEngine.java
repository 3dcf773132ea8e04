package io.dotkv.storage.api.engine;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Another engine, with something that happens before each write and sync: it may wait, or throw.
 * Counts the snapshots that are open. Any thread.
 */
public final class ScriptedEngine extends ForwardingEngine {
    private volatile Runnable beforeWrite = () -> {};
    private volatile Runnable beforeSync = () -> {};
    private volatile Runnable beforeRead = () -> {};
    private volatile boolean stalled;
    private volatile boolean hasFailed;
    private final AtomicInteger openSnapshots = new AtomicInteger();

    public ScriptedEngine(Engine engine) {
        super(engine);
    }

    /** What happens before each write from now on. */
    public void beforeWrite(Runnable happening) {
        beforeWrite = happening;
    }

    /** Whether it says from now on that writes would have to wait. */
    public void stall(boolean stalling) {
        stalled = stalling;
    }

    /** What happens before each sync from now on. */
    public void beforeSync(Runnable happening) {
        beforeSync = happening;
    }

    /** What happens before each read of a key from now on. */
    public void beforeRead(Runnable happening) {
        beforeRead = happening;
    }

    /** From its next write on, it refuses all writes and syncs, and says that it has failed. */
    public void failForGood(String why) {
        beforeWrite = () -> {
            hasFailed = true;
            beforeSync = fails(why);
            beforeSync.run();
        };
    }

    @Override
    public boolean hasFailed() {
        return hasFailed || super.hasFailed();
    }

    /** To be run before something that then fails. */
    public static Runnable fails(String why) {
        return () -> {
            throw new EngineException(why);
        };
    }

    @Override
    public void write(Batch batch, boolean sync) {
        beforeWrite.run();
        super.write(batch, sync);
    }

    @Override
    public void sync() {
        beforeSync.run();
        super.sync();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        beforeRead.run();
        return super.get(key);
    }

    @Override
    public boolean isStalled() {
        return stalled || super.isStalled();
    }

    /** How many snapshots nobody has closed. */
    public int openSnapshots() {
        return openSnapshots.get();
    }

    @Override
    public Snapshot snapshot() {
        openSnapshots.incrementAndGet();
        Snapshot snapshot = super.snapshot();
        return new Snapshot() {
            @Override
            public byte @Nullable [] get(byte[] key) {
                return snapshot.get(key);
            }

            @Override
            public Cursor scan(byte[] from, byte[] to) {
                return snapshot.scan(from, to);
            }

            @Override
            public void close() {
                openSnapshots.decrementAndGet();
                snapshot.close();
            }
        };
    }
}
