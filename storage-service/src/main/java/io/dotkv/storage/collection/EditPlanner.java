package io.dotkv.storage.collection;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.KeyExpiry;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Patches;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.kernel.types.RowEdit;
import io.dotkv.storage.collection.ElementPlace.RowSize;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which rows the <i>edit</i> of a command goes to: the change that the command makes to its key. A collection
 * stays <i>inline</i>, in the row of its key, while that row is small. Otherwise it <i>spills</i>: each element that is
 * written gets a row of its own, and loses its inline leaves. An increment of an inline element is the exception, and
 * stays beside the leaves that it adds to. Only a write moves an element, since a copy with a new dot would survive a
 * concurrent removal.
 */
final class EditPlanner {

    static final int INLINE_LEAVES = 64;
    private static final RowSize INLINE_LIMIT = new RowSize(INLINE_LEAVES, 16 << 10);

    /** The most bytes of one write, which must fit into one batch and one message. */
    private static final long WRITE_BYTES = 32 << 20;

    private final StoredKey state;
    private final Edit edit;
    private final KeyWrite write;
    private final CommandRunner.Attempt attempt;
    private final FreshElements fresh;

    private final long expiresMillis;

    /**
     * The role of a new leaf that leaves the expiry of its key as it is. The {@link ExpiryRole} of a leaf says whether
     * it sets the expiry of its key ({@code SETS}), ends with its key ({@code KEEPS}), or has an expiry of its own
     * ({@code OWN}).
     */
    private final ExpiryRole keeping;

    EditPlanner(StoredKey state, Edit edit, KeyWrite write, CommandRunner.Attempt attempt, FreshElements fresh) {
        this.attempt = attempt;
        this.fresh = fresh;
        this.state = state;
        this.edit = edit;
        this.write = write;
        this.expiresMillis = edit.expiry().orElse(edit.clears() ? 0 : state.expiresMillis());
        this.keeping = hasValueBeyondExpiry() ? ExpiryRole.OWN : ExpiryRole.KEEPS;
    }

    /**
     * Whether the key has a value that no Redis command has written, and whose own expiry makes {@code TTL} differ from
     * the expiry that a command has set. For example, a command has set 10 s, and a put has added a value that lives
     * for 60 s, so {@code TTL} says 60. New leaves then get these 60 s as their own expiry, since they would otherwise
     * end after 10 s. False if the edit clears the key or sets an expiry.
     */
    private boolean hasValueBeyondExpiry() {
        Leaf setter = edit.clears() || edit.expiry().isPresent()
                ? null
                : KeyExpiry.setterIn(state.row().leaves());
        return setter != null
                && setter.expiresMillis() != expiresMillis
                && !setter.isExpiredAt(state.nowMillis())
                && state.kind() != null
                && state.row().leaves().stream()
                        .anyMatch(leaf -> leaf.role().isOwn()
                                && !CancelLeaves.isCancel(leaf)
                                && !Marks.isMark(leaf)
                                && !leaf.isExpiredAt(state.nowMillis()));
    }

    /** The expiry role of a new leaf that sets the expiry of its key. */
    private ExpiryRole setting() {
        return keeping.isOwn() ? keeping : ExpiryRole.SETS;
    }

    /** Refuses an edit with a name that is too long, or with more changes than one write can take. */
    static void check(Key key, Edit edit) {
        long bytes = 0;
        for (Map.Entry<Bytes, Edit.Change> change : edit.elements().sequencedEntrySet()) {
            int most = Objects.requireNonNull(edit.kind()).maxNameBytes();
            if (change.getKey().length() > most) {
                throw new CommandException("ERR a member or field of this type has at most " + most + " bytes");
            }
            bytes += key.bytes().length() + sizeOf(change.getValue());
        }
        int count = edit.elements().size();
        CommandException.unless(
                count <= Allowance.MAX_WRITTEN && (bytes <= WRITE_BYTES || count == 1), Allowance.CHANGE_TOO_LARGE);
    }

    /** Refuses a string whose pages, each with a copy of the key, are too large for one write. */
    static void checkPages(Key key, int length) {
        if ((long) length + (long) key.bytes().length() * (length / PagedString.PAGE_BYTES) > WRITE_BYTES) {
            throw new CommandException("ERR a string, with the key counted for each KiB, has at most "
                    + (WRITE_BYTES >> 20) + " MiB; use a shorter key");
        }
    }

    private static long sizeOf(Edit.Change change) {
        Element after = change.after();
        return after == null ? 0 : after.sizeBytes();
    }

