package io.dotkv.client.data;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An immutable sequence of bytes. The order is that of keys in a scan: byte by byte, unsigned. */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] bytes;

    private Bytes(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Bytes copyOf(byte[] bytes) {
        return new Bytes(bytes.clone());
    }

    /** The remaining bytes of a buffer, whose position stays. */
    public static Bytes copyOf(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return new Bytes(bytes);
    }

    /**
     * The UTF-8 of a text.
     *
     * @throws IllegalArgumentException if it has half of a surrogate pair, which UTF-8 cannot hold
     */
    public static Bytes of(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (Character.isSurrogate(text.charAt(at)) && Character.isBmpCodePoint(text.codePointAt(at++))) {
                throw new IllegalArgumentException("the text has half of a surrogate pair at index " + (at - 1));
            }
        }
        return new Bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public int size() {
        return bytes.length;
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    public byte byteAt(int index) {
        return bytes[index];
    }

    /** The bytes from an index, inclusive, to another, exclusive. */
    public Bytes slice(int from, int to) {
        Objects.checkFromToIndex(from, to, bytes.length);
        return new Bytes(Arrays.copyOfRange(bytes, from, to));
    }

    /** These bytes, followed by others. */
    public Bytes concat(Bytes more) {
        byte[] both = Arrays.copyOf(bytes, Math.addExact(size(), more.size()));
        System.arraycopy(more.bytes, 0, both, size(), more.size());
        return new Bytes(both);
    }

    public boolean startsWith(Bytes prefix) {
        return hasAt(0, prefix);
    }

    public boolean endsWith(Bytes suffix) {
        return hasAt(size() - suffix.size(), suffix);
    }

    private boolean hasAt(int from, Bytes part) {
        return part.size() <= size() && Arrays.equals(bytes, from, from + part.size(), part.bytes, 0, part.size());
    }

    /** A copy. */
    public byte[] toByteArray() {
        return bytes.clone();
    }

    /** A read-only view. */
    public ByteBuffer asBuffer() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** The text, if these bytes are UTF-8. */
    public Optional<String> text() {
        String text = new String(bytes, StandardCharsets.UTF_8);
        boolean isExact = text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
        return isExact ? Optional.of(text) : Optional.empty();
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes same && Arrays.equals(bytes, same.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** The text, or else {@code base64:…}. */
    @Override
    public String toString() {
        return text().orElseGet(() -> "base64:" + Base64.getEncoder().encodeToString(bytes));
    }
}
