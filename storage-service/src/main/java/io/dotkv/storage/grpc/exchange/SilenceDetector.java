package io.dotkv.storage.grpc.exchange;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures how long the peer of a stream has not answered heartbeats. A peer is judged only once it has echoed a probe.
 *
 * <p>What this process missed while it did not run itself is no silence of the peer's: after a gap between two looks
 * the silence begins anew.
 *
 * <p>One thread at a time looks, one hears and one sends; any may ask for the verdict.
 */
public final class SilenceDetector {
    /** How often a sign of life is asked for. */
    static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** After so long the connection is doubted, and a second one is opened beside it. */
    static final long DOUBT_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /**
     * After so long commands pass the peer over. It has then been paused for more than a second, which it notices
     * itself, or has been cut off.
     */
    static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_300);

    /** After so long the peer counts as unreachable. */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** The same after a rest. A peer that answers was then still heard within {@link #DOUBT_NANOS}. */
    private static final long RESTING_GAP_NANOS = DOUBT_NANOS - PROBE_NANOS;

    private boolean mayRest;
    private boolean isResting;
    private long lookedNanos;
    private long silentSinceNanos;
    private long probedNanos;
    private final AtomicLong probe = new AtomicLong();
    /** Of the sender; a wrong look from another thread costs an empty run. */
    private volatile long probeSent;

    private volatile boolean echoes;
    private volatile long heardNanos;
    private volatile Verdict verdict = Verdict.ALIVE;

    /** What to think of the stream. */
    public enum Verdict {
        /** It works, as far as is known. */
        ALIVE,
        /** Its connection may be dead. */
        DOUBTFUL,
        /** Its peer may hang. */
        SILENT,

        /** Its peer does not answer. */
        LOST
    }

    /** Nothing was heard before. */
    SilenceDetector(long nowNanos) {
        lookedNanos = nowNanos;
        silentSinceNanos = nowNanos;
        heardNanos = nowNanos;
        probedNanos = nowNanos;
    }

    Verdict verdict() {
        return verdict;
    }

    boolean isAlive() {
        return verdict == Verdict.ALIVE;
    }

    /** Whether the peer echoes probes and was heard lately. */
    boolean isAnswering() {
        return echoes && isAlive();
    }

    /** The peer sent a message, maybe with the echo of a probe. Returns whether that ends a silence. */
    boolean heard(boolean isEcho, long nowNanos) {
        heardNanos = nowNanos;
        if (isEcho) {
            echoes = true;
        }
        boolean wasSilent = !isAlive();
        if (wasSilent) {
            verdict = Verdict.ALIVE;
        }
        return wasSilent;
    }

    /**
     * Judges, and asks for a probe when one is due; to be called several times within {@link #DOUBT_NANOS}.
     *
     * @param idleNanos how long to wait with the next probe after one was answered, if that is longer than usual
     */
    Verdict look(long nowNanos, long idleNanos) {
        boolean isAnswered = heardNanos - probedNanos > 0;
        boolean isIdle = idleNanos > PROBE_NANOS && isAnswered && nowNanos - probedNanos < idleNanos;
        if (isIdle || nowNanos - lookedNanos > (isResting ? RESTING_GAP_NANOS : GAP_NANOS)) {
            silentSinceNanos = nowNanos;
        }
        lookedNanos = nowNanos;
        if (heardNanos - silentSinceNanos > 0) {
            silentSinceNanos = heardNanos;
        }
        long silent = nowNanos - silentSinceNanos;
        if (!echoes || silent < DOUBT_NANOS) {
            verdict = Verdict.ALIVE;
        } else if (silent < SILENT_NANOS) {
            verdict = Verdict.DOUBTFUL;
        } else {
            verdict = silent < LOST_NANOS ? Verdict.SILENT : Verdict.LOST;
        }
        boolean probes = !isIdle && (isResting || nowNanos - probedNanos >= PROBE_NANOS);
        if (probes) {
            probedNanos = nowNanos;
            askForProbe();
        }
        mayRest = isAnswered && isAlive() && (probes || isIdle);
        isResting = false;
        return verdict;
    }

    /**
     * Whether the next look may come as late as the next probe, and is then taken to. That holds while each probe is
     * answered before the next, so a silence is still looked at closely before its first verdict.
     */
    boolean tryRest() {
        isResting = mayRest;
        return isResting;
    }

    void askForProbe() {
        probe.incrementAndGet();
    }

    boolean isProbeDue() {
        return probe.get() != probeSent;
    }

    /** The number of the probe to be sent now, of which there is none twice; 0 when none is due. */
    long nextProbe() {
        long newest = probe.get();
        if (newest == probeSent) {
            return 0;
        }
        probeSent = newest;
        return newest;
    }
}
