package io.dotkv.storage.hint;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.HintPage.Hint;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.shard.EngineHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps writes for replicas on other nodes, until they are delivered. They have no part in the data of this storage: no
 * read finds them, and no clock has them.
 *
 * <p>Hints are kept under the registration of this node as a fallback, see
 * {@code docs/internals/decisions/0032-sloppy-quorums.md}. Until the layer above has said which registrations are over,
 * none is kept.
 *
 * <p>Any thread that may wait for the disk.
 */
public final class HintStore {
    private static final Logger LOG = LoggerFactory.getLogger(HintStore.class);
    private static final int PAGE_HINTS = 256;
    private static final long PAGE_BYTES = 1 << 20;

    private final Engine engine;
    private final EngineHealth health;
    private final long maxBytes;
    private final SortedMap<Integer, Long> kept = new TreeMap<>();

    /** By number of a node, the first of its boots whose events are kept. */
    private final SortedMap<Integer, Integer> fences = new TreeMap<>();

    private boolean isCounted;
    private long bytes;
    private long lastId;
    private long closed = Long.MAX_VALUE;

    /** @param maxBytes how many bytes of hints are kept; more are refused */
    public HintStore(Engine engine, EngineHealth health, long maxBytes) {
        this.engine = engine;
        this.health = health;
        this.maxBytes = maxBytes;
    }

    /** Keeps a write durably; the answer is how many are kept. */
    public Outcome<Long> keep(Requests.KeepHint request) {
        byte[] value = HintFormat.encode(request.delta(), request.requestId(), request.placement());
        long id;
        synchronized (this) {
            count();
            if (request.registration() <= closed) {
                return refused(
                        Refusal.Reason.NOT_A_FALLBACK,
                        "this node keeps no writes for others under registration " + request.registration());
            }
            if (request.delta().events().stream().map(Dot::actor).anyMatch(this::isFenced)) {
                return refused(Refusal.Reason.RETIRED, "the write is of an earlier boot, which is being retired");
            }
            if (bytes + value.length > maxBytes) {
                return refused(
                        Refusal.Reason.OVERLOADED,
                        "this node keeps " + bytes + " bytes of writes for others, and at most " + maxBytes);
            }
            id = ++lastId;
            bytes += value.length;
            // Before it is written: who closes the registration now waits for it.
            kept.merge(request.node(), 1L, Long::sum);
        }
        Engine.Batch batch = new Engine.Batch();
        batch.put(HintFormat.key(request.node(), id), value);
        write(batch, true);
        return Outcome.done(total());
    }

    private boolean isFenced(Actor actor) {
        return actor.boot() < fences.getOrDefault(actor.node(), 0);
    }

    /**
     * Returns how many hints are kept. If there is none, those with events of earlier boots of this actor's node are
     * refused from now on. The fence is not stored, since a later process takes hints only under a later registration.
     */
    public synchronized long fence(Actor first) {
        count();
        if (kept.isEmpty()) {
            fences.merge(first.node(), first.boot(), Math::max);
        }
        return total();
    }

    /** After a failed write nobody knows how many hints there are, until the engine is opened anew. */
    private void write(Engine.Batch batch, boolean isSynced) {
        try {
            engine.write(batch, isSynced);
        } catch (EngineException e) {
            health.fail(e);
            throw e;
        }
    }

    private static <T> Outcome<T> refused(Refusal.Reason reason, String sentence) {
        return Outcome.refused(new Refusal(reason, 0, sentence));
    }

    private synchronized long total() {
        return kept.values().stream().mapToLong(Long::longValue).sum();
    }

    public synchronized boolean isEmpty() {
        count();
        return kept.isEmpty();
    }

    /** The size of all hints. */
    public synchronized long bytes() {
        return bytes;
    }

    /** How many hints there are for each node. */
    public synchronized SortedMap<Integer, Long> kept() {
        return new TreeMap<>(kept);
    }

    /** Deletes the hints that were delivered, and reads the next ones. */
    public HintPage next(Requests.NextHints request) {
        synchronized (this) {
            count();
            closed = closed == Long.MAX_VALUE ? request.closed() : Math.max(closed, request.closed());
        }
        delete(request.node(), request.delivered());
        List<Hint> hints = new ArrayList<>();
        List<Long> damaged = new ArrayList<>();
        long size = 0;
        try (Cursor cursor = engine.scan(HintFormat.key(request.node(), 0), HintFormat.endOf(request.node()))) {
            while (hints.size() < PAGE_HINTS && size < PAGE_BYTES && cursor.next()) {
                try {
                    hints.add(HintFormat.decode(cursor.key(), cursor.value()));
                    size += cursor.value().length;
                } catch (MalformedException e) {
                    LOG.error(
                            "A write that was kept for node number {} is unreadable and lost here.", request.node(), e);
                    damaged.add(HintFormat.idOf(cursor.key()));
                }
            }
        }
        delete(request.node(), damaged);
        return new HintPage(hints, kept());
    }

    /** One at a time: a hint that two callers have delivered is counted once. */
    private synchronized void delete(int node, List<Long> ids) {
        Engine.Batch batch = new Engine.Batch();
        long freed = 0;
        long deleted = 0;
        for (long id : ids) {
            byte[] key = HintFormat.key(node, id);
            byte[] value = engine.get(key);
            if (value != null) {
                freed += value.length;
                deleted++;
                batch.delete(key);
            }
        }
        if (!batch.isEmpty()) {
            write(batch, false);
            long gone = deleted;
            bytes -= freed;
            kept.computeIfPresent(node, (its, before) -> before > gone ? before - gone : null);
        }
    }

    /** Counts what an earlier process has kept. */
    private void count() {
        if (isCounted) {
            return;
        }
        kept.clear();
        bytes = 0;
        try (Cursor cursor = engine.scan(HintFormat.start(), HintFormat.end())) {
            while (cursor.next()) {
                kept.merge(HintFormat.nodeOf(cursor.key()), 1L, Long::sum);
                bytes += cursor.value().length;
                lastId = Math.max(lastId, HintFormat.idOf(cursor.key()));
            }
        }
        isCounted = true;
    }
}
