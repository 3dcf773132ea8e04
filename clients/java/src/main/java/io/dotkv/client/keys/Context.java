package io.dotkv.client.keys;

import org.jspecify.annotations.Nullable;

/**
 * The writes that an answer about a key has seen. A put or delete with it replaces exactly these, and a get with it
 * returns nothing older. Use it only with the key that it came with.
 *
 * <p>It is opaque. To keep it or send it elsewhere, such as in an ETag, use {@link #toString} and {@link #parse}.
 */
public final class Context {
    private final String text;

    Context(String text) {
        this.text = text;
    }

    /**
     * The context that has this text. A node refuses one that was altered.
     *
     * @throws IllegalArgumentException if the text is blank
     */
    public static Context parse(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("a context is not empty");
        }
        return new Context(text);
    }

    /** The text for a request, in which an empty one would make a write replace everything. */
    String required() {
        if (text.isEmpty()) {
            throw new IllegalArgumentException(
                    "a put whose condition failed, and a scan of keys only, have no context that can be used");
        }
        return text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Context context && text.equals(context.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The context as text that is safe in URLs and headers. */
    @Override
    public String toString() {
        return text;
    }
}
