package io.dotkv.kernel;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * An immutable sequence of bytes, compared as unsigned bytes from the left. Wraps arrays without copying: whoever hands
 * an array in, or takes one out, does not change it.
 */
public final class Bytes implements Comparable<Bytes> {
    /** No bytes. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** The bytes of the array, shared with it. */
    public static Bytes wrap(byte[] array) {
        return array.length == 0 ? EMPTY : new Bytes(array);
    }

    /** The UTF-8 bytes of the text. */
    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The bytes, shared with this. */
    public byte[] array() {
        return array;
    }

    public int length() {
        return array.length;
    }

    public boolean isEmpty() {
        return array.length == 0;
    }

    public boolean startsWith(Bytes prefix) {
        int length = prefix.array.length;
        return length <= array.length && Arrays.equals(array, 0, length, prefix.array, 0, length);
    }

    /** These bytes, followed by the others. */
    public Bytes concat(Bytes more) {
        byte[] both = Arrays.copyOf(array(), length() + more.length());
        System.arraycopy(more.array(), 0, both, length(), more.length());
        return wrap(both);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    /** Hexadecimal, cut after 32 bytes. */
    @Override
    public String toString() {
        int shown = Math.min(array.length, 32);
        return HexFormat.of().formatHex(array, 0, shown) + (shown < array.length ? "…" : "");
    }
}
