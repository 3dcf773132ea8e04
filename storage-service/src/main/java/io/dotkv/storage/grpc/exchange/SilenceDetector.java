package io.dotkv.storage.grpc.exchange;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures how long the peer of a stream has sent nothing. A <i>probe</i> is a heartbeat that the peer echoes. A peer
 * counts as alive until it has echoed its first probe, and is judged only from then on.
 *
 * <p>A pause of this process must not count as silence of the peer. So the measurement begins anew after a long gap
 * between two calls of {@link #look}.
 *
 * <p>{@link #look}, {@link #heard} and {@link #nextProbe} may run concurrently, each on one thread at a time. Any
 * thread may ask for the verdict.
 */
public final class SilenceDetector {
    static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** After this much silence the connection may be dead, and a second one is opened beside it. */
    static final long DOUBT_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /**
     * After this much silence, commands go to another replica. A peer refuses a command that was in transit for more
     * than a second, and this time is longer. So a peer that was cut off or paused does not run an old command after
     * later commands have run elsewhere.
     */
    static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_300);

    /** After this much silence the peer counts as unreachable. */
    static final long LOST_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /**
     * Replaces {@link #GAP_NANOS} after {@link #tryRest}: a longer gap between two looks counts as a pause of this
     * process. This gap and the time between two probes add up to no more than {@link #DOUBT_NANOS}, so a rest does not
     * make a live peer doubtful.
     */
    private static final long RESTING_GAP_NANOS = DOUBT_NANOS - PROBE_NANOS;

    private boolean mayRest;
    private boolean isResting;
    private long lookedNanos;
    private long silentSinceNanos;
    private long probedNanos;
    private final AtomicLong probe = new AtomicLong();
    /** Written only by the sending thread. A stale read by another thread merely wakes the sender for nothing. */
    private volatile long probeSent;

    private volatile boolean echoes;
    private volatile long heardNanos;
    private volatile Verdict verdict = Verdict.ALIVE;

    public enum Verdict {
        ALIVE,
        DOUBTFUL,
        SILENT,
        LOST
    }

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

    boolean isAnswering() {
        return echoes && isAlive();
    }

    /** Notes a message of the peer, or a piece of one. Returns whether it ends a silence. */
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
     * Updates the verdict, and asks for a probe if one is due. Call this several times within {@link #DOUBT_NANOS}.
     *
     * @param idleNanos the pause between an answered probe and the next one, if it exceeds {@link #PROBE_NANOS}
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
     * Returns whether the caller may put off the next {@link #look} until the next probe is due, and if so expects that
     * longer gap. This is allowed only while each probe is answered before the next, so a silent peer is still checked
     * often.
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

    /** The unique number of the probe to send now; 0 if none is due. */
    long nextProbe() {
        long newest = probe.get();
        if (newest == probeSent) {
            return 0;
        }
        probeSent = newest;
        return newest;
    }
}
