package io.dotkv.commands.verbs;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Patches;
import io.dotkv.kernel.collections.Range;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The whole value of one key in memory. The key has one Redis type, its <i>kind</i>, at a time. Sets and hashes are
 * walked in the order in which their elements were added. Used by one thread.
 */
public final class MemoryValue implements KeyState {

    private @Nullable Kind kind;
    private Bytes string = Bytes.EMPTY;
    private long expiresMillis;

    /** No field of a hash expires before this time. */
    private long fieldsDueMillis = Long.MAX_VALUE;

    private final Bytes firstVersion;
    private long changes;
    private final LinkedHashMap<Bytes, Element> byName = new LinkedHashMap<>();

    /** The elements in their order. The index is built when it is first needed, and then kept up to date. */
    private @Nullable NavigableMap<Bytes, Element> byOrder;

    /** The elements by the digests of their names, for scans. This index is also built on first use. */
    private @Nullable NavigableMap<Bytes, Element> byDigest;

    /** An absent key. */
    public MemoryValue() {
        this(Bytes.EMPTY);
    }

    private MemoryValue(Bytes firstVersion) {
        this.firstVersion = firstVersion;
    }

    /**
     * The key that holds {@linkplain #encode these bytes}. Any bytes that are no encoded collection are a string.
     *
     * @param expiresMillis the {@link #endMillis} of the stored value
     * @param version what {@link #version} returns until the key is changed
     */
    public static MemoryValue decode(Bytes stored, long expiresMillis, Bytes version) {
        MemoryValue value = new MemoryValue(version);
        Edit edit = ValueFormat.read(stored);
        value.apply(edit);
        value.expiresMillis = edit.expiry().orElse(expiresMillis);
        value.changes = 0;
        return value;
    }

    /**
     * Whether a stored value is a stream, or a hash with a field that expires. A node that does not support these two
     * forms would show such a value as a string.
     */
    public static boolean hasStreamOrFieldExpiry(Bytes stored) {
        return ValueFormat.hasStreamOrFieldExpiry(stored);
    }

