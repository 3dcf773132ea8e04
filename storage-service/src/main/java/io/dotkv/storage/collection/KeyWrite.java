package io.dotkv.storage.collection;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.CopyContext;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.kernel.types.Draft;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.RowEdit;
import io.dotkv.kernel.types.WriteStamp;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.replica.retry.OwnAttempt;
import io.dotkv.storage.replica.store.DueLeaves;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One write of a key, which may change the rows of its large collections. All rows are read while the write is put
 * together, so that {@link #stage} cannot fail halfway. Control rows are staged first, then element rows, then the row
 * of the key, so that the clock which a head records has all earlier events of the write.
 *
 * <p>An element is <i>inline</i> if it is stored in the row of the key. The <i>deadline</i> is a leaf in the control
 * row that says when all element rows expire. A long string is stored like a large collection: its elements are pieces
 * of the string, its <i>pages</i>, and a <i>header</i> leaf in the row of the key describes it.
 */
final class KeyWrite {

    /**
     * Who writes, and when.
     *
     * @param mayLackExpiry whether the replica may have missed a later expiry of the key. The write is then refused
     *     instead of deleting a collection that seems to have expired
     */
    record Writer(Actor own, HybridTime time, long nowMillis, OwnAttempt attempt, boolean mayLackExpiry) {}

    private record Part(Key key, Row before, RowEdit edit) {}

    /** A large collection that the write changes. */
    private static final class Touched {

        final ElementIndex index;
        final Part control;
        boolean isCleared;

        /** The dots of the element leaves that were moved or have expired, and are to be deleted; null for none. */
        @Nullable
        DotSet moved;

        long expiresMillis;

        Touched(ElementIndex index, Part control) {
            this.index = index;
            this.control = control;
        }

        /** When the element rows expire; 0 for never. The pages of a string expire with its header leaf instead. */
        long deadlineMillis() {
            return index.keys().kind() == Kind.STRING ? 0 : expiresMillis;
        }
    }

    private final CollectionPorts ports;
    private final Writer writer;
    private final Part main;
    private final EnumMap<Kind, Touched> touched = new EnumMap<>(Kind.class);
    private final LinkedHashMap<Key, Part> elements = new LinkedHashMap<>();
    private Function<Key, @Nullable Row> known = _ -> null;
    private boolean replacesAll;

    /** The expired leaves and outdated expiry marks that {@link #deleteEnded} has found. The write removes them too. */
    private DotSet ended = DotSet.EMPTY;

    KeyWrite(CollectionPorts ports, Writer writer, Key key, Row row) {
        this.ports = ports;
        this.writer = writer;
        this.main = new Part(key, row, new RowEdit());
    }

    Key key() {
        return main.key;
    }

    /** The changes of the row of the key. */
    RowEdit inline() {
        return main.edit;
    }

    /**
     * Avoids reads of element rows. No row is read if the collection is new: it has no head and no element rows, and no
     * row of the replica has a residual, so there is no row with only a context either.
     *
     * @param alreadyRead gives a row that was read after the last staged change, or null
     */
    void spareReads(Kind kind, Function<Key, @Nullable Row> alreadyRead) {
        boolean isNew = LargeCollections.heads(main.before, kind).isEmpty()
                && touch(kind).index.isVacant()
                && ports.rows().residualCount() == 0;
        known = isNew ? _ -> Row.EMPTY : alreadyRead;
    }

    /** Deletes all large collections. The first change of the key's row must then cover all its leaves. */
    void clearAll() {
        replacesAll = true;
        ElementRows.kinds().forEach(this::clear);
    }

    /** Deletes the element rows of a kind, if the key has a head for them. */
    void clear(Kind kind) {
        ElementRows collection = new ElementRows(main.key, kind);
        elements.sequencedKeySet().removeIf(row -> collection.equals(ElementRows.of(row)));
        if (!LargeCollections.heads(main.before, kind).isEmpty()) {
            touch(kind).isCleared = true;
            touch(kind).expiresMillis = 0;
        }
    }

    /** Deletes the leaves that a command such as {@code RENAME} has copied. The other leaves keep their expiry. */
    void deleteMoved(Kind kind, CopyContext copied) {
        Predicate<Leaf> isCopied =
                leaf -> LargeCollections.headOf(leaf) == null && copied.events().contains(leaf.dot());
        if (main.before.leaves().stream().anyMatch(isCopied)) {
            main.edit.remove(isCopied);
        }
        for (Leaf share : copied.shares()) {
            if (main.before.leaves().stream().anyMatch(later -> Cancels.continues(later, share))) {
                main.edit.cancel(share, writer.nowMillis);
            }
        }
        if (copied.hasElementRows()
                && !LargeCollections.heads(main.before, kind).isEmpty()) {
            Touched collection = touch(kind);
            collection.moved = copied.events()
                    .intersect(ports.rows().clock())
                    .union(Objects.requireNonNullElse(collection.moved, DotSet.EMPTY));
        }
    }

    /**
     * Deletes the expired leaves that commands have written, so that no later expiry of the key revives them. Call this
     * method after all other changes.
     *
     * @param isAbsent whether the key had no value. An expiry mark then belongs to an earlier value of the key, and is
     *     deleted even if its time is still to come
     * @throws NotServedException if the writer may lack a later expiry of a leaf that the write would not replace
     *     anyway
     */
    void deleteEnded(boolean isAbsent) {
        List<Leaf> going = new ArrayList<>(0);
        for (Leaf leaf : new DueLeaves(main.before).endedAt(writer.nowMillis)) {
            Kind headed = LargeCollections.headOf(leaf);
            if (!leaf.role().isOwn() && headed != null && headed != Kind.STRING) {
                touch(headed);
            } else if (!leaf.role().isOwn()) {
                going.add(leaf);
            }
        }
        if (writer.mayLackExpiry
                && !going.isEmpty()
                && !Collections.disjoint(going, checkedDraft(main).leaves())) {
            throw mayLackExpiry();
        }
        List<Leaf> marks = main.before.leaves().stream()
                .filter(leaf -> Marks.isExpiry(leaf) && (isAbsent || leaf.isExpiredAt(writer.nowMillis)))
                .toList();
        ended = Row.dotsOf(going).union(Row.dotsOf(marks));
    }

    private static NotServedException mayLackExpiry() {
        return new NotServedException(
                Refusal.Reason.NOT_VOTING,
                Refusal.Cause.MAY_LACK_EXPIRY,
                "the replica may have missed a later expiry of the key");
    }

    /**
     * Deletes the element rows that the writers of the present heads had seen, such as the pages of a string that this
     * write replaces. Element rows whose head has not reached this replica yet belong to a concurrent write, and stay.
     */
    void clearSeenByHeads(Kind kind) {
        List<Leaf> heads = LargeCollections.heads(main.before, kind);
        if (!heads.isEmpty()) {
            touch(kind).moved =
                    LargeCollections.seenBy(heads).intersect(ports.rows().clock());
        }
    }

    /** Adds an end mark for the expiries up to a time. It takes over the marks whose time has passed here. */
    void endMark(long millis) {
        DotSet seen = ports.rows().clock().union(main.before.context());
        long lastMillis = main.before.leaves().stream()
                .filter(leaf -> Marks.isEnd(leaf) && leaf.isExpiredAt(writer.nowMillis))
                .mapToLong(Leaf::expiresMillis)
                .reduce(millis, Math::max);
        main.edit.endMark(seen, lastMillis);
    }

    /**
     * Stages an end mark as the only change of the key. It has no write id and no record in the history.
     * Its time is not before the expiry, so that later writes begin a new life of the key.
     */
    Delta stageEndMark(long millis) {
        List<Delta> parts = new ArrayList<>();
        elements.sequencedValues().forEach(pop -> stagePart(pop, "", parts));
        endMark(millis);
        HybridTime time = timeOf(main).max(HybridTime.ofMillis(millis));
        try {
            Delta delta = main.edit
                    .draft(main.key, main.before.fill(ports.rows().clock()), firstEvent(), time, writer.nowMillis)
                    .delta(DotSet.EMPTY);
            ports.rows().join(delta, main.before);
            return delta.withParts(parts);
        } catch (ImpossibleChangeException e) {
            throw new IllegalStateException("a mark can always be written", e);
        }
    }

    /** Whether the replica has applied all these events. */
    boolean hasSeen(DotSet events) {
        return ports.rows().clock().containsAll(events);
    }

    /** The first dot that this write will take. */
    Dot firstEvent() {
        return ports.rows().next(writer.own);
    }

    /** The time and actor of this write. The time is newer than the leaves in the row of the key. */
    WriteStamp stamp() {
        return new WriteStamp(timeOf(main), writer.own);
    }

    /** Sets when the element rows of a kind end; 0 for never. */
    void expire(Kind kind, long millis) {
        touch(kind).expiresMillis = millis;
    }

    /** Whether an element has a row with a leaf that is not deleted. */
    boolean hasRow(Kind kind, Bytes name) {
        Touched collection = touch(kind);
        return !collection.isCleared
                && !collection.index.undeleted(part(kind, name).before).isEmpty();
    }

    /**
     * The changes of the row of an element. The first change removes the row's deleted leaves, so that an increment
     * does not add to the sum of a deleted share.
     */
    RowEdit element(Kind kind, Bytes name) {
        Touched collection = touch(kind);
        Part part = part(kind, name);
        List<Leaf> deleted = collection.index.deleted(part.before);
        Predicate<Leaf> isDeleted = leaf -> collection.isCleared
                || deleted.contains(leaf)
                || (collection.moved != null && collection.moved.contains(leaf.dot()));
        if (part.edit.isEmpty() && Iterables.any(part.before.leaves(), isDeleted::test)) {
            part.edit.remove(isDeleted);
        }
        return part.edit;
    }

    /** Spares the read of the row of a {@linkplain FreshElements fresh} element. */
    void spareRead(Kind kind, Bytes name) {
        elements.computeIfAbsent(
                touch(kind).index.rowKey(Element.digestOf(name)), key -> new Part(key, Row.EMPTY, new RowEdit()));
    }

    /** The leaves in the row of an element before this write. */
    List<Leaf> leavesOf(Kind kind, Bytes name) {
        return part(kind, name).before.leaves();
    }

    /** The changes of the row of a pending pop. */
    RowEdit pendingPop(Key row, Row before) {
        return elements.computeIfAbsent(row, _ -> new Part(row, before, new RowEdit())).edit;
    }

    private Part part(Kind kind, Bytes name) {
        ports.indexes().step();
        return elements.computeIfAbsent(touch(kind).index.rowKey(Element.digestOf(name)), key -> {
            Row row = known.apply(key);
            return row == null ? read(key) : new Part(key, row, new RowEdit());
        });
    }

    private Part read(Key key) {
        return new Part(key, ports.row(key), new RowEdit());
    }

    /**
     * Adds a collection to those that the write changes. An expired collection is deleted first.
     *
     * @throws NotServedException if the writer may lack a later expiry of the collection
     */
    private Touched touch(Kind kind) {
        return touched.computeIfAbsent(kind, _ -> {
            ElementIndex index = ports.indexes().of(new ElementRows(main.key, kind));
            Touched collection = new Touched(index, new Part(index.control(), index.controlRow(ports), new RowEdit()));
            List<Leaf> deciding = LargeCollections.decidingHeads(main.before, kind);
            List<Leaf> heads = deciding.isEmpty() ? LargeCollections.heads(main.before, kind) : deciding;
            List<Leaf> expired = heads.stream()
                    .filter(head -> head.isExpiredAt(writer.nowMillis))
                    .toList();
            long endMillis = LargeCollections.endMillis(deciding, collection.control.before);
            collection.isCleared = (endMillis != 0 && endMillis <= writer.nowMillis)
                    || (!heads.isEmpty() && expired.size() == heads.size());
            if (!deciding.isEmpty() && !expired.isEmpty()) {
                collection.moved = LargeCollections.clocksOf(expired);
            }
            if ((collection.isCleared || collection.moved != null) && writer.mayLackExpiry) {
                throw mayLackExpiry();
            }
            collection.expiresMillis = collection.isCleared ? 0 : endMillis;
            if (kind == Kind.STRING) {
                // Only the string's header says which pages count. A clear mark could delete the pages of a later
                // string.
                collection.isCleared = false;
                collection.moved = null;
            }
            return collection;
        });
    }

    /** Whether the write changes only the row of the key. */
    boolean isInline() {
        return touched.isEmpty() && elements.isEmpty();
    }

    /** Checks each row as it would be, without staging anything. */
    void check(KeyLimits limits) throws ImpossibleChangeException {
        for (Part part : Iterables.concat(elements.sequencedValues(), List.of(main))) {
            limits.check(part.before.leaves(), draft(part).leaves());
        }
    }

    /** The delta of this write, if the write changes only the row of the key. */
    Delta inlineDelta(String requestId) {
        return delta(main, requestId);
    }

    /** @param requestId identifies the write for retries; empty if the write gets no write id */
    Delta stage(String requestId) {
        List<Delta> parts = new ArrayList<>();
        for (Touched collection : touched.values()) {
            editControl(collection);
            stagePart(collection.control, requestId, parts);
        }
        // The index remembers which inline elements have no row of their own, and forgets that when element rows are
        // staged. That knowledge is restored below, because this write leaves no element both inline and in its own
        // row.
        List<DotSet> onlyInline =
                touched.values().stream().map(each -> each.index.onlyInline()).toList();
        elements.sequencedValues().forEach(part -> stagePart(part, requestId, parts));
        Iterator<DotSet> known = onlyInline.iterator();
        for (Touched collection : touched.values()) {
            collection.index.onlyInline(known.next());
            if (!editHead(collection) && collection.deadlineMillis() != 0) {
                // No head is left. A deadline that stayed would end the elements of a later collection under this key.
                Part control = read(collection.index.control());
                control.edit.deadline(0);
                stagePart(control, requestId, parts);
            }
        }
        return stageInline(delta(main, requestId), requestId).withParts(parts);
    }

    /**
     * Stages the delta of the key's row: the {@link #inlineDelta}, or the last delta of a write whose other rows are
     * staged.
     */
    Delta stageInline(Delta delta, String requestId) {
        return join(main, delta, WriteId.of(requestId, main.key));
    }

    /** Stages the delete of a key without large collections as the whole write, by a short path. */
    Delta stageSmallDelete(String requestId) {
        Delta delta = Draft.removalOfAll(
                main.key,
                main.before.fill(ports.rows().clock()),
                ports.history().next(writer.own, main.key));
        if (!requestId.isEmpty()) {
            delta = delta.withAttempt(writer.attempt.of(delta, main.before, timeOf(main), HybridTime.ZERO, List.of()));
        }
        return stageInline(ports.withResets(delta, main.before, writer.nowMillis), requestId);
    }

    private void editControl(Touched collection) {
        Row before = collection.control.before;
        if (collection.isCleared) {
            // The elements of an expired head can still be on their way from another region.
            DotSet gone = ports.rows().clock().union(Objects.requireNonNullElse(collection.moved, DotSet.EMPTY));
            collection.control.edit.clearMark(gone.union(LargeCollections.cleared(before)));
        } else if (collection.moved != null) {
            collection.control.edit.partialClearMark(collection.moved.union(LargeCollections.cleared(before)));
        }
        if (collection.deadlineMillis() != (collection.isCleared ? 0 : LargeCollections.deadlineMillis(before))) {
            collection.control.edit.deadline(collection.deadlineMillis());
        }
    }

    /**
     * Writes or removes the head, and returns whether a head is left. The head is removed only if the collection is
     * surely empty. That is not sure while the index is still counting the rows, or if the replica lacks events that a
     * head's writer had, and so may lack elements.
     */
    private boolean editHead(Touched collection) {
        Kind kind = collection.index.keys().kind();
        DotSet clock = ports.rows().clock();
        boolean hasAll = collection.isCleared
                || clock.containsAll(LargeCollections.clocksOf(LargeCollections.heads(main.before, kind)));
        if (collection.index.size() > 0 || !collection.index.isCounted() || !hasAll) {
            main.edit.head(kind, clock.base(), collection.expiresMillis);
            return true;
        }
        if (!replacesAll || main.edit.isEmpty()) {
            main.edit.removeHeads(kind);
        }
        return false;
    }

    private void stagePart(Part part, String requestId, List<Delta> parts) {
        if (!part.edit.isEmpty()) {
            Delta delta = delta(part, requestId);
            parts.add(join(part, delta, WriteId.ofPart(requestId, delta)));
        }
    }

    private Draft draft(Part part) throws ImpossibleChangeException {
        Row exported = part.before.fill(ports.rows().clock());
        return part.edit.draft(
                part.key, exported, ports.history().next(writer.own, part.key), timeOf(part), writer.nowMillis);
    }

    private HybridTime timeOf(Part part) {
        HybridTime newest = Leaf.newestTime(main.before.leaves()).max(Leaf.newestTime(part.before.leaves()));
        return writer.attempt.ranking().timeOf(writer.time, newest);
    }

    private Draft checkedDraft(Part part) {
        try {
            return draft(part);
        } catch (ImpossibleChangeException e) {
            throw new IllegalStateException("only steps of updates can be impossible, and those were checked", e);
        }
    }

    /**
     * The delta of one row. It carries a description of the attempt ({@code AttemptFacts}), by which replicas compare
     * it with a retry. The removal of expired leaves and outdated expiry marks, and the cancels and removal marks for
     * what the write removes, differ from replica to replica. They are added after that description is made, so that
     * they do not make attempts of the same write look different.
     *
     * @param requestId empty if the write has no write id; the attempt is then not described
     */
    private Delta delta(Part part, String requestId) {
        Draft draft = checkedDraft(part);

        Delta delta = draft.delta(ports.peers().everywhere(ports.rows().clock()));
        if (!requestId.isEmpty()) {
            delta = delta.withAttempt(
                    writer.attempt.of(delta, part.before, timeOf(part), clearedTime(), draft.amounts()));
        }
        return ports.withResets(
                delta.removing(part.key.equals(main.key) ? ended : staleMarks(part, delta)),
                part.before,
                writer.nowMillis);
    }

    /**
     * The expiry marks in an element row that a write makes outdated. They are outdated if the element had no live
     * value, or if the write stores a leaf that brings an expiry instead of keeping the present one. A share does not
     * count as such a leaf.
     */
    private DotSet staleMarks(Part part, Delta write) {
        List<Leaf> marks = part.before.leaves().stream().filter(Marks::isExpiry).toList();
        boolean areStale = !marks.isEmpty()
                && (part.before.liveAt(writer.nowMillis).leaves().isEmpty()
                        || write.leaves().stream()
                                .anyMatch(leaf -> write.events().contains(leaf.dot())
                                        && !Cancels.isShare(leaf)
                                        && (leaf.role().isOwn() || leaf.role().sets())));
        return areStale ? Row.dotsOf(marks) : DotSet.EMPTY;
    }

    /**
     * The newest time among the elements that the write deletes with their collection; zero if it deletes none. The
     * rank of the attempt depends on the newest time that it replaces. The write does not read the rows of these
     * elements, so the time comes from the row of the key, which has the head.
     */
    private HybridTime clearedTime() {
        boolean clears = replacesAll;
        for (Touched collection : touched.values()) {
            clears |= collection.isCleared;
        }
        return clears ? Leaf.newestTime(main.before.leaves()) : HybridTime.ZERO;
    }

    private Delta join(Part part, Delta write, @Nullable WriteId name) {
        Delta delta = ports.history().record(write, part.before, writer.time.millis(), false);
        ports.rows().join(delta, part.before, name);
        return delta;
    }
}
