package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Computes a key's <i>plain value</i>, which a get or {@code GET} returns, from its {@link PlainLeaves}. These include
 * the values that puts have written, whose path is empty, and the <i>increments</i>: the shares that commands such as
 * {@code INCR} and {@code INCRBYFLOAT} have written.
 */
public final class PlainValue {

    private PlainValue() {}

    /**
     * Whether these leaves of a key have a value that a put has written, or a decimal increment. The plain value then
     * has the data type <i>register</i>. With only integer increments, it has the data type counter.
     */
    public static boolean isRegister(List<Leaf> leaves) {
        return leaves.stream()
                .anyMatch(leaf -> leaf.path().isEmpty() || leaf.path().equals(PlainLeaves.DECIMAL));
    }

    /** The live leaves of a key, with its increments added to its newest plain value, or to 0 if it has none. */
    public static List<Leaf> summed(List<Leaf> leaves) {
        if (leaves.stream().noneMatch(PlainLeaves::isIncrement)) {
            return leaves;
        }
        Predicate<Leaf> isPart = PlainLeaves.among(leaves);
        List<Leaf> parts =
                leaves.stream().filter(isPart).sorted(Leaf.NEWEST_FIRST).toList();
        Leaf base =
                parts.stream().filter(leaf -> leaf.path().isEmpty()).findFirst().orElse(null);
        long expiresMillis = parts.stream().anyMatch(leaf -> leaf.expiresMillis() == 0)
                ? 0
                : parts.stream().mapToLong(Leaf::expiresMillis).max().orElseThrow();
        Leaf newest = parts.getFirst();
        List<Leaf> shown = new ArrayList<>();
        shown.add(new Leaf(newest.dot(), Bytes.EMPTY, newest.time(), ElementLeaves.sum(parts), expiresMillis));
        for (Leaf leaf : leaves) {
            if (leaf.path().isEmpty() ? !leaf.equals(base) : !isPart.test(leaf)) {
                shown.add(leaf);
            }
        }
        return shown;
    }

    /**
     * As {@link #summed}, for the fields of the key's map that have decimal increments, or both a value and increments.
     */
    static List<Leaf> withFieldsSummed(List<Leaf> leaves) {
        if (leaves.stream().noneMatch(PlainValue::isIncrementOfField)) {
            return leaves;
        }
        List<Leaf> shown = new ArrayList<>(leaves.stream()
                .filter(leaf -> ElementLeaves.kindOf(leaf) != Kind.HASH)
                .toList());
        ElementLeaves.byName(Kind.HASH, leaves).forEach((name, field) -> shown.addAll(summedField(name, field)));
        return shown;
    }

    private static List<Leaf> summedField(Bytes name, List<Leaf> field) {
        Leaf value = field.stream().anyMatch(PlainValue::isIncrementOfField) ? ElementLeaves.newestValue(field) : null;
        Leaf base = value != null
                ? value
                : field.stream()
                        .filter(leaf -> ElementLeaves.isDecimal(leaf.path()))
                        .min(Leaf.NEWEST_FIRST)
                        .orElse(null);
        if (base == null) {
            return field;
        }
        Bytes shares = ElementLeaves.sharePath(Kind.HASH, name);
        List<Leaf> shown = new ArrayList<>();
        for (Leaf leaf : field) {
            if (leaf.equals(base)) {
                Bytes path = value == null ? ElementLeaves.valuePath(Kind.HASH, name) : leaf.path();
                Bytes sum = ElementLeaves.element(Kind.HASH, field).value();
                shown.add(new Leaf(leaf.dot(), path, leaf.time(), sum, leaf.expiresMillis()));
            } else if (!leaf.path().equals(shares) && !ElementLeaves.isDecimal(leaf.path())) {
                shown.add(leaf);
            }
        }
        return shown;
    }

    private static boolean isIncrementOfField(Leaf leaf) {
        return ElementLeaves.kindOf(leaf) == Kind.HASH
                && (ElementLeaves.isDecimal(leaf.path())
                        || (PlainLeaves.isMarked(leaf.payload())
                                && leaf.path().equals(ElementLeaves.sharePath(Kind.HASH, ElementLeaves.nameOf(leaf)))));
    }

    /**
     * The dots that a put with a client's context replaces. A share holds all increments of its actor. If a share that
     * is newer than the context stayed, the increments that the client has read would count a second time. If the row
     * has such a share, the put therefore replaces all increments in it. Values that the client has not seen, and other
     * data types under the key, stay.
     */
    public static DotSet replacedBy(DotSet context, Row exported) {
        List<Leaf> leaves = exported.leaves();
        if (leaves.stream().noneMatch(leaf -> PlainLeaves.isIncrement(leaf) && !context.contains(leaf.dot()))) {
            return context;
        }
        DotSet values =
                Row.dotsOf(leaves.stream().filter(leaf -> leaf.path().isEmpty()).toList());
        return VersionVector.of(exported)
                .sparingTypes(leaves)
                .dots()
                .sparing(values, leaves)
                .union(context);
    }
}
