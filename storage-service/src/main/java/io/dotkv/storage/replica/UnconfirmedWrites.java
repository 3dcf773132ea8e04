package io.dotkv.storage.replica;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.KeyDot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The writes that commands have made at a home, until their coordinators report that a majority has them. A later
 * command on the same key runs at once, but its reply waits for these writes, because the next home could lack them.
 *
 * <p>Any thread. No future is completed under the lock.
 */
public final class UnconfirmedWrites {
    /** A write whose coordinator has failed is spread by pulls within this time, unless the home is cut off. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The writes of each key in their order. The first one is not confirmed. */
    private final LinkedHashMap<Key, ArrayDeque<Entry>> byKey = new LinkedHashMap<>();

    private volatile boolean isEmpty = true;
    private volatile long lookedNanos;

    private static final class Entry {
        final Dot dot;
        final CommandId call;
        final long madeNanos;

        /** The latest write of an earlier call. */
        @Nullable
        Dot earlier;

        /** The latest write, up to this one, that is not contained in each later increment. */
        @Nullable
        Dot needed;

        boolean isConfirmed;

        @Nullable
        CompletableFuture<Boolean> awaited;

        Entry(Dot dot, CommandId call, long madeNanos) {
            this.dot = dot;
            this.call = call;
            this.madeNanos = madeNanos;
        }
    }

    /** The write for which a command of this call has to wait, or null. Those of its own call do not count. */
    public @Nullable Dot before(Key key, CommandId call) {
        if (isEmpty) {
            return null;
        }
        synchronized (this) {
            ArrayDeque<Entry> line = byKey.get(key);
            return line == null ? null : line.getLast().call.equals(call) ? line.getLast().earlier : line.getLast().dot;
        }
    }

    /**
     * Adds a write, and returns the one for which its reply has to wait, or null. An increment does not wait for
     * earlier increments, because its delta has their sum.
     */
    public synchronized @Nullable Dot add(Delta write, CommandId call) {
        Entry entry = new Entry(write.events().getFirst(), call, lookedNanos);
        entry.earlier = before(write.key(), call);
        ArrayDeque<Entry> line = byKey.computeIfAbsent(write.key(), _ -> new ArrayDeque<>(1));
        Entry last = line.peekLast();
        if (!write.parts().isEmpty()
                || write.leaves().size() != 1
                || !Cancels.isShare(write.leaves().getFirst())) {
            entry.needed = entry.dot;
        } else if (last != null) {
            entry.needed = write.context().contains(last.dot) ? last.needed : last.dot;
        }
        line.add(entry);
        isEmpty = false;
        return entry.needed == null || entry.needed.compareTo(line.getFirst().dot) < 0 ? null : entry.earlier;
    }

    /** Completes with true when a write and all earlier ones of its key are confirmed. */
    public synchronized CompletionStage<Boolean> await(KeyDot write) {
        ArrayDeque<Entry> line = byKey.get(write.key());
        for (Entry entry : line == null ? List.<Entry>of() : line.reversed()) {
            if (entry.dot.equals(write.dot())) {
                entry.awaited = Objects.requireNonNullElseGet(entry.awaited, CompletableFuture::new);
                return entry.awaited;
            }
        }
        return CompletableFuture.completedFuture(true);
    }

    public void confirm(KeyDot write, boolean withEarlier) {
        List<CompletableFuture<Boolean>> ended = new ArrayList<>(0);
        synchronized (this) {
            ArrayDeque<Entry> line = byKey.get(write.key());
            if (line == null) {
                return;
            }
            for (Entry entry : line) {
                if (entry.dot.compareTo(write.dot()) > 0) {
                    break;
                }
                entry.isConfirmed |= withEarlier || entry.dot.equals(write.dot());
            }
            trim(write.key(), line, ended);
        }
        ended.forEach(each -> each.complete(true));
    }

    /** Forgets the writes that nobody has confirmed in time. Call this now and then while commands run. */
    public void look(long nowNanos) {
        lookedNanos = nowNanos;
        if (isEmpty) {
            return;
        }
        List<CompletableFuture<Boolean>> ended = new ArrayList<>(0);
        synchronized (this) {
            new LinkedHashMap<>(byKey).forEach((key, line) -> {
                line.forEach(entry -> entry.isConfirmed |= nowNanos - entry.madeNanos > KEPT_NANOS);
                trim(key, line, ended);
            });
        }
        ended.forEach(each -> each.complete(false));
    }

    private void trim(Key key, ArrayDeque<Entry> line, List<CompletableFuture<Boolean>> ended) {
        while (!line.isEmpty() && line.getFirst().isConfirmed) {
            CompletableFuture<Boolean> awaited = line.removeFirst().awaited;
            if (awaited != null) {
                ended.add(awaited);
            }
        }
        if (line.isEmpty()) {
            byKey.remove(key);
            isEmpty = byKey.isEmpty();
        }
    }
}
