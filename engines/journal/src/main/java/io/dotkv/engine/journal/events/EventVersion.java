package io.dotkv.engine.journal.events;

import java.util.concurrent.atomic.AtomicInteger;

/** The event files after one batch. Its runs stay open while anybody holds it. Any thread. */
final class EventVersion {
    private final RunSet log;
    private final RunSet names;
    private final byte[] manifest;
    private final AtomicInteger holders = new AtomicInteger(1);

    /** The caller holds it. */
    EventVersion(RunSet log, RunSet names, byte[] manifest) {
        this.log = log;
        this.names = names;
        this.manifest = manifest;
        log.runs().forEach(SortedRun::retain);
        names.runs().forEach(SortedRun::retain);
    }

    RunSet of(EventKind kind) {
        return kind == EventKind.LOG ? log : names;
    }

    byte[] manifest() {
        return manifest;
    }

    /** False when the last holder has released it. */
    boolean tryRetain() {
        return holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
        if (holders.decrementAndGet() == 0) {
            log.runs().forEach(SortedRun::release);
            names.runs().forEach(SortedRun::release);
        }
    }
}