    /**
     * Whether these bytes may contain, at any offset, the stored form of a hash that has an expiring field. A caller
     * with many values in one payload, such as a group of strict keys, need not decode them if this is false.
     */
    public static boolean mayContainExpiringFields(Bytes bytes) {
        byte[] all = bytes.array();
        byte[] mark = ValueFormat.EXPIRING_HASH_MARK.array();
        for (int at = 0; at + mark.length <= all.length; at++) {
            if (all[at] == mark[0] && Arrays.equals(all, at, at + mark.length, mark, 0, mark.length)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a stored value is a hash that ends because its last field expires, before the key itself does. Only such
     * a value has the key's expiry in its stored form.
     */
    public static boolean endsWithLastField(Bytes stored) {
        return stored.startsWith(ValueFormat.EXPIRING_HASH_MARK)
                && ValueFormat.read(stored).expiry().isPresent();
    }

    /**
     * The times at which fields of a stored hash expire while other fields remain. Empty for any other value.
     *
     * @param expiresMillis the {@link #endMillis} of the stored value
     */
    public static long[] fieldExpiriesBeforeEnd(Bytes stored, long expiresMillis) {
        if (!stored.startsWith(ValueFormat.EXPIRING_HASH_MARK)) {
            return new long[0];
        }
        MemoryValue hash = decode(stored, expiresMillis, Bytes.EMPTY);
        long endMillis = hash.endMillis();
        return hash.byName.sequencedValues().stream()
                .mapToLong(Element::expiresMillis)
                .filter(millis -> millis != 0 && (endMillis == 0 || millis < endMillis))
                .toArray();
    }

    /**
     * The stored form: a string as it is, a collection as one value. Null for an absent key. The caller stores
     * {@link #endMillis} beside these bytes.
     */
    public @Nullable Bytes encode() {
        return kind == null ? null : ValueFormat.write(kind, this);
    }

    /** All elements in their order. A string is one element. */
    public Iterable<Element> elements() {
        Kind held = kind;
        if (held == null) {
            return List.of();
        }
        return held == Kind.STRING
                ? List.of(Element.field(Bytes.EMPTY, string))
                : () -> walk(held, Range.ALL, false, 0);
    }

    /** The same without the fields that have expired by a time. */
    public Iterable<Element> elementsAt(long wallMillis) {
        return () -> StreamSupport.stream(elements().spliterator(), false)
                .filter(each -> kind != Kind.HASH || each.expiresMillis() == 0 || each.expiresMillis() > wallMillis)
                .iterator();
    }

    boolean hasExpiringFields() {
        return fieldsDueMillis != Long.MAX_VALUE
                && byName.sequencedValues().stream().anyMatch(field -> field.expiresMillis() != 0);
    }

    /** The time at which the key is gone, because it expires or the last field of its hash does; 0 for never. */
    public long endMillis() {
        if (fieldsDueMillis == Long.MAX_VALUE) {
            return expiresMillis;
        }
        long last = 0;
        for (Element field : byName.sequencedValues()) {
            if (field.expiresMillis() == 0) {
                return expiresMillis;
            }
            last = Math.max(last, field.expiresMillis());
        }
        return expiresMillis == 0 ? last : Math.min(last, expiresMillis);
    }

    /** Whether a command has changed the key, or the key has expired, since this object was made. */
    public boolean isChanged() {
        return changes > 0;
    }

    /** Deletes the key if it has expired, runs a command, and applies the edit of that command. */
    public Executed run(Command command, long nowMillis, CommandId id, int maxValueBytes) {
        if (expiresMillis != 0 && expiresMillis <= nowMillis) {
            clear();
            changes++;
        }
        if (fieldsDueMillis <= nowMillis) {
            expireFields(nowMillis);
        }
        Edit edit = new Edit();
        Reply reply = command.run(new Slot(this, edit, nowMillis, id, maxValueBytes));
        return new Executed(reply, reply instanceof Reply.Failed ? Executed.Effect.NONE : apply(edit), 0);
    }

    /**
     * Removes the expired fields. The key does not count as changed, because a changed key has to be stored, and the
     * user may only be allowed to read.
     */
    private void expireFields(long nowMillis) {
        Edit due = new Edit();
        fieldsDueMillis = Long.MAX_VALUE;
        for (Element field : byName.sequencedValues()) {
            if (field.expiresMillis() > nowMillis) {
                fieldsDueMillis = Math.min(fieldsDueMillis, field.expiresMillis());
            } else if (field.expiresMillis() != 0) {
                due.remove(Kind.HASH, field.name());
            }
        }
        long before = changes;
        apply(due);
        changes = before;
    }

    public Executed.Effect apply(Edit edit) {
        boolean existed = kind != null;
        if (!edit.isVisible()) {
            return Executed.Effect.NONE;
        }
        if (edit.clears() || (edit.kind() != null && edit.kind() != kind)) {
            clear();
        }
        kind = edit.kind() == null ? kind : edit.kind();
        Patches patches = edit.patches();
        string = patches != null ? patches.appliedTo(string) : Objects.requireNonNullElse(edit.string(), string);
        expiresMillis = edit.expiry().orElse(expiresMillis);
        edit.elements().forEach((name, change) -> replace(name, change.after()));
        if (kind != Kind.STRING && byName.isEmpty()) {
            clear();
        }
        if (kind == null && !existed) {
            return Executed.Effect.NONE;
        }
        changes++;
        return kind == null ? Executed.Effect.DELETED : Executed.Effect.CHANGED;
    }

    private void clear() {
        kind = null;
        string = Bytes.EMPTY;
        expiresMillis = 0;
        fieldsDueMillis = Long.MAX_VALUE;
        byName.clear();
        byOrder = null;
        byDigest = null;
    }

    private void replace(Bytes name, @Nullable Element element) {
        Element old = element == null ? byName.remove(name) : byName.put(name, element);
        if (kind == Kind.HASH && element != null && element.expiresMillis() != 0) {
            fieldsDueMillis = Math.min(fieldsDueMillis, element.expiresMillis());
        }
        if (byOrder != null && old != null) {
            byOrder.remove(old.order());
        }
        if (byOrder != null && element != null) {
            byOrder.put(element.order(), element);
        }
        if (byDigest != null) {
            byDigest.compute(Element.digestOf(name), (_, _) -> element);
        }
    }

    private NavigableMap<Bytes, Element> indexed(Function<Element, Bytes> key) {
        TreeMap<Bytes, Element> index = new TreeMap<>();
        byName.sequencedValues().forEach(element -> index.put(key.apply(element), element));
        return index;
    }

    private SequencedCollection<Element> within(Kind of, Range range) {
        Bytes to = range.to();
        if (of != kind || (to != null && to.compareTo(range.from()) <= 0)) {
            return List.of();
        }
        if (!of.isOrdered()) {
            return byName.sequencedValues();
        }
        if (byOrder == null) {
            byOrder = indexed(Element::order);
        }
        return (to == null ? byOrder.tailMap(range.from(), true) : byOrder.subMap(range.from(), true, to, false))
                .sequencedValues();
    }

    @Override
    public @Nullable Kind kind() {
        return kind;
    }

    @Override
    public boolean has(Kind of) {
        return of == kind;
    }

    @Override
    public long expiresMillis() {
        return expiresMillis;
    }

    @Override
    public Bytes string() {
        return string;
    }

    @Override
    public long size(Kind of) {
        return of == kind ? byName.size() : 0;
    }

    @Override
    public @Nullable Element element(Kind of, Bytes name) {
        return of == kind ? byName.get(name) : null;
    }

    @Override
    public Iterator<Element> walk(Kind of, Range range, boolean isReverse, long skipped) {
        SequencedCollection<Element> elements = within(of, range);
        Iterator<Element> walk = (isReverse ? elements.reversed() : elements).iterator();
        for (long left = skipped; left > 0 && walk.hasNext(); left--) {
            walk.next();
        }
        return walk;
    }

    @Override
    public long count(Kind of, Range range) {
        return within(of, range).size();
    }

    @Override
    public Iterator<Element> scan(Kind of, long fromHash) {
        if (of != kind) {
            return Collections.emptyIterator();
        }
        if (byDigest == null) {
            byDigest = indexed(element -> Element.digestOf(element.name()));
        }
        Bytes from = Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(fromHash << 1).array());
        return byDigest.tailMap(from, true).values().iterator();
    }

    @Override
    public boolean hasAllBefore(Kind of, Bytes name) {
        return true;
    }

    @Override
    public Bytes version() {
        if (kind == null) {
            return Bytes.EMPTY;
        }
        return changes == 0 ? firstVersion : firstVersion.concat(Bytes.utf8("+" + changes));
    }
}
