package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * What a command changes of one key: first it may clear the key, then it writes a string or elements of one kind. What
 * it writes expires with the key, unless it sets an expiry. One thread.
 *
 * <p>An increment names both its amount and its result. A store that merges concurrent changes keeps the amount.
 */
public final class Edit {

    /** A change of one element. */
    public sealed interface Change {

        /** The element after the change; null if it is gone. */
        default @Nullable Element after() {
            return switch (this) {
                case Put put -> put.element();
                case Add add -> add.result();
                case AddDecimal add -> add.result();
                case Expire expire -> expire.element();
                case Remove _ -> null;
            };
        }
    }

    /** Writes an element, also one that is there already: that makes it survive a concurrent removal. */
    public record Put(Element element) implements Change {}

    /**
     * Adds to the integer of a field, or to a finite score.
     *
     * @param amount exactly the result minus the present number, which is 0 for an absent element
     */
    public record Add(Element result, BigDecimal amount) implements Change {}

    /**
     * Adds to the decimal number of a field.
     *
     * @param amount exactly the result minus the present number, which is 0 for an absent field
     */
    public record AddDecimal(Element result, BigDecimal amount) implements Change {}

    /** Changes only the {@linkplain Element#expiresMillis expiry} of a field that is there. */
    public record Expire(Element element) implements Change {}

    /** Removes an element that is there. */
    public record Remove() implements Change {}

    /** The value of one kind that a move has copied. */
    public record Moved(Kind kind, CopyContext context) {}

    private static final Remove REMOVE = new Remove();

    private boolean clears;
    private @Nullable Moved moved;
    private boolean changesElements;
    private boolean keepsExpiry;
    private @Nullable Kind kind;
    private @Nullable Bytes string;
    private @Nullable Patches patches;
    private OptionalLong amount = OptionalLong.empty();
    private @Nullable BigDecimal decimalAmount;
    private OptionalLong expiry = OptionalLong.empty();
    private @Nullable LinkedHashMap<Bytes, Change> elements;

    /** Deletes everything under the key, with its expiry. */
    public void clear() {
        clears = true;
    }

    /** The same as a whole edit, but a store with concurrent writers deletes only what the move has copied. */
    public void clear(Moved copied) {
        clears = true;
        moved = copied;
    }

    /** Whether it deletes everything under the key, and writes nothing. */
    public boolean onlyClears() {
        return clears && moved == null && kind == null && expiry.isEmpty();
    }

    /** Writes the whole string, in place of any other change of it. */
    public void putString(Bytes value) {
        writes(Kind.STRING);
        string = value;
        patches = null;
        amount = OptionalLong.empty();
        decimalAmount = null;
    }

    /** Changes parts of the string. An absent one counts as empty. */
    public void patchString(Patches parts) {
        writes(Kind.STRING);
        patches = parts;
    }

    /** Adds to the integer that the string is. An absent one counts as 0. */
    public void addToString(long added, long result) {
        putString(Bytes.utf8(Long.toString(result)));
        amount = OptionalLong.of(added);
    }

    /** Adds to the decimal number that the string is. An absent one counts as 0. */
    public void addDecimalToString(BigDecimal added, Bytes result) {
        putString(result);
        decimalAmount = added;
    }

    public void put(Kind of, Element element) {
        change(of, element.name(), new Put(element));
    }

    /** Puts an element as it is already. No reader sees a change. */
    public void keep(Kind of, Element element) {
        boolean before = changesElements;
        put(of, element);
        changesElements = before;
    }

    public void add(Kind of, Element result, BigDecimal added) {
        change(of, result.name(), new Add(result, added));
    }

    public void addDecimal(Kind of, Element result, BigDecimal added) {
        change(of, result.name(), new AddDecimal(result, added));
    }

    /** @param field as it is in the hash, but with its new expiry */
    public void expire(Element field) {
        change(Kind.HASH, field.name(), new Expire(field));
    }

    public void remove(Kind of, Bytes name) {
        change(of, name, REMOVE);
    }

    /** Sets when the key expires: at a time to come, or never for 0. */
    public void expireAt(long millis) {
        expiry = OptionalLong.of(Leaf.boundedExpiry(millis));
    }

    /** Says that the string or the fields that it writes get the expiry that they have had, and no new one. */
    public void keepExpiry() {
        keepsExpiry = true;
    }

    public void change(Kind of, Bytes name, Change change) {
        writes(of);
        if (elements == null) {
            elements = new LinkedHashMap<>();
        }
        elements.put(name, change);
        changesElements = true;
    }

    private void writes(Kind of) {
        if (kind != null && kind != of) {
            throw new IllegalStateException("an edit writes one kind");
        }
        kind = of;
    }

    public boolean isEmpty() {
        return !clears && kind == null && expiry.isEmpty();
    }

    /** Whether it does more than {@linkplain #keep keep} elements. */
    public boolean isVisible() {
        return clears || changesElements || kind == Kind.STRING || expiry.isPresent();
    }

    public boolean clears() {
        return clears;
    }

    public boolean keepsExpiry() {
        return keepsExpiry;
    }

    /** To what its clearing is limited, if to anything. */
    public @Nullable Moved moved() {
        return moved;
    }

    /** The kind that it writes, if any. */
    public @Nullable Kind kind() {
        return kind;
    }

    /** The new string, if it writes one. */
    public @Nullable Bytes string() {
        return string;
    }

    /** What it changes inside the string, if that is how it writes one. */
    public @Nullable Patches patches() {
        return patches;
    }

    /** What it adds to the string, if that is how it writes one. */
    public OptionalLong amount() {
        return amount;
    }

    /** The same for a decimal number. */
    public @Nullable BigDecimal decimalAmount() {
        return decimalAmount;
    }

    public OptionalLong expiry() {
        return expiry;
    }

    /** The last change of each element, by name, in the order of their first changes. */
    public SequencedMap<Bytes, Change> elements() {
        return elements == null ? Collections.emptyNavigableMap() : elements;
    }
}
