package io.dotkv.client.data;

import java.util.function.Function;

/**
 * Turns keys or values into bytes and back. What a codec cannot take, it refuses with an {@link
 * IllegalArgumentException}. Any thread may call it, also the client's I/O thread, so it must not block.
 */
public interface Codec<T> {
    Bytes encode(T value);

    T decode(Bytes bytes);

    /** For keys: the same names in a {@linkplain DatabaseCodec numbered database}, 0 to 15. */
    default Codec<T> inDatabase(int database) {
        return database == 0 ? this : new DatabaseCodec<>(database, this);
    }

    static <T> Codec<T> of(Function<T, Bytes> encode, Function<Bytes, T> decode) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) {
                return encode.apply(value);
            }

            @Override
            public T decode(Bytes bytes) {
                return decode.apply(bytes);
            }
        };
    }

    /** UTF-8. Other bytes are refused and never replaced, so that writing back what was read loses nothing. */
    static Codec<String> text() {
        return of(
                Bytes::of,
                bytes -> bytes.text()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "the stored bytes are not UTF-8; read them with Codec.bytes() or Codec.binary()")));
    }

    static Codec<byte[]> bytes() {
        return of(Bytes::copyOf, Bytes::toByteArray);
    }

    /** Bytes that compare by their content, as keys and elements of sets must. */
    static Codec<Bytes> binary() {
        return of(Function.identity(), Function.identity());
    }

    /** Records, plain classes and their collections as JSON, by Gson. For another mapper, use {@link #of}. */
    static <T> Codec<T> json(Class<T> type) {
        return new JsonCodec<>(type);
    }
}
