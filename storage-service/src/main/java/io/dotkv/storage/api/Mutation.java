package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Update;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A change of a key that a client requested.
 *
 * @param <C> the form of a context: a token when it comes from a client, its dots when it goes to a replica
 */
public sealed interface Mutation<C> {
    /**
     * Writes the plain value, or deletes the key.
     *
     * @param payload the new value; empty for a delete
     * @param context what it replaces; empty to replace everything that the coordinating replica has seen
     * @param expiresMillis when the value expires; 0 for never
     */
    record Replace<C>(Optional<Bytes> payload, Optional<C> context, long expiresMillis, Expected expected)
            implements Mutation<C> {
        /** Without expiry and conditions. */
        public Replace(Optional<Bytes> payload, Optional<C> context) {
            this(payload, context, 0, Expected.ANYTHING);
        }

        @Override
        public boolean dependsOnState() {
            return !expected.equals(Expected.ANYTHING);
        }

        @Override
        public long sizeBytes() {
            return payload.isPresent() ? payload.get().length() : 0;
        }
    }

    /** Changes data types under the key. */
    record Typed<C>(Update update) implements Mutation<C> {
        @Override
        public boolean dependsOnState() {
            return update.isRenewal();
        }

        @Override
        public long sizeBytes() {
            return update.sizeBytes();
        }
    }

    /**
     * The conditions of a put, on the plain values at the coordinating replica.
     *
     * @param absent there is none
     * @param found there is one
     * @param covered the context covers all of them
     */
    record Expected(boolean absent, boolean found, boolean covered) {
        /** No condition. */
        public static final Expected ANYTHING = new Expected(false, false, false);

        public boolean isMetBy(Row row, DotSet context) {
            List<Leaf> values = row.leaves().stream()
                    .filter(PlainLeaves.among(row.leaves()))
                    .toList();
            return values.isEmpty() ? !found : !absent && (!covered || context.containsAll(Row.dotsOf(values)));
        }
    }

    /** Whether the coordinating replica must first get what a read at the level of the write returns. */
    boolean dependsOnState();

    /** The new plain value; empty for all that is no put. */
    default Optional<Bytes> payload() {
        return Optional.empty();
    }

    /** What a put or delete replaces; empty to replace everything that the coordinating replica has seen. */
    default Optional<C> context() {
        return Optional.empty();
    }

    /**
     * A hash of the value or the steps, by which a replica notices that a request id is used for another write. Context
     * and expiry do not count, because a retry may compute them again. It is 0 for a restore, whose attempts can
     * differ.
     */
    default int digest() {
        if (this instanceof Typed<C>(Update update)) {
            return update.isRestore() ? 0 : update.digest() | 1;
        }
        CRC32C hash = new CRC32C();
        payload().ifPresent(value -> hash.update(value.array()));
        return payload().isPresent() ? (int) hash.getValue() | 1 : 2;
    }

    /** About how many bytes it has. */
    long sizeBytes();
}
