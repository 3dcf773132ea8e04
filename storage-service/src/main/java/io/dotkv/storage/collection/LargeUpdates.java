package io.dotkv.storage.collection;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Mutation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/** Carries out deletes and updates of data types on keys that have element rows, or that need them. */
public final class LargeUpdates {

    private final CollectionPorts ports;
    private final KeyLimits limits;

    /** A write that begins at this replica. */
    public record Origin(Actor own, HybridTime time, long nowMillis, String requestId) {}

    public LargeUpdates(CollectionPorts ports, KeyLimits limits) {
        this.ports = ports;
        this.limits = limits;
    }

    /** Whether elements of an update can go to rows of their own when the row of the key is full. */
    public boolean maySpill(Key key, Update update) {
        return ports.peers().support(Feature.LARGE_COLLECTIONS)
                && ElementRows.mayOwn(key)
                && update.steps().stream().anyMatch(step -> step.element() != null);
    }

    /** Deletes everything under a key. */
    public Delta delete(Key key, Row before, Origin origin) {
        KeyWrite write = begin(key, before, origin);
        write.clearAll();
        write.inline().remove(_ -> true);
        return write.stage(origin.requestId);
    }

    /** @param isFull whether the row of the key has no room for the update */
    public Delta update(Key key, Row before, Update update, boolean isFull, Origin origin)
            throws ImpossibleChangeException {
        KeyWrite write = begin(key, before, origin);
        if (update.isRenewal()) {
            renew(write, before.liveAt(origin.nowMillis), update.expiresMillis());
        } else {
            for (Step step : update.steps()) {
                Kind kind = step.kind();
                boolean isLarge = kind != null
                        && (isFull || !LargeCollections.heads(before, kind).isEmpty());
                if (kind != null && isLarge) {
                    route(write, before, step, kind, update.expiresMillis());
                } else {
                    write.inline().apply(step, update.expiresMillis());
                }
            }
        }
        write.check(limits);
        return write.stage(origin.requestId);
    }

    /** An element that is inline stays there. What replaces or removes it goes to its row too, if it has one. */
    private static void route(KeyWrite write, Row before, Step step, Kind kind, long expiresMillis) {
        Bytes name = step.element();
        if (name == null) {
            write.clear(kind);
            write.inline().apply(step, expiresMillis);
            return;
        }
        Bytes path = ElementLeaves.pathOf(kind, name);
        boolean isInline = before.leaves().stream().anyMatch(leaf -> leaf.path().startsWith(path));
        boolean replaces =
                !(step.change() instanceof TypeChange.Increase || step.change() instanceof TypeChange.PutBeside);
        if (isInline) {
            write.inline().apply(step, expiresMillis);
        }
        if (!isInline || (write.hasRow(kind, name) && replaces)) {
            write.element(kind, name).apply(step, expiresMillis);
        }
    }

    private static void renew(KeyWrite write, Row live, long expiresMillis) throws ImpossibleChangeException {
        if (live.leaves().isEmpty()) {
            throw new ImpossibleChangeException("the key has no value");
        }
        write.inline().renew(expiresMillis);
        for (Kind kind : ElementRows.kinds()) {
            if (!LargeCollections.heads(live, kind).isEmpty()) {
                write.expire(kind, expiresMillis);
            }
        }
    }

    /** The present state of the other rows that a mutation may have changed, for the answer to its retry. */
    public List<Delta> rowsOf(Key key, Mutation<?> mutation) {
        if (mutation.payload().isPresent() || !ElementRows.mayOwn(key)) {
            return List.of();
        }
        LinkedHashSet<Key> keys = new LinkedHashSet<>();
        for (Kind kind : ElementRows.kinds()) {
            ElementRows collection = new ElementRows(key, kind);
            boolean hasControl = !ports.row(collection.control()).isEmpty();
            if (hasControl) {
                keys.add(collection.control());
            }
            if (mutation instanceof Mutation.Typed<?>(Update update)
                    && (hasControl || !ports.indexes().of(collection).isVacant())) {
                update.steps().stream()
                        .filter(step -> step.kind() == kind && step.element() != null)
                        .forEach(step -> keys.add(collection.element(Objects.requireNonNull(step.element()))));
            }
        }
        return keys.stream().map(this::stateOf).toList();
    }

    private Delta stateOf(Key key) {
        Row row = ports.row(key).fill(ports.rows().clock());
        return new Delta(key, row.leaves(), row.context(), List.of());
    }

    private KeyWrite begin(Key key, Row before, Origin origin) {
        ports.indexes().trim();
        return new KeyWrite(ports, new KeyWrite.Writer(origin.own, origin.time, origin.nowMillis), key, before);
    }
}
