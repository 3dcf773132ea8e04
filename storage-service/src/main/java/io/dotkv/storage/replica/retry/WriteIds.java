package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.types.Addition;
import io.dotkv.storage.api.IdentifiedWrite;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The write ids of the events in a change while it is applied, and the applied events whose write ids are still
 * unknown.
 *
 * <p>A row that repairs another brings events without their names. When the replica asks others for what it lacks, it
 * asks for them once more, to be told their names; until they have, or the node that made the events has answered.
 * Which events these are is in the engine, unless they are very scattered.
 *
 * <p>One thread.
 */
public final class WriteIds {
    /** Whoever has not told a name by then may not come back. */
    private static final long MOST_WAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Of a longer time between two looks only so much counts: the process stood still, and could ask nobody. */
    private static final long LONGEST_GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int MOST_BYTES = 16 << 10;
    private static final int MOST_HELD = 100_000;

    private final WriteIdTable writes;
    private final Map<Dot, WriteId> names = new HashMap<>();

    /** By the first event of each attempt. */
    private final Map<Dot, AttemptFacts> facts = new HashMap<>();

    private final Set<Dot> unnamed = new HashSet<>();
    /** By full answer: the names of events that are still to come with its end. */
    private final LinkedHashMap<Long, List<IdentifiedWrite>> held = new LinkedHashMap<>();

    /** The changes of {@link #unknown} by pulled rows. They are made together, because each copies the whole set. */
    private final Set<Dot> nowUnknown = new LinkedHashSet<>();

    private final Set<Dot> nowKnown = new LinkedHashSet<>();
    private boolean isPulled;
    private DotSet unknown;
    private DotSet stored;
    private int heldCount;
    private boolean isWaiting;
    private long waitedNanos;
    private long lookedNanos;
    private Runnable onChange = () -> {};

    /** @param unknown the events whose names are to be found out, as the engine has them */
    public WriteIds(WriteIdTable writes, DotSet unknown) {
        this.writes = writes;
        this.unknown = unknown;
        this.stored = unknown;
    }

    /** Sets who is told when the {@link #unknown} events change. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** What comes now is a write with this name, or a row of events whose names are not told. */
    public void begin(Delta delta, @Nullable WriteId name) {
        for (Leaf leaf : delta.leaves()) {
            unnamed.add(leaf.dot());
        }
        for (Dot dot : delta.events()) {
            if (name == null) {
                unnamed.add(dot);
            } else {
                names.put(dot, name);
            }
        }
        noteFacts(delta);
    }

    /** What comes now is a write that has no name, so nobody is asked for one. */
    public void beginWithoutName(Delta write) {
        for (Leaf leaf : write.leaves()) {
            if (!write.events().contains(leaf.dot())) {
                unnamed.add(leaf.dot());
            }
        }
    }

    /** What comes now is the write of an own client. */
    public void beginOwn(Delta delta, WriteId name) {
        delta.events().forEach(dot -> names.put(dot, name));
        noteFacts(delta);
    }

    private void noteFacts(Delta delta) {
        if (delta.attempt() != null && !delta.events().isEmpty()) {
            facts.put(delta.events().getFirst(), delta.attempt());
        }
    }

    /** What comes now are rows that were pulled, or the names that follow the rows of a full answer. */
    public void begin(PullMessage.Rows rows, DotSet clock) {
        isPulled = true;
        if (rows.whole().isEmpty()) {
            rows.deltas().forEach(this::expectNamesOfAdditions);
        }
        for (IdentifiedWrite write : rows.names()) {
            if (!write.isWithoutRow()) {
                if (write.attempt() != null) {
                    facts.put(write.first(), write.attempt());
                }
                write.dots()
                        .forEach(dot ->
                                write.name().ifPresentOrElse(name -> names.put(dot, name), () -> unnamed.add(dot)));
            } else if (!learnTaken(write, clock) && areFewHeld()) {
                held.computeIfAbsent(rows.answer(), any -> new ArrayList<>()).add(write);
                heldCount++;
            }
        }
    }

    /**
     * The sender's log has no name for an event that came to it in a full answer. Without its name, a retried addition
     * would stay counted twice, so the node that made the event is asked.
     */
    private void expectNamesOfAdditions(Delta pulled) {
        if (pulled.leaves().stream().anyMatch(leaf -> Addition.isCounter(leaf.path()))) {
            unnamed.addAll(pulled.events());
        }
    }

