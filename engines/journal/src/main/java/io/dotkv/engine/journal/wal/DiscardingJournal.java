package io.dotkv.engine.journal.wal;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;

/** A journal that only counts. */
final class DiscardingJournal implements Journal {
    private final AtomicLong position;

    DiscardingJournal(long position) {
        this.position = new AtomicLong(position);
    }

    @Override
    public long append(MemorySegment payload, boolean sync) {
        return position.addAndGet(Frame.sizeOf(payload.byteSize()));
    }

    @Override
    public long position() {
        return position.get();
    }

    @Override
    public void sync() {}

    @Override
    public void syncLastAppend() {}

    @Override
    public void release(long position) {}

    @Override
    public long diskBytes() {
        return 0;
    }

    @Override
    public void close() {}
}
