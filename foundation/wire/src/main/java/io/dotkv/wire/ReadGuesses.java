package io.dotkv.wire;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The guesses of the size of a read whose rows have had no room on their way. It runs again when that much is reserved,
 * which keeps the number of such reads small. One thread at a time.
 */
public final class ReadGuesses {
    /** With less time left, a read does not run again, so that its client gets the refusal and not a timeout. */
    public static final long LEAST_LEFT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long STEP_BYTES = 2 << 20;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_STEPS = 6;

    private int steps;

    /** Whether a failure with these details is for lack of room. */
    public static boolean isOverload(List<Any> details) {
        try {
            for (Any detail : details) {
                if (detail.is(ErrorInfo.class)) {
                    return detail.unpack(ErrorInfo.class).getReason().equals("OVERLOADED");
                }
            }
            return false;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this node has packed the details", e);
        }
    }

    /** Each of the first guesses is larger than the one before. */
    public long nextBytes() {
        steps = Math.min(steps + 1, MAX_STEPS);
        return steps * STEP_BYTES;
    }

    /** How long the read first waits for those that have filled the memory. It grows with the guesses. */
    public long pauseNanos() {
        return steps * STEP_NANOS;
    }
}
