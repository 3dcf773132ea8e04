package io.dotkv.storage.replica;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.replica.pull.PullTaker;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles changes from other replicas: writes of their clients, repairs, and answers to pulls.
 *
 * <p>One thread, the shard's.
 */
public final class ReplicatedWrites {
    private static final int LOOKED_UP = 10_000;

    private final RowWriter rows;
    private final ActorRetirement retirement;
    private final PullTaker pulls;
    private final PartitionStore store;
    private final Engine engine;
    private final long rangeBytes;
    private boolean isCommitted;

    /** @param rangeBytes of how many bytes of own rows a range is joined in one batch */
    ReplicatedWrites(
            CollectionPorts ports, ActorRetirement retirement, PullTaker pulls, Engine engine, long rangeBytes) {
        this.rangeBytes = rangeBytes;
        this.rows = ports.rows();
        this.retirement = retirement;
        this.pulls = pulls;
        this.store = rows.store();
        this.engine = engine;
    }

    /**
     * Whether it cannot be told any more if these events were applied: one of them is of a retired actor, and may
     * have been discarded.
     */
    public boolean areRetired(List<Dot> events) {
        return retirement.areRetired(events);
    }

    /**
     * Stages a delta that another replica has sent. A write of a retired actor is confirmed when it is known by its
     * name, else it may be discarded; and a row is not taken that shows a leaf of a retired actor which is not here:
     * that may be discarded as well, and what it replaced would go by it. A write that carries such a leaf is
     * confirmed once a pull has brought its events.
     *
     * @param name of the write that it is; null for a row that repairs
     * @return as {@link #apply(Delta)}
     */
    public int apply(Delta delta, @Nullable WriteId name) throws DamagedRowException {
        return name != null && rows.plainPuts().apply(delta, name) ? 1 : applyByJoin(delta, name);
    }

    /** Stages the write of another replica's client, with its parts. Returns as {@link #apply(Delta)}. */
    public int applyWhole(Delta write, String requestId) throws DamagedRowException {
        if (requestId.equals(WriteId.WITHOUT_NAME)) {
            return applyWithoutName(write);
        }
        for (Delta part : write.parts()) {
            if (applyByJoin(part, WriteId.ofPart(requestId, part)) < 0) {
                return -1;
            }
        }
        return apply(write, WriteId.of(requestId, write.key()));
    }

    /** Whether the clock has all events of a write. */
    public boolean hasWhole(Delta write) {
        return Iterables.all(write.events(), rows.clock()::contains)
                && Iterables.all(write.parts(), this::hasWhole)
                && write.history().map(this::hasWhole).orElse(true);
    }

    /**
     * Stages a write of a committed batch, and returns false if a retirement under way stands against it. The write may
     * show leaves of retired actors, because its home has none that were discarded.
     */
    public boolean applyCommitted(Delta write, String requestId) throws DamagedRowException {
        if (requestId.isEmpty() ? hasWhole(write) : areRetired(write.events())) {
            return true;
        }
        isCommitted = true;
        try {
            return applyWhole(write, WriteId.toSend(requestId)) >= 0;
        } finally {
            isCommitted = false;
        }
    }

    /** Gives an own write its write ids, when its batch is committed. */
    public void name(Delta write, String requestId) {
        write.parts().forEach(part -> rows.name(part, WriteId.ofPart(requestId, part)));
        rows.name(write, WriteId.of(requestId, write.key()));
    }

    /** Whether {@link #applyWhole} is sure to take all of a write. */
    public boolean admitsWhole(Delta write) throws DamagedRowException {
        for (Delta part : write.parts()) {
            if (!admitsWhole(part)) {
                return false;
            }
        }
        return !retirement.areRetired(write.events())
                && rows.admits(write)
                && write.history().map(rows::admits).orElse(true)
                && (!retirement.showsRetired(write) || hasApplied(write));
    }

    /** Nothing tells whether such a write of a retired actor was applied or discarded, so it is not confirmed. */
    private int applyWithoutName(Delta write) throws DamagedRowException {
        if (retirement.areRetired(write.events())) {
            return -1;
        }
        for (Delta part : write.parts()) {
            if (joinWithoutName(part) < 0) {
                return -1;
            }
        }
        return rows.plainPuts().apply(write, null) ? 1 : joinWithoutName(write);
    }

    private int joinWithoutName(Delta write) throws DamagedRowException {
        return join(write, true, isOfFreshElement(write), () -> rows.writeIds().beginWithoutName(write));
    }

    /**
     * Whether a part of a write without a name adds a list element whose name no write has used before. Any other write
     * of a list element's row begins with a removal, and so covers more than one dot.
     */
    private boolean isOfFreshElement(Delta part) {
        ElementRows list = part.leaves().size() == 1 && part.events().size() == 1 ? ElementRows.of(part.key()) : null;
        return list != null
                && list.kind() == Kind.LIST
                && !list.isControl(part.key())
                && part.context().equals(DotSet.of(part.events().getFirst()));
    }

