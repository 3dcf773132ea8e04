package io.dotkv.telemetry.activity;

import io.dotkv.kernel.ports.Clock;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The answer to a question that many ask. They share it, also while it is on its way. Any thread. */
final class ReusedAnswer<T> {
    private final Clock clock;
    private final Supplier<CompletionStage<T>> question;
    private @Nullable CompletionStage<T> last;
    private long askedNanos;

    /** @param question must not block */
    ReusedAnswer(Clock clock, Supplier<CompletionStage<T>> question) {
        this.clock = clock;
        this.question = question;
    }

    /** Asks anew unless that was done within this time. */
    synchronized CompletionStage<T> within(long nanos) {
        long nowNanos = clock.monotonicNanos();
        if (last == null || nowNanos - askedNanos >= nanos) {
            askedNanos = nowNanos;
            last = question.get();
        }
        return last;
    }
}
