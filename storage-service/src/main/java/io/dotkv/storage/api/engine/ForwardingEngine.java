package io.dotkv.storage.api.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An engine that passes everything on to another one. For engines that differ from another in a few methods. */
public class ForwardingEngine implements Engine {
    private final Engine engine;

    protected ForwardingEngine(Engine engine) {
        this.engine = engine;
    }

    @Override
    public String name() {
        return engine.name();
    }

    @Override
    public boolean isDurable() {
        return engine.isDurable();
    }

    @Override
    public List<EngineStatistic> statistics() {
        return engine.statistics();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return engine.get(key);
    }

    @Override
    public byte @Nullable [] getCached(byte[] key) {
        return engine.getCached(key);
    }

    @Override
    public boolean readsSlowly() {
        return engine.readsSlowly();
    }

    @Override
    public boolean grantsPreloads(int rows) {
        return engine.grantsPreloads(rows);
    }

    @Override
    public void preload(byte[] key) {
        engine.preload(key);
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
        return engine.scan(from, to);
    }

    @Override
    public void write(Batch batch, boolean sync) {
        engine.write(batch, sync);
    }

    @Override
    public void sync() {
        engine.sync();
    }

    @Override
    public Snapshot snapshot() {
        return engine.snapshot();
    }

    @Override
    public boolean isStalled() {
        return engine.isStalled();
    }

    @Override
    public boolean isDamaged() {
        return engine.isDamaged();
    }

    @Override
    public @Nullable String whyFull() {
        return engine.whyFull();
    }

    @Override
    public boolean isDiskFull() {
        return engine.isDiskFull();
    }

    @Override
    public Room room() {
        return engine.room();
    }

    @Override
    public boolean hasFailed() {
        return engine.hasFailed();
    }

    @Override
    public long spareDiskBytes() {
        return engine.spareDiskBytes();
    }

    @Override
    public long diskBytes() {
        return engine.diskBytes();
    }

    @Override
    public long freeBytes() {
        return engine.freeBytes();
    }

    @Override
    public long bytesWithin(byte[] from, byte[] to) {
        return engine.bytesWithin(from, to);
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        engine.reclaim(from, to);
    }

    @Override
    public String keepCopy(CopyReason reason) {
        return engine.keepCopy(reason);
    }

    @Override
    public void close() {
        engine.close();
    }
}
