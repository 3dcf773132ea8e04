package io.dotkv.storage.collection.calls;

import com.google.common.collect.Iterables;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.assigned.StorageState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The pauses of a storage for backups. During a pause, the storage refuses writes and new programs, and their
 * coordinators try again. Programs that have begun go on, so that none stays half done. A pause ends unless it is
 * renewed in time. Nothing relies on that time, because the pause notes each write that passes. Any thread.
 */
public final class CommandPauses {
    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Clock clock;
    private final List<Pause> pauses = new CopyOnWriteArrayList<>();

    /** One pause. */
    public final class Pause {
        private final AtomicBoolean hasWritten = new AtomicBoolean();
        private volatile Set<Long> passing = Set.of();
        private volatile long untilNanos = clock.monotonicNanos();

        /** @param holders the programs that may go on although they hold no latch here */
        public void renew(List<Long> holders) {
            passing = new LinkedHashSet<>(holders);
            untilNanos = clock.monotonicNanos() + LEASE_NANOS;
        }

        /** Whether a write has passed since the last call. It may not be staged before the next {@link #barrier}. */
        public boolean takeWritten() {
            return hasWritten.getAndSet(false);
        }

        public void end() {
            pauses.remove(this);
        }

        private boolean stops(long holder) {
            return clock.monotonicNanos() - untilNanos < 0 && !passing.contains(holder);
        }
    }

    CommandPauses(Clock clock) {
        this.clock = clock;
    }

    /** The pause refuses nothing until it is renewed. */
    public Pause begin() {
        Pause pause = new Pause();
        pauses.add(pause);
        return pause;
    }

    /** Completes with true when the writes that have passed so far are durable, or part of a program or batch. */
    public static CompletionStage<Boolean> barrier(StorageState state) {
        return HomeDrain.afterAllShards(state);
    }

    /** Whether a call has to wait. Reads outside of programs never do, and latches can be renewed and released. */
    boolean refuses(StorageState state, Requests.Execute request) {
        if (pauses.isEmpty()) {
            return false;
        }
        long holder = request.holder();
        boolean mayChange = holder == 0
                ? Iterables.any(request.requests(), KeyRequest::writes)
                : !Iterables.all(request.requests(), LatchRequest::keepsOrReleases);
        if (mayChange && Iterables.any(pauses, pause -> pause.stops(holder)) && !HomeDrain.hasLatch(state, holder)) {
            return true;
        } else if (mayChange) {
            pauses.forEach(pause -> pause.hasWritten.set(true));
        }
        return false;
    }
}