    void plan(StringPlanner strings) {
        write.inline().as(keeping);
        Edit.Moved moved = edit.moved();
        if (moved != null) {
            write.deleteMoved(moved.kind(), moved.context());
            return;
        }
        Bytes string = edit.string();
        BigDecimal decimal = edit.decimalAmount();
        boolean isPut = string != null && edit.amount().isEmpty() && decimal == null;
        if (edit.clears()) {
            write.clearAll();
            if (!isPut) {
                write.inline().remove(_ -> true);
            }
        }
        Kind kind = edit.kind();
        Patches patches = edit.patches();
        boolean isSet = (isPut || edit.patches() != null) && edit.clears() && !edit.keepsExpiry();
        if (string != null && edit.keepsExpiry()) {
            write.inline().putStringInstead(string, expiresMillis);
        } else if (string != null && isPut) {
            write.inline().as(isSet ? setting() : keeping).putString(string, edit.clears(), expiresMillis);
            write.inline().as(keeping);
        } else if (string != null && decimal != null) {
            write.inline().addDecimalToString(decimal, string, expiresMillis);
        } else if (string != null) {
            write.inline().addToString(edit.amount().getAsLong(), string, expiresMillis);
        } else if (patches != null) {
            write.inline().as(isSet ? setting() : keeping);
            strings.plan(patches, write, expiresMillis);
            write.inline().as(keeping);
        } else if (kind != null) {
            planElements(kind);
        }
        if (edit.expiry().isPresent() && !edit.clears()) {
            renew(isPut);
        }
        if (edit.expiry().isPresent() && !isSet && !edit.keepsExpiry() && !keeping.isOwn()) {
            write.inline().expiryMark(expiresMillis);
        }
        if (!edit.clears() && !keeping.isOwn() && state.mayHaveEnded()) {
            write.deleteEnded(state.kind() == null && !hasOvertakingExpiry());
        }
    }

    /**
     * Whether the expiry of a key that seems absent has arrived before earlier events, which may be its elements. No
     * client can have seen that expiry here, so it counts as concurrent with this write.
     */
    private boolean hasOvertakingExpiry() {
        Leaf setter = KeyExpiry.setterIn(state.row().leaves());
        if (setter == null) {
            return false;
        }
        DotSet earlier = DotSet.EMPTY;
        for (Leaf head : state.live()) {
            Kind kind = LargeCollections.headOf(head);
            if (kind == null || head.time().compareTo(setter.time()) < 0) {
                continue;
            }
            LargeCollection rows = state.collection(kind).rows();
            DotSet seen = LargeCollections.clocksOf(List.of(head));
            if (rows == null
                    || write.hasSeen(seen)
                    || !rows.index().isEmptyAt(setter.time().millis())) {
                return false;
            }
            // A later head does not tell which events of other actors came before the expiry.
            earlier = earlier.union(
                    head.time().equals(setter.time())
                            ? seen
                            : DotSet.upTo(setter.dot().actor(), setter.dot().counter()));
        }
        return !write.hasSeen(earlier);
    }

    private void planElements(Kind kind) {
        List<Leaf> leaves = edit.clears() ? List.of() : state.live();
        Set<Bytes> inline = changedAmong(leaves, kind);
        boolean wasLarge = !edit.clears() && state.collection(kind).isLarge();
        boolean spills = ElementPlace.spills(wasLarge, sizeIfInline(leaves, inline), INLINE_LIMIT) || needsRows(kind);

        if (spills) {
            write.expire(kind, expiresMillis);
            write.spareReads(kind, wasLarge ? state.collection(kind)::knownRow : _ -> null);
        }
        Set<Bytes> leaving = new HashSet<>();
        boolean removesLarge = false;
        // The attempts of a write with an id must have the same steps at all replicas.
        boolean areFirst = kind == Kind.LIST && !attempt.mode().storesWriteIds();
        for (Map.Entry<Bytes, Edit.Change> each : edit.elements().sequencedEntrySet()) {
            Bytes name = each.getKey();
            Edit.Change change = each.getValue();
            if (change instanceof Edit.Remove) {
                // The element is removed both from its own row and from the row of the key, because another replica may
                // have missed the write that moved the element.
                if (wasLarge) {
                    write.element(kind, name).remove(_ -> true);
                    removesLarge = true;
                    areFirst = areFirst && fresh.areFirst(write.leavesOf(kind, name), attempt.own());
                }
                if (inline.contains(name)) {
                    leaving.add(name);
                }
            } else if (planWrite(kind, change, spills, inline.contains(name)) == ElementPlace.BOTH) {
                leaving.add(name);
            }
        }
        Predicate<Leaf> isLeaving = leaf -> !leaving.isEmpty()
                && ElementLeaves.kindOf(leaf) == kind
                && leaving.contains(ElementLeaves.nameOf(leaf));
        if (leaving.isEmpty() && (areFirst || !removesLarge)) {
            return;
        }
        if (areFirst
                && fresh.areFirst(
                        state.row().leaves().stream().filter(isLeaving).toList(), attempt.own())) {
            write.inline().removeFirst(isLeaving);
        } else {
            write.inline().remove(isLeaving);
        }
    }

