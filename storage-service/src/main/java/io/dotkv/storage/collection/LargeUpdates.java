package io.dotkv.storage.collection;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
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
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.collection.ElementPlace.RowSize;
import io.dotkv.storage.replica.retry.OwnAttempt;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Carries out deletes and updates of data types on keys that have element rows, or that need them. */
public final class LargeUpdates {

    private final CollectionPorts ports;
    private final KeyLimits limits;

    /** A write that begins at this replica. */
    public record Origin(
            Actor own, HybridTime time, long nowMillis, String requestId, Ranking ranking, boolean mayLackExpiry) {}

    public LargeUpdates(CollectionPorts ports, KeyLimits limits) {
        this.ports = ports;
        this.limits = limits;
    }

    /** Whether elements of an update can go to rows of their own when the row of the key is full. */
    private static boolean maySpill(Key key, Update update) {
        return ElementRows.mayOwn(key) && update.steps().stream().anyMatch(step -> step.element() != null);
    }

    /** Deletes everything under a key. Returns null, and stages nothing, if it has no element rows or pending pops. */
    public @Nullable Delta delete(Key key, Row before, Origin origin, OwnAttempt attempt) {
        PopChanges pops = PopChanges.ofDelete(ports, key);
        if (pops.areNone() && !LargeCollections.hasHead(before)) {
            return null;
        }
        KeyWrite write = pops.addTo(begin(key, before, origin, attempt));
        write.clearAll();
        write.inline().remove(_ -> true);
        return write.stage(origin.requestId);
    }

    /**
     * The size of the key's row if it took the whole update. The size is computed only if the update could make the row
     * too large, so that elements need rows of their own.
     */
    private RowSize sizeIfInline(Key key, Row before, Update update, Origin origin) throws ImpossibleChangeException {
        if (before.leaves().size() + update.steps().size() <= limits.leaves()
                || update.isRenewal()
                || !maySpill(key, update)) {
            return RowSize.NONE;
        }
        Row exported = before.fill(ports.rows().clock());
        List<Leaf> leaves = update.draft(key, exported, ports.rows().next(origin.own), origin.time, origin.nowMillis)
                .leaves();
        return new RowSize(leaves.size(), Leaf.sizeBytes(leaves));
    }

    /** Returns null, and stages nothing, if the key has no element rows and needs none. */
    public @Nullable Delta update(Key key, Row before, Update update, Origin origin, OwnAttempt attempt)
            throws ImpossibleChangeException {
        RowSize wanted = sizeIfInline(key, before, update, origin);
        RowSize limit = new RowSize(Math.max(limits.leaves(), before.leaves().size()), Long.MAX_VALUE);
        if (!ElementPlace.spills(LargeCollections.hasHead(before), wanted, limit)) {
            return null;
        }
        KeyWrite write = begin(key, before, origin, attempt);
        if (update.isRenewal()) {
            renew(write, before.liveAt(origin.nowMillis), update.expiresMillis());
        } else {
            for (Step step : update.steps()) {
                Kind kind = step.kind();
                boolean isLarge =
                        kind != null && !LargeCollections.heads(before, kind).isEmpty();
                if (kind != null && ElementPlace.spills(isLarge, wanted, limit)) {
                    route(write, before, step, kind, update.expiresMillis());
                } else {
                    write.inline().apply(step, update.expiresMillis());
                }
            }
        }
        write.check(limits);
        return write.stage(origin.requestId);
    }

    /**
     * Applies a step, which is one change of one place, to the rows that it concerns. An element that is in the row of
     * the key stays there. A step that replaces or removes such an element also goes to the element's own row, if there
     * is one.
     */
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
        ElementPlace place = ElementPlace.of(true, isInline, replaces);
        if (place != ElementPlace.ROW) {
            write.inline().apply(step, expiresMillis);
        }
        // hasRow is called even if its result is not needed, because it marks the collection as changed. The write then
        // replaces the head, which records the clock of this replica and the expiry of the collection.
        boolean hasRow = write.hasRow(kind, name);
        if (place == ElementPlace.ROW || (place == ElementPlace.BOTH && hasRow)) {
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

    /**
     * The present control rows and element rows that a mutation may have changed. A replica that recognizes a retry
     * does not run the mutation again. It answers with the row of the key and these rows, which hold the effect of the
     * earlier attempt, so that the coordinator can send them to the other replicas.
     */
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

    private KeyWrite begin(Key key, Row before, Origin origin, OwnAttempt attempt) {
        ports.indexes().trim();
        return new KeyWrite(
                ports,
                new KeyWrite.Writer(origin.own, origin.time, origin.nowMillis, attempt, origin.mayLackExpiry),
                key,
                before);
    }
}