    /** Stages any delta, as {@link #apply(Delta, WriteId)} does. */
    int applyByJoin(Delta delta, @Nullable WriteId name) throws DamagedRowException {
        if (name != null && retirement.areRetired(delta.events())) {
            return rows.writes().find(name).hasAll(delta.events()) ? 0 : -1;
        }
        return join(delta, name != null, false, () -> {
            if (name != null || !delta.key().isInternal() || ElementRows.of(delta.key()) != null) {
                rows.writeIds().begin(delta, name);
            }
        });
    }

    private int join(Delta delta, boolean isWrite, boolean isFirst, Runnable tellNames) throws DamagedRowException {

        if (!isCommitted && retirement.showsRetired(delta)) {
            return isWrite && hasApplied(delta) ? 0 : -1;
        }
        if (delta.history().isPresent() && rows.apply(delta.history().get()) < 0) {
            return -1;
        }
        tellNames.run();
        try {
            return isFirst ? rows.applyFirst(delta) : rows.apply(delta, isWrite);
        } finally {
            rows.writeIds().end();
        }
    }

    /** Whether the clock has all events of a write, and its record in the history. */
    private boolean hasApplied(Delta write) {
        DotSet record = write.history().map(row -> Row.dotsOf(row.leaves())).orElse(DotSet.EMPTY);
        return !write.events().isEmpty() && rows.clock().containsAll(record.union(DotSet.of(write.events())));
    }

    /**
     * Stages a delta.
     *
     * @return the number of events that were new; -1 when one of them is of a retired actor and is not taken any more:
     *     then nothing is staged
     */
    public int apply(Delta delta) throws DamagedRowException {
        return rows.apply(delta);
    }

    /**
     * Stages one message of a pull, or its first part; the number of events that were new. The size of a message says
     * nothing about the own rows that it deletes: an empty range can stand for millions.
     *
     * @param later gets the rest of the message, if there is one, which is for another batch
     * @throws DamagedRowException when an own row is damaged; the other rows of the part are staged
     */
    public int absorb(PullMessage message, Consumer<PullMessage.Rows> later) throws DamagedRowException {
        return switch (message) {
            case PullMessage.Rows pulled -> absorbRows(pulled, later);
            case PullMessage.End end -> {
                int news = pulls.take(end);
                if (news > 0) {
                    // These events came without their keys.
                    rows.staging().stamps().dropAll();
                }
                rows.writeIds().ended(end, rows.clock());
                yield news;
            }
            case PullMessage.Unavailable unavailable -> 0;
        };
    }

    private int absorbRows(PullMessage.Rows pulled, Consumer<PullMessage.Rows> later) throws DamagedRowException {
        rows.pulledUnder(pulled.base());
        rows.writeIds().begin(pulled, rows.clock());
        try {
            return pulled.whole().isPresent() ? absorbRange(pulled, later) : pulls.takeRows(pulled, later);
        } finally {
            rows.writeIds().end();
        }
    }

    private int absorbRange(PullMessage.Rows pulled, Consumer<PullMessage.Rows> later) throws DamagedRowException {
        PullMessage.KeyRange range = pulls.restOf(pulled);
        PartitionStore.FirstKeys own = store.keysWithin(engine, range, rangeBytes);
        PullMessage.Rows first = range.equals(pulled.whole().orElseThrow()) ? pulled : within(pulled, range);
        if (!own.areAll()) {
            later.accept(within(pulled, range.behind(own.keys().getLast())));
            first = within(pulled, range.upTo(own.keys().getLast()));
        }
        Set<Key> present = new TreeSet<>(own.keys());
        rows.staging().keys().stream()
                .filter(first.whole().orElseThrow()::contains)
                .forEach(present::add);
        return pulls.takeRange(first, present);
    }

    private static PullMessage.Rows within(PullMessage.Rows pulled, PullMessage.KeyRange range) {
        return pulled.with(
                pulled.deltas().stream()
                        .filter(delta -> range.contains(delta.key()))
                        .toList(),
                Optional.of(range));
    }

    /**
     * Stages a row in place of a damaged one: the join of what other replicas export, whatever the own clock covers.
     * The events of its leaves enter the clock.
     *
     * <p>Of the own events that the others do not know, none must be for the key, or what it brought would be lost
     * though they may still get it from elsewhere.
     *
     * @param row the join
     * @param acceptsLoss whether to do it even so: what only the damaged row had is then lost on all replicas alike
     */
    public RowRepair mend(Key key, Row row, boolean acceptsLoss) {
        Delta delta = new Delta(key, row.leaves(), row.context(), List.of());
        // A cached row would hide that the stored one is damaged.
        rows.hotRows().clear();
        try {
            rows.join(delta, rows.row(key));
            return RowRepair.READABLE;
        } catch (DamagedRowException e) {
            DotSet unknown = rows.clock().minus(row.context());
            if (!rows.admits(delta)) {
                return RowRepair.EVENTS_MISSING;
            }
            if (!acceptsLoss
                    && !(!unknown.hasFloors()
                            && unknown.size() <= LOOKED_UP
                            && store.areOfOtherKeys(engine, unknown, key))) {
                return RowRepair.EVENTS_MISSING;
            }
            rows.replaceDamaged(delta);
            return RowRepair.REPLACED;
        }
    }
}
