package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirement.State;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.View;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The {@link Retirement}s that a replica has promised, at most one of each node. A promise is durable before anybody is
 * told of it.
 *
 * <p>One thread.
 */
public final class RetiredActors {
    private final PartitionId partition;
    private final SortedMap<Integer, Promised> promised;
    private final TreeSet<Integer> changed = new TreeSet<>();
    /** Whether {@link #promised} has any. Each write asks, and then need not load that map. */
    private boolean hasPromised;

    private Retirements learned = Retirements.NONE;
    private Runnable onChange = () -> {};

    /**
     * A retirement with the ends of this partition alone.
     *
     * @param version of the agreement that told of its state
     */
    record Promised(Retirement retirement, long version) {}

    public RetiredActors(PartitionId partition, PartitionStore store, View view) {
        this.partition = partition;
        this.promised = store.promised(view);
        this.hasPromised = !promised.isEmpty();
    }

    /** Sets who is told when there is something to write. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Told to others when they are durable. */
    public List<Retirement> all() {
        return promised.isEmpty()
                ? List.of()
                : promised.values().stream().map(Promised::retirement).toList();
    }

    /** Whether this replica has promised to take no more of an actor than is agreed on. */
    public boolean contains(Actor actor) {
        Promised ofNode = hasPromised ? promised.get(actor.node()) : null;
        return ofNode != null && ofNode.retirement().first().boot() > actor.boot();
    }

    /** Whether a delta may be taken: none of its events that are new here is beyond what was promised. */
    public boolean admits(Delta delta, DotSet clock) {
        return !hasPromised
                || admits(DotSet.of(delta.events())
                        .union(Row.dotsOf(delta.leaves()))
                        .minus(clock));
    }

    /** Whether events that are new here may be taken: none is beyond what was promised. */
    public boolean admits(DotSet news) {
        return promised.values().stream().allMatch(each -> each.retirement().admits(partition, news));
    }

    /**
     * Takes what was agreed on. Nothing is promised about actors with events whose names are still to be found out:
     * when all have promised, their log records go, and the names with them.
     */
    @SuppressWarnings("ReferenceEquality")
    public void learn(Retirements agreed, DotSet clock, DotSet unnamed) {
        if (agreed == learned && agreed.pending().isEmpty() && promised.isEmpty()) {
            return;
        }
        learned = agreed;
        for (Promised known : List.copyOf(promised.values())) {
            int node = known.retirement().node();
            boolean isPending = agreed.of(node)
                    .filter(retirement -> retirement.ends().containsKey(partition))
                    .isPresent();
            if (!isPending && known.version() < agreed.version()) {
                // The attempt was aborted, or its floor was raised.
                forget(node);
            }
        }
        for (Retirement retirement : agreed.pending().values()) {
            if (retirement.ends().containsKey(partition)) {
                learn(retirement.within(List.of(partition)), agreed.version(), clock, unnamed);
            }
        }
    }

    private void learn(Retirement agreed, long version, DotSet clock, DotSet unnamed) {
        Promised known = promised.get(agreed.node());
        if (known != null && known.retirement().attempt() == agreed.attempt()) {
            if (known.retirement().state().mayBecome(agreed.state())) {
                promise(agreed, version);
            }
            return;
        }
        if (known != null && known.version() >= version) {
            return;
        }
        if (agreed.isCommitted()) {
            promise(agreed, version);
        } else if (agreed.isComplete(partition, clock)
                && unnamed.before(agreed.first()).actors().isEmpty()) {
            promise(agreed.to(State.PROMISED), version);
        } else if (known != null) {
            forget(agreed.node());
        }
    }

    private void promise(Retirement retirement, long version) {
        promised.put(retirement.node(), new Promised(retirement, version));
        hasPromised = true;
        changed.add(retirement.node());
        onChange.run();
    }

    private void forget(int node) {
        promised.remove(node);
        hasPromised = !promised.isEmpty();
        changed.add(node);
        onChange.run();
    }

    /** The committed ones whose floor the clock can take now. */
    public List<Retirement> ready(DotSet clock) {
        return all().stream()
                .filter(each -> each.isCommitted() && !each.isDone(clock) && each.isComplete(partition, clock))
                .toList();
    }

    /**
     * Whether a clock has events of actors that were retired without it, or beyond the ends of a retirement that is
     * committed.
     */
    public static boolean isOutdated(DotSet clock, PartitionId partition, Retirements agreed) {
        return agreed.floors().entrySet().stream()
                        .map(floor -> new Actor(floor.getKey(), floor.getValue()))
                        .anyMatch(first -> clock.floorOf(first.node()) < first.boot()
                                && !clock.before(first).actors().isEmpty())
                || agreed.pending().values().stream()
                        .anyMatch(pending -> pending.isCommitted()
                                && pending.ends().containsKey(partition)
                                && !pending.admits(partition, clock));
    }

    /** Whether there is something to write, which is to be synced. */
    public boolean isChanged() {
        return !changed.isEmpty();
    }

    public void addTo(Engine.Batch batch, EngineKeys keys) {
        while (!changed.isEmpty()) {
            int node = changed.removeFirst();
            Promised now = promised.get(node);
            if (now == null) {
                batch.delete(keys.retired(node));
            } else {
                batch.put(keys.retired(node), encode(now));
            }
        }
    }

    private byte[] encode(Promised promise) {
        Retirement retirement = promise.retirement();
        ByteWriter writer = new ByteWriter(64);
        writer.writeVarint(retirement.first().node());
        writer.writeVarint(retirement.first().boot());
        writer.writeLong(retirement.attempt());
        writer.writeVarint(promise.version());
        writer.writeByte(retirement.isCommitted() ? 1 : 0);
        Encoding.writeDotSet(writer, retirement.endOf(partition));
        writer.writeChecksum();
        return writer.toByteArray();
    }

    /** The promises in a view, by node. */
    static SortedMap<Integer, Promised> read(PartitionId partition, Cursor cursor) {
        SortedMap<Integer, Promised> promised = new TreeMap<>();
        while (cursor.next()) {
            try {
                ByteReader reader = ByteReader.checked(cursor.value());
                Actor first = new Actor(reader.readSize(Integer.MAX_VALUE), reader.readSize(Integer.MAX_VALUE));
                long attempt = reader.readLong();
                long version = reader.readVarint();
                State state = reader.readByte() == 1 ? State.COMMITTED : State.PROMISED;
                SortedMap<PartitionId, DotSet> ends = new TreeMap<>();
                ends.put(partition, Encoding.readDotSet(reader));
                reader.expectEnd();
                promised.put(first.node(), new Promised(new Retirement(first, attempt, state, ends), version));
            } catch (MalformedException e) {
                throw new EngineException("a promise about retired actors is damaged: " + e.getMessage(), e);
            }
        }
        return promised;
    }
}
