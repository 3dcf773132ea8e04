package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one call under a {@link RetryPolicy}: where the next one goes, after which pause, and which failure
 * is told when there is none. {@link #failed} decides and does not wait; {@link #run} is the loop around it.
 *
 * <p>Threading: attempts follow one another, on any threads.
 */
public final class Attempts {
    public static final Duration FOR_EVER = ChronoUnit.FOREVER.getDuration();

    private List<Endpoint> endpoints;
    private final AtomicInteger turn;
    private final Duration patience;
    private final RetryPolicy policy;
    private long startNanos;
    private int index;
    private int failures;
    private int pauses;
    private boolean everUnknown;
    private @Nullable CallFailed ofRound;
    private @Nullable CallFailed told;

    /** One attempt, which may also fail for reasons that no retry mends. */
    public interface Attempt<T, E extends Exception> {
        /** @param failures how many attempts have failed before */
        T at(Endpoint endpoint, int failures) throws CallFailed, E;
    }

    /** @param turn the index of the endpoint that all calls use whose endpoints take turns */
    Attempts(RetryPolicy policy, List<Endpoint> endpoints, AtomicInteger turn, Duration patience, long nowNanos) {
        this.policy = policy;
        this.endpoints = endpoints;
        this.turn = turn;
        this.patience = patience;
        this.startNanos = nowNanos;
    }

    /**
     * Makes attempts until one succeeds, the policy gives up, or the thread is interrupted.
     *
     * @param retrying is told of each failure that another attempt follows
     */
    public <T, E extends Exception> T run(Attempt<T, E> attempt, Consumer<CallFailed> retrying) throws CallFailed, E {
        while (true) {
            try {
                return attempt.at(next(), failures);
            } catch (CallFailed failure) {
                Optional<Duration> pause = failed(failure, System.nanoTime());
                if (pause.isEmpty() || Thread.currentThread().isInterrupted()) {
                    throw failure();
                }
                retrying.accept(failure);
                LockSupport.parkNanos(pause.get().toNanos());
            }
        }
    }

    /** Where the next attempt goes. */
    public Endpoint next() {
        index = policy.takesTurns() ? turn.get() % endpoints.size() : index;
        return endpoints.get(index);
    }

    /** Takes the failure of an attempt. Returns the pause before the next one, or nothing if the call has failed. */
    public Optional<Duration> failed(CallFailed failure, long nowNanos) {
        failures++;
        told = everUnknown ? failure.withUnknownOutcome() : failure;
        return policy.takesTurns() ? inTurn(failure, nowNanos) : inRound(failure, nowNanos);
    }

    private Optional<Duration> inRound(CallFailed failure, long nowNanos) {
        everUnknown |= failure.verdict() == RetryDecision.UNKNOWN_OUTCOME;
        CallFailed end = failure;
        if (policy.passesOver(failure)) {
            ofRound = whatSaysMore(ofRound, failure);
            if (++index < endpoints.size()) {
                return Optional.of(Duration.ZERO);
            }
            end = ofRound.sent() || endpoints.size() == 1 ? ofRound : ofRound.atAll(endpoints);
        }
        told = everUnknown ? end.withUnknownOutcome() : end;
        ofRound = null;
        index = 0;
        Duration pause = policy.pause(pauses++, end);
        return policy.repeats(end) && hasTime(nowNanos + pause.toNanos()) ? Optional.of(pause) : Optional.empty();
    }

    private Optional<Duration> inTurn(CallFailed failure, long nowNanos) {
        startNanos = failures == 1 ? nowNanos : startNanos;
        boolean goesOn = policy.repeats(failure) || (failures < endpoints.size() && policy.passesOver(failure));
        if (!goesOn || !hasTime(nowNanos)) {
            return Optional.empty();
        }
        passTurn();
        return Optional.of(policy.pause(pauses++, failure));
    }

    private boolean hasTime(long atNanos) {
        return Duration.ofNanos(atNanos - startNanos).compareTo(patience) < 0;
    }

    /**
     * Of several failures, the first that a node told itself says most, and that a node does not offer the call says
     * least.
     */
    private static CallFailed whatSaysMore(@Nullable CallFailed told, CallFailed failure) {
        if (told == null) {
            return failure;
        }
        boolean more =
                told.isNotOffered() == failure.isNotOffered() ? failure.sent() && !told.sent() : told.isNotOffered();
        return more ? failure : told;
    }

    /** Of calls that fail at the same endpoint at once, only the first passes the turn on. */
    private void passTurn() {
        turn.updateAndGet(at -> at % endpoints.size() == index ? (index + 1) % endpoints.size() : at);
    }

    /** Later attempts go to these endpoints. Only between two rounds. */
    void continueAt(List<Endpoint> next) {
        endpoints = next;
    }

    boolean wasEverUnknown() {
        return everUnknown;
    }

    /** How many attempts have failed. */
    public int failures() {
        return failures;
    }

    /** What to tell of a call that has failed. An outcome that was unknown once stays so. */
    public CallFailed failure() {
        return Objects.requireNonNull(told);
    }
}
