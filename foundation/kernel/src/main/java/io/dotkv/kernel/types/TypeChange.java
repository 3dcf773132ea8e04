package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import java.util.List;

/** A change of a place. */
public sealed interface TypeChange {
    /** Sets a register to a value. */
    record Put(Bytes value) implements TypeChange {}

    /** Adds a value to a register beside those that are there, as a concurrent write would. */
    record PutBeside(Bytes value) implements TypeChange {}

    /** Adds an amount to a counter, or takes away from it when negative. */
    record Increase(long amount) implements TypeChange {}

    /** Adds an element to a set. */
    record Add(Bytes element) implements TypeChange {
        public Add {
            Place.checkName(element);
        }
    }

    /** Removes an element of a set, or a field of a map with everything in it. */
    record Remove(Bytes element) implements TypeChange {
        public Remove {
            Place.checkName(element);
        }
    }

    /** Switches a flag on or off. */
    record Switch(boolean on) implements TypeChange {}

    /** Removes everything at the place: deletes a register, resets a counter or flag, empties a set or map. */
    record Clear() implements TypeChange {}

    /**
     * Gives all leaves of the key the expiry of the update.
     *
     * @param inPlace whether they keep their dots; else they are written again
     */
    record Renew(boolean inPlace) implements TypeChange {}

    /**
     * Replaces everything under the key by leaves of a backup. They keep their order, times and expiries, and get new
     * dots.
     *
     * @param seen the context of a read of the key. The change is refused if the key has got another leaf since
     */
    record Restore(List<Leaf> leaves, DotSet seen) implements TypeChange {
        public Restore {
            leaves = List.copyOf(leaves);
            if (leaves.isEmpty()) {
                throw new IllegalArgumentException("a restored row has at least one leaf");
            }
        }
    }
}
