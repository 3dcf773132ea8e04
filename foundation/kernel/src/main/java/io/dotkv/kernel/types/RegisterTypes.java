package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import java.util.List;

/**
 * The registers inside a key: a multi-value register, and a last-writer-wins register. They differ in how they are read
 * alone. The losers of a last write stay as hidden siblings until a write that has seen them replaces them: thrown away
 * inside the join they would come back, or not, depending on the order of deltas.
 */
final class RegisterTypes {
    private RegisterTypes() {}

    /** It also replaces the increments that readers see as a part of the value. */
    static void put(Draft draft, Place place, Bytes value) {
        ExactContext.Part values = shownAt(draft, place);
        Bytes shares = new Place(place.fields(), DataType.COUNTER).path();
        boolean isShownAsSum =
                (place.type() == DataType.REGISTER || !place.fields().isEmpty())
                        && Counter.hasIncrements(draft, shares);
        draft.write(
                place.path(),
                value,
                ExactContext.seen(
                        isShownAsSum ? leaf -> values.holds(leaf) || leaf.path().equals(shares) : values));
    }

    /** The leaves at a place. A register that shows decimal increments also has all shares of its sum. */
    static ExactContext.Part shownAt(Draft draft, Place place) {
        ExactContext.Part own = place.equals(Place.PLAIN)
                ? leaf -> leaf.path().isEmpty() || PageLeaves.isHeader(leaf)
                : Place.at(place.path());
        boolean isField = place.fields().size() == 1
                && (place.type() == DataType.REGISTER || place.type() == DataType.LAST_WRITE);
        if (!isField && !place.equals(Place.PLAIN)) {
            return own;
        }
        Bytes decimals = isField ? ElementLeaves.decimalPath(place.fields().getFirst()) : PlainLeaves.DECIMAL;
        Bytes integers = new Place(place.fields(), DataType.COUNTER).path();
        boolean isSum = !draft.leaves(leaf -> leaf.path().equals(decimals) && !draft.isExpired(leaf))
                .isEmpty();
        return isSum
                ? leaf -> own.holds(leaf)
                        || leaf.path().equals(decimals)
                        || leaf.path().equals(integers)
                : own;
    }

    static void putBeside(Draft draft, Place place, Bytes value) {
        draft.write(place.path(), value, ExactContext.shown(_ -> false));
    }

    /** All concurrent values, newest first; equal ones once, in the place of the newest. */
    static List<Bytes> values(List<Leaf> leaves) {
        return leaves.stream()
                .sorted(Leaf.NEWEST_FIRST)
                .map(Leaf::payload)
                .distinct()
                .toList();
    }

    /** The value with the latest hybrid time, of equal ones that with the highest dot. There is at least one leaf. */
    static Bytes lastWrite(List<Leaf> leaves) {
        return values(leaves).getFirst();
    }
}
