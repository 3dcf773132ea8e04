package io.dotkv.redis.program;

import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.LatchRequest.Action;
import io.dotkv.commands.LatchRequest.Target;
import io.dotkv.kernel.Key;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One script's hold on the common latch. All scripts that may deadlock over keys that they do not name acquire that
 * latch first. It only makes deadlocks rare, so a script does not wait long for it, and does not renew it.
 */
final class CommonLatch {

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Key key;
    private long patienceNanos;
    private boolean isHeld;
    private boolean isOver;

    /** @param key any key that the script's user may use, since the user's roles are checked against this key */
    CommonLatch(Key key, long nowNanos) {
        this.key = key;
        this.patienceNanos = nowNanos + PATIENCE_NANOS;
    }

    ProgramEffect take() {
        return new ProgramEffect.AcquireCommonLatch(new LatchRequest(Action.ACQUIRE, Target.COMMON, key));
    }

    /** The time at which the script stops waiting, and goes on without the common latch. */
    long alarmNanos() {
        return patienceNanos;
    }

    /** Ends the wait for the common latch. Returns false if the wait had ended before. */
    boolean stopWaiting() {
        boolean hasWaited = patienceNanos != ProgramRun.NEVER;
        patienceNanos = ProgramRun.NEVER;
        return hasWaited;
    }

    List<ProgramEffect> taken() {
        isHeld = true;
        return releaseIfDue();
    }

    /** Notes that the script acquires no further latches, so that the common latch can be released. */
    List<ProgramEffect> end() {
        isOver = true;
        return releaseIfDue();
    }

    private List<ProgramEffect> releaseIfDue() {
        return isHeld && isOver
                ? List.of(new ProgramEffect.Release(List.of(new LatchRequest(Action.RELEASE, Target.COMMON, key))))
                : List.of();
    }
}
