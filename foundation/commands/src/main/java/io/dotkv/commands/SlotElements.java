package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the collection of a running command's key, within the {@link Allowance} of that command: its limits
 * on items and bytes. The <i>slot</i> has the state of the key when the command began, and the <i>edit</i> that
 * collects the command's changes. The <i>kind</i> is the Redis type of the collection, such as hash or list. Used by
 * one thread.
 */
public final class SlotElements {

    private final Slot slot;
    private final Kind kind;
    private final boolean exists;
    private final Allowance changes = Allowance.ofChange();

    /** @throws CommandException if the key holds only other kinds */
    public SlotElements(Slot slot, Kind kind) {
        this(slot, kind, slot.holds(kind));
    }

    /** @param exists false to begin an empty collection, whatever the key holds */
    public SlotElements(Slot slot, Kind kind, boolean exists) {
        this.slot = slot;
        this.kind = kind;
        this.exists = exists;
    }

    public boolean exists() {
        return exists;
    }

    /** The number of elements when the command began. */
    public long size() {
        return exists ? slot.state().size(kind) : 0;
    }

    /** The element with a name, after the changes that this command has made so far. */
    @Nullable
    public Element get(Bytes name) {
        SequencedMap<Bytes, Edit.Change> changed = slot.edit().elements();
        return switch (changed.isEmpty() ? null : changed.get(name)) {
            case null -> exists ? slot.state().element(kind, name) : null;
            case Edit.Change change -> change.after();
        };
    }

    public Iterable<Element> walk(Range range, boolean isReverse, long skipped) {
        return exists ? () -> slot.state().walk(kind, range, isReverse, skipped) : List.of();
    }

    public Iterable<Element> all() {
        return walk(Range.ALL, false, 0);
    }

    /**
     * All elements, for a reply with {@code itemsOfEach} items per element. If that reply would have too many items,
     * the command is refused before any element is read.
     */
    public Iterable<Element> allToReply(int itemsOfEach) {
        Allowance.ofReply().expect(size() * itemsOfEach);
        return all();
    }

    Iterator<Element> scan(long fromHash) {
        return exists ? slot.state().scan(kind, fromHash) : Collections.emptyIterator();
    }

    public long count(Range range) {
        if (range.equals(Range.ALL)) {
            return size();
        }
        return exists ? slot.state().count(kind, range) : 0;
    }

    @Nullable
    public Element end(boolean isLast) {
        Iterator<Element> walk = walk(Range.ALL, isLast, 0).iterator();
        return walk.hasNext() ? walk.next() : null;
    }

    /** The first {@code most} elements of a walk. Refuses the command if they do not fit into one reply. */
    public static List<Element> take(Iterable<Element> walk, long most) {
        Allowance allowance = Allowance.ofReply();
        List<Element> taken = new ArrayList<>();
        for (Iterator<Element> rest = walk.iterator(); taken.size() < most && rest.hasNext(); ) {
            Element element = rest.next();
            allowance.take(element.name().length() + (long) element.value().length());
            taken.add(element);
        }
        return taken;
    }

    /** Removes elements from one end. */
    public List<Element> pop(boolean isLast, long most) {
        List<Element> popped = take(walk(Range.ALL, isLast, 0), most);
        popped.forEach(this::remove);
        return popped;
    }

    /**
     * The elements in a range of indexes, which count from the end if {@code isReverse}. The walk begins at the nearer
     * end of the collection.
     */
    public List<Element> slice(IndexRange range, boolean isReverse) {
        if (range.count() == 0) {
            return List.of();
        }
        Allowance.ofReply().expect(range.count());
        long beyond = range.first() == 0 ? 0 : range.mirrored(size()).first();
        return range.first() <= beyond
                ? take(walk(Range.ALL, isReverse, range.first()), range.count())
                : take(walk(Range.ALL, !isReverse, beyond), range.count()).reversed();
    }

    public void put(Element element) {
        slot.edit().put(kind, checked(element));
    }

    /** Writes an unchanged element again, so that it survives a concurrent removal. */
    public void keep(Element element) {
        slot.edit().keep(kind, checked(element));
    }

    public void add(Element result, BigDecimal amount) {
        slot.edit().add(kind, checked(result), amount);
    }

    public void addDecimal(Element result, BigDecimal amount) {
        slot.edit().addDecimal(kind, checked(result), amount);
    }

    private Element checked(Element element) {
        Slot.checkSizes(kind, element, slot.maxCarriedBytes());
        changes.take(element.sizeBytes());
        return element;
    }

    /** Gives a field of a hash another expiry, or none for 0. */
    public void expire(Element field, long millis) {
        changes.take(field.sizeBytes());
        slot.edit().expire(field.expiring(millis));
    }

    /**
     * Removes an element. In a list, its value counts against the {@link Allowance} too, because the write reads the
     * element's row and holds it in memory, value included. A short command such as {@code LTRIM} could otherwise take
     * a huge amount of memory.
     */
    public void remove(Element element) {
        changes.take(kind == Kind.LIST ? element.sizeBytes() : element.name().length());
        slot.edit().remove(kind, element.name());
        expectWritten(slot.edit().elements().size());
    }

    /**
     * Fails early if the storage could not remove so many elements in one write. Strict keys have no such limit. The
     * {@code writer} of their slot is 0.
     */
    private void expectWritten(long elements) {
        CommandException.unless(elements <= Allowance.MAX_WRITTEN || slot.writer() == 0, Allowance.CHANGE_TOO_LARGE);
    }

    /** Removes the named elements, and replies with how many of them existed. */
    public Reply removeNamed(List<Bytes> names) {
        long removed = 0;
        for (Bytes name : names) {
            Element element = get(name);
            if (element != null) {
                remove(element);
                removed++;
            }
        }
        return Reply.of(removed);
    }

    /** Removes the elements at some indexes. Removing all elements costs the same for a collection of any size. */
    public void removeAt(IndexRange range) {
        if (range.count() == 0) {
            return;
        }
        long size = size();
        if (range.count() == size && isOnlyKind()) {
            slot.edit().clear();
            return;
        }
        changes.expect(range.count());
        expectWritten(range.count());
        long beyond = range.mirrored(size).first();
        Iterator<Element> walk = walk(Range.ALL, beyond < range.first(), Math.min(beyond, range.first()))
                .iterator();
        for (long left = range.count(); left > 0 && walk.hasNext(); left--) {
            remove(walk.next());
        }
    }

    public boolean isOnlyKind() {
        return Stream.of(Kind.values())
                .noneMatch(other -> other != kind && slot.state().has(other));
    }
}
