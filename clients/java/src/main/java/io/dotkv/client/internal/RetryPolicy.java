package io.dotkv.client.internal;

import io.dotkv.client.call.Retry;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Which failures a call outlasts, by the kind of call. All rules of retrying stand here; {@link Attempts} applies them.
 *
 * <p>Every attempt has the same request id, which makes all attempts of a write one write. The attempts that follow an
 * unknown outcome are {@linkplain Call#retry marked as retries}.
 */
public enum RetryPolicy {
    /** Each endpoint once. A write goes on only if it was surely not applied. */
    ONCE,
    /** Rounds of {@link #ONCE}, also after an unknown outcome. Each round begins at the first endpoint. */
    UNTIL_KNOWN,
    /**
     * Rounds through all endpoints, past every failure that a retry can mend. Its pauses are random, and as long as the
     * node asks for.
     */
    FAIL_OVER,
    /** Rounds of {@link #ONCE} for a change that has no request id: an unknown outcome ends them. */
    WHILE_NOT_APPLIED,
    /** {@link #ONCE} for the keys of a batch. */
    BATCH,
    /** Rounds of {@link #BATCH}, in which a key with an unknown outcome goes on to the next endpoint too. */
    BATCH_UNTIL_KNOWN,
    /** A call of a backup or restore. */
    TRANSFER,
    /** A watch that has not begun tries each endpoint once, so that a wrong one is reported. */
    WATCH_START,
    /** A watch that has begun. */
    WATCH;

    /** The policy of a single call. */
    static RetryPolicy of(Retry retry, Call.Effect effect) {
        if (retry == Retry.EACH_NODE_ONCE) {
            return ONCE;
        }
        if (effect == Call.Effect.UNREPEATABLE) {
            return WHILE_NOT_APPLIED;
        }
        return retry == Retry.ROUNDS ? UNTIL_KNOWN : FAIL_OVER;
    }

    /** Whether the call goes on to the next endpoint, as long as one has not been tried. */
    public boolean passesOver(CallFailed failure) {
        return switch (this) {
            case ONCE, UNTIL_KNOWN, WHILE_NOT_APPLIED -> failure.mayGoElsewhere();
            case FAIL_OVER ->
                failure.mayGoElsewhere() || repeats(failure) || failure.verdict() == RetryDecision.INTERNAL;
            // What did not fit beside the answers to other keys can fit without them.
            case BATCH -> failure.mayGoElsewhere() || failure.reason().equals("ANSWER_TOO_LARGE");
            case BATCH_UNTIL_KNOWN -> BATCH.passesOver(failure) || failure.verdict() == RetryDecision.UNKNOWN_OUTCOME;
            case TRANSFER -> failure.isNotOffered();
            case WATCH_START -> failure.verdict() != RetryDecision.REFUSED;
            case WATCH -> false;
        };
    }

    /** Whether the call is made again after a pause, as long as it has time. */
    boolean repeats(CallFailed failure) {
        boolean isRefused = failure.verdict() == RetryDecision.REFUSED;
        return switch (this) {
            case ONCE, BATCH, WATCH_START -> false;
            case UNTIL_KNOWN -> !isRefused && failure.verdict() != RetryDecision.INTERNAL;
            case FAIL_OVER -> UNTIL_KNOWN.repeats(failure) || failure.reason().equals("NO_CLUSTER");
            case WHILE_NOT_APPLIED -> failure.verdict() == RetryDecision.NOT_APPLIED;
            case BATCH_UNTIL_KNOWN -> passesOver(failure);
            case TRANSFER, WATCH -> !isRefused || failure.reason().equals("NO_CLUSTER");
        };
    }

    /**
     * Whether the endpoints take turns, in place of rounds. Such a call runs long: it stays with an endpoint that
     * works, pauses after each failure, and counts its time from the first one.
     */
    boolean takesTurns() {
        return this == TRANSFER || this == WATCH_START || this == WATCH;
    }

    /** The pause that follows so many earlier ones. */
    Duration pause(int earlier, CallFailed failure) {
        return Duration.ofMillis(
                switch (this) {
                    case ONCE, BATCH, WATCH_START -> 0;
                    case UNTIL_KNOWN, WHILE_NOT_APPLIED -> doubled(50, earlier);
                    case BATCH_UNTIL_KNOWN -> 200;
                    case TRANSFER -> 250;
                    case WATCH -> 500;
                    case FAIL_OVER ->
                        Math.max(
                                failure.retryAfter().map(Duration::toMillis).orElse(0L),
                                halfToAllOf(doubled(25, earlier)));
                });
    }

    private static long doubled(long firstMillis, int times) {
        return Math.min(1_000, firstMillis << Math.min(times, 10));
    }

    private static long halfToAllOf(long millis) {
        return ThreadLocalRandom.current().nextLong(millis / 2, millis + 1);
    }
}