    private boolean areFewHeld() {
        while (heldCount >= MOST_HELD && held.size() > 1) {
            heldCount -= held.pollFirstEntry().getValue().size();
        }
        return heldCount < MOST_HELD;
    }

    /**
     * Learns the name of a write, if all its events are in the clock. Of a retired actor that does not tell whether
     * they were applied.
     */
    private boolean learnTaken(IdentifiedWrite write, DotSet clock) {
        List<Dot> dots = write.dots();
        boolean isTaken = write.first().actor().boot()
                        >= clock.floorOf(write.first().actor().node())
                && dots.stream().allMatch(clock::contains);
        if (isTaken && write.name().isPresent()) {
            Key key = write.key().orElse(null);
            dots.forEach(dot ->
                    writes.learn(write.name().get(), dot, key, dot.equals(write.first()) ? write.attempt() : null));
            setUnknown(unknown.minus(DotSet.of(dots)));
        }
        return isTaken;
    }

    /**
     * The end of an answer to a pull has been taken, which had the names of all events that the sender's node made.
     *
     * @param clock the own clock after it
     */
    public void ended(PullMessage.End end, DotSet clock) {
        setUnknown(unknown.minus(unknown.ofNode(end.node()).intersect(end.clock())));
        List<IdentifiedWrite> waiting = held.remove(end.answer());
        if (waiting != null) {
            heldCount -= waiting.size();
            waiting.forEach(write -> learnTaken(write, clock));
        }
    }

    /** It has been taken. */
    public void end() {
        if (isPulled) {
            isPulled = false;
            setUnknown(unknown.minus(DotSet.of(nowKnown)).union(DotSet.of(nowUnknown)));
            nowKnown.clear();
            nowUnknown.clear();
        }
        names.clear();
        facts.clear();
        unnamed.clear();
    }

    /** The name by which an event was asked for, if it is told. */
    @Nullable
    public WriteId nameOf(Dot dot) {
        return names.get(dot);
    }

    /** The facts of the attempt that begins with an event, if they are told. */
    public @Nullable AttemptFacts factsOf(Dot dot) {
        return facts.get(dot);
    }

    /** An event has come that is in the clock now; whether its name was to be found out and is told. */
    public boolean taken(Dot dot, Key key, boolean isNew) {
        WriteId name = names.get(dot);
        if (name != null) {
            writes.learn(name, dot, key, facts.get(dot));
            boolean wasUnknown = unknown.contains(dot);
            if (wasUnknown && isPulled) {
                return nowKnown.add(dot);
            } else if (wasUnknown) {
                setUnknown(unknown.minus(DotSet.of(dot)));
            }
            return wasUnknown;
        }
        if (isNew && unnamed.contains(dot)) {
            if (isPulled) {
                nowUnknown.add(dot);
            } else {
                setUnknown(unknown.with(dot));
            }
        }
        return false;
    }

    /** The events whose names are to be found out. */
    public DotSet unknown() {
        return unknown;
    }

    /** Those of them whose names may still come soon. The wait begins with the first call that finds any. */
    public DotSet awaited(long nowNanos) {
        waitedNanos = isWaiting ? waitedNanos + Math.min(nowNanos - lookedNanos, LONGEST_GAP_NANOS) : 0;
        lookedNanos = nowNanos;
        isWaiting = !unknown.isEmpty();
        return waitedNanos >= MOST_WAIT_NANOS ? DotSet.EMPTY : unknown;
    }

    /** Gives up finding out. */
    public void forget() {
        setUnknown(DotSet.EMPTY);
    }

    private void setUnknown(DotSet events) {
        if (!events.equals(unknown)) {
            unknown = events;
            onChange.run();
        }
    }

    public void addTo(Engine.Batch batch, EngineKeys keys) {
        if (unknown.equals(stored)) {
            return;
        }
        byte[] encoded = PartitionStore.encode(unknown);
        if (unknown.isEmpty() || encoded.length > MOST_BYTES) {
            batch.delete(keys.unnamed());
        } else {
            batch.put(keys.unnamed(), encoded);
        }
        stored = unknown;
    }
}
