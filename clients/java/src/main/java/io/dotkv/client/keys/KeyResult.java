package io.dotkv.client.keys;

import io.dotkv.client.call.DotKvException;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What became of one key of a batch.
 *
 * @param <K> the type of the key
 * @param <R> what a single call would return
 */
public final class KeyResult<K, R> {
    private final K key;
    private final Supplier<R> result;
    private final @Nullable DotKvException failure;

    private KeyResult(K key, Supplier<R> result, @Nullable DotKvException failure) {
        this.key = key;
        this.result = result;
        this.failure = failure;
    }

    /** The result is decoded when it is asked for, so that what a codec refuses concerns only its own key. */
    static <K, R> KeyResult<K, R> done(K key, Supplier<R> result) {
        return new KeyResult<>(key, result, null);
    }

    static <K, R> KeyResult<K, R> failed(K key, DotKvException failure) {
        return new KeyResult<>(
                key,
                () -> {
                    throw failure;
                },
                failure);
    }

    /** The key, as it was given. */
    public K key() {
        return key;
    }

    /**
     * Returns or throws what a single call for this key would.
     *
     * @throws DotKvException if this key has failed
     */
    public R get() {
        return result.get();
    }

    /** Why this key has failed; empty if it has succeeded. */
    public Optional<DotKvException> failure() {
        return Optional.ofNullable(failure);
    }

    @Override
    public String toString() {
        return key + ": " + (failure == null ? "ok" : failure.reason());
    }
}
