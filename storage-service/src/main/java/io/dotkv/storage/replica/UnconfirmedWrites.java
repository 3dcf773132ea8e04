package io.dotkv.storage.replica;

import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.KeyDot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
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

    private final LinkedHashMap<Key, Line> byKey = new LinkedHashMap<>();
    private volatile boolean isEmpty = true;
    private volatile long lookedNanos;

    /** The unconfirmed writes of a key, of which there is at least one, and those who wait up to a write. */
    private record Line(TreeMap<Dot, Write> writes, TreeMap<Dot, CompletableFuture<Boolean>> waiting) {}

    /**
     * @param earlier the latest write of an earlier call
     * @param needed the latest write, up to this one, that later increments do not contain
     */
    private record Write(
            Dot dot,
            CommandId call,
            long madeNanos,
            @Nullable Dot earlier,
            @Nullable Dot needed) {}

    /** The write for which a command of this call has to wait, or null. Those of its own call do not count. */
    public @Nullable Dot before(Key key, CommandId call) {
        if (isEmpty) {
            return null;
        }
        synchronized (this) {
            Line line = byKey.get(key);
            return line == null ? null : before(line.writes.lastEntry().getValue(), call);
        }
    }

    private static @Nullable Dot before(Write last, CommandId call) {
        return last.call.equals(call) ? last.earlier : last.dot;
    }

    /**
     * Adds a write, and returns the one for which its reply has to wait, or null. An increment does not wait for
     * earlier increments, because its delta has their sum.
     */
    public synchronized @Nullable Dot add(Delta delta, CommandId call) {
        TreeMap<Dot, Write> writes =
                byKey.computeIfAbsent(delta.key(), _ -> new Line(new TreeMap<>(), new TreeMap<>())).writes;
        Dot dot = delta.events().getFirst();
        Write last = writes.isEmpty() ? null : writes.lastEntry().getValue();
        Dot earlier = last == null ? null : before(last, call);
        Dot needed = null;
        if (!delta.parts().isEmpty()
                || delta.leaves().size() != 1
                || !Cancels.isShare(delta.leaves().getFirst())) {
            needed = dot;
        } else if (last != null) {
            needed = delta.context().contains(last.dot) ? last.needed : last.dot;
        }
        writes.put(dot, new Write(dot, call, lookedNanos, earlier, needed));
        isEmpty = false;
        return needed == null || writes.floorKey(needed) == null ? null : earlier;
    }

    /** Completes with true when a write and all earlier ones of its key are confirmed. */
    public synchronized CompletionStage<Boolean> await(KeyDot write) {
        Line line = byKey.get(write.key());
        Dot latest = line == null ? null : line.writes.floorKey(write.dot());
        return line == null || latest == null
                ? CompletableFuture.completedFuture(true)
                : line.waiting.computeIfAbsent(latest, _ -> new CompletableFuture<>());
    }

    /** The writes for which {@link #await} would wait. */
    public synchronized List<Dot> upTo(KeyDot write) {
        Line line = byKey.get(write.key());
        return line == null
                ? List.of()
                : List.copyOf(line.writes.navigableKeySet().headSet(write.dot(), true));
    }

    public void confirm(KeyDot write, boolean withEarlier) {
        List<CompletableFuture<Boolean>> ended = new ArrayList<>(0);
        synchronized (this) {
            Line line = byKey.get(write.key());
            if (line == null) {
                return;
            }
            line.writes.remove(write.dot());
            if (withEarlier) {
                line.writes.headMap(write.dot()).clear();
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
                while (!line.writes.isEmpty()
                        && nowNanos - line.writes.firstEntry().getValue().madeNanos > KEPT_NANOS) {
                    line.writes.pollFirstEntry();
                }
                trim(key, line, ended);
            });
        }
        ended.forEach(each -> each.complete(false));
    }

    private void trim(Key key, Line line, List<CompletableFuture<Boolean>> ended) {
        while (!line.waiting.isEmpty() && line.writes.floorKey(line.waiting.firstKey()) == null) {
            ended.add(line.waiting.pollFirstEntry().getValue());
        }
        if (line.writes.isEmpty()) {
            byKey.remove(key);
            isEmpty = byKey.isEmpty();
        }
    }
}
