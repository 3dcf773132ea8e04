package io.dotkv.storage.api;

import java.util.function.Function;

/**
 * The outcome of a call to the storage layer. Three answers, never two: whether something was surely not done is worth
 * as much to the caller as whether it was done.
 */
public sealed interface Outcome<T> {
    /** It was done, and what it changed is durable. */
    record Done<T>(T value) implements Outcome<T> {}

    /** It was not done and will not be. */
    record Refused<T>(Refusal refusal) implements Outcome<T> {}

    /** It may have been done, or may yet be: the connection broke, or the answer did not come in time. */
    record Unknown<T>(String reason) implements Outcome<T> {}

    /** Why it was not done, or may not have been, in words; empty when it was done. */
    default String trouble() {
        return switch (this) {
            case Done<T> done -> "";
            case Refused<T>(Refusal refusal) -> refusal.detail();
            case Unknown<T>(String reason) -> reason;
        };
    }

    /** The same outcome with another value. */
    default <R> Outcome<R> map(Function<? super T, ? extends R> change) {
        return switch (this) {
            case Done<T>(T value) -> done(change.apply(value));
            case Refused<T>(Refusal refusal) -> refused(refusal);
            case Unknown<T>(String reason) -> unknown(reason);
        };
    }

    static <T> Outcome<T> done(T value) {
        return new Done<>(value);
    }

    static <T> Outcome<T> refused(Refusal refusal) {
        return new Refused<>(refusal);
    }

    static <T> Outcome<T> unknown(String reason) {
        return new Unknown<>(reason);
    }
}