    /**
     * In a write without an id, only a fresh list element has a row with a single event. Other replicas rely on that,
     * and do not read such a row.
     */
    private void beginListElement(Bytes name, boolean hasRow) {
        if (!fresh.isFresh(name)) {
            fresh.rewrites();
            if (hasRow && !attempt.mode().storesWriteIds()) {
                write.element(Kind.LIST, name).remove(_ -> true);
            }
        } else if (hasRow) {
            write.spareRead(Kind.LIST, name);
        }
    }

    /** Writes one element, and returns whether it went to the key's row, to its own row, or to both. */
    private ElementPlace planWrite(Kind kind, Edit.Change change, boolean spills, boolean isInline) {
        Element element = Objects.requireNonNull(change.after());
        boolean adds = change instanceof Edit.Add || change instanceof Edit.AddDecimal;
        ElementPlace place = ElementPlace.of(spills, isInline, !adds);
        if (kind == Kind.LIST) {
            beginListElement(element.name(), place != ElementPlace.INLINE);
        }
        RowEdit row = place == ElementPlace.INLINE ? write.inline() : write.element(kind, element.name());
        long millis = place == ElementPlace.INLINE ? expiresMillis : ownExpiry(kind, change);
        if (place != ElementPlace.INLINE && kind.hasIncrements()) {
            row.as(kind == Kind.HASH && !adds && !edit.keepsExpiry() ? setting() : keeping);
        }
        if (change instanceof Edit.Add add) {
            row.add(kind, add, millis);
        } else if (change instanceof Edit.AddDecimal add && adds) {
            row.addDecimal(add, millis);
        } else if (change instanceof Edit.Expire && place == ElementPlace.ROW) {
            row.renew(millis);
            if (!keeping.isOwn()) {
                row.expiryMark(millis);
            }
        } else {
            row.put(kind, element, millis);
        }
        return place;
    }

    /**
     * Whether the elements need rows of their own at any size. In the row of the key, a leaf has the expiry of the key,
     * so a field with its own expiry cannot be there. A stream has long-lived elements, such as its consumer groups,
     * which would stay in the row of the key for ever, and be written again with each change of the stream.
     */
    private boolean needsRows(Kind kind) {
        return kind == Kind.STREAM
                || (kind == Kind.HASH
                        && Iterables.any(edit.elements().sequencedValues(), change -> ownExpiry(kind, change) != 0));
    }

    private static long ownExpiry(Kind kind, Edit.Change change) {
        Element field = kind == Kind.HASH ? change.after() : null;
        return field == null ? 0 : field.expiresMillis();
    }

    /** The names of the changed elements that have one of these leaves. */
    private Set<Bytes> changedAmong(List<Leaf> leaves, Kind kind) {
        Set<Bytes> names = new HashSet<>();
        for (Leaf leaf : leaves) {
            Bytes name = ElementLeaves.kindOf(leaf) == kind ? ElementLeaves.nameOf(leaf) : null;
            if (name != null && edit.elements().containsKey(name)) {
                names.add(name);
            }
        }
        return names;
    }

    /** The size of the key's row if all changes were inline. An edit that only removes needs no room at all. */
    private RowSize sizeIfInline(List<Leaf> leaves, Set<Bytes> inline) {
        int written = 0;
        int added = 0;
        long bytes = Leaf.sizeBytes(leaves);
        for (Map.Entry<Bytes, Edit.Change> each : edit.elements().sequencedEntrySet()) {
            if (!(each.getValue() instanceof Edit.Remove)) {
                written++;
                added += inline.contains(each.getKey()) ? 0 : 1;
                bytes += sizeOf(each.getValue());
            }
        }
        return written == 0 ? RowSize.NONE : new RowSize(leaves.size() + added + records(), bytes);
    }

    /**
     * Counts the removal marks and cancels that removed elements have left. They stay for a while, and must not pile up
     * in the row of the key.
     */
    private int records() {
        int count = 0;
        for (Leaf leaf : state.row().leaves()) {
            count += Marks.isRecord(leaf) ? 1 : 0;
        }
        return count;
    }

    /** @param isStringReplaced whether the string is written again, with its expiry */
    private void renew(boolean isStringReplaced) {
        boolean isAnyRenewed = false;
        for (Leaf leaf : state.live()) {
            Kind headed = LargeCollections.headOf(leaf);
            if (headed != null && state.collection(headed).isLarge()) {
                write.expire(headed, expiresMillis);
            }
            isAnyRenewed |= RowEdit.isRenewedBy(leaf, expiresMillis)
                    && !(isStringReplaced && ElementLeaves.kindOf(leaf) == Kind.STRING);
        }
        if (isAnyRenewed) {

            write.inline().renew(expiresMillis);
        }
    }
}
