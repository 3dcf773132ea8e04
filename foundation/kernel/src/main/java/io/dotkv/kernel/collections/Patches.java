package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * What a command changes inside a string. Each patch replaces some bytes, and the string grows by zeros to its end.
 *
 * @param all in the order in which they apply
 */
public record Patches(Type type, List<Patch> all) {
    /** How the change merges with concurrent ones. */
    public enum Type {
        /** Only the bits that differ are changed. */
        BITS,
        BYTES,
        /** Bytes at the end of the string. */
        APPEND,
        /** One patch is the whole new string. */
        WHOLE,
        /** The same for a string that will probably never be changed in parts, such as a value of {@code SET}. */
        VALUE;

        public boolean isWhole() {
            return this == WHOLE || this == VALUE;
        }
    }

    public record Patch(int offset, Bytes bytes) {
        public int end() {
            return offset + bytes.length();
        }
    }

    public static Patches of(Type type, int offset, Bytes bytes) {
        return new Patches(type, List.of(new Patch(offset, bytes)));
    }

    /** The length of a string that had this length before. */
    public int lengthAfter(int before) {
        int length = type.isWhole() ? 0 : before;
        for (Patch patch : all) {
            length = Math.max(length, patch.end());
        }
        return length;
    }

    /** How many pages of this size the patches change. */
    public int pageCount(int pageBytes) {
        BitSet changed = new BitSet();
        int first = all.stream().mapToInt(Patch::offset).min().orElse(0) / pageBytes;
        for (Patch patch : all) {
            if (!patch.bytes.isEmpty()) {
                changed.set(patch.offset / pageBytes - first, Math.ceilDiv(patch.end(), pageBytes) - first);
            }
        }
        return changed.cardinality();
    }

    public Bytes appliedTo(Bytes string) {
        byte[] changed = Arrays.copyOf(string.array(), lengthAfter(string.length()));
        all.forEach(patch -> System.arraycopy(patch.bytes.array(), 0, changed, patch.offset, patch.bytes.length()));
        return Bytes.wrap(changed);
    }
}
