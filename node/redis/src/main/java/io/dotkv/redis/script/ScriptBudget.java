package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.ByteBudget;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The time and memory of one script, from its arrival to its end. Once it has exceeded either, it stays so. It is used
 * by one thread at a time, and its checks neither throw nor allocate: native code calls them. Only {@link #overdue} is
 * for any thread.
 */
final class ScriptBudget {

    /** What an empty state takes, and the unit in which more is taken from the node. */
    private static final long UNIT_BYTES = 128 << 10;

    /** How long a script has to end by itself after its time. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    static final String COMPUTED_TOO_LONG = "ERR the script has computed for more than ";

    private static final String RAN_TOO_LONG = "ERR the script has run for more than ";
    private static final String OWN_MEMORY_FULL = "OOM the script needs more than ";
    private static final String SHARED_MEMORY_FULL = "OOM the scripts of this node need more than ";

    private enum Excess {
        KILLED,
        COMPUTING,
        TOTAL_TIME,
        OWN_MEMORY,
        SHARED_MEMORY
    }

    private final ScriptLimits limits;
    private final ByteBudget shared;
    private final LongSupplier nanos;
    private final Supplier<@Nullable String> killedBy;
    private final long arrivedNanos;
    private long computedNanos;
    private long resumedNanos;
    private volatile long computesUntilNanos;
    private long usedBytes;
    private long takenBytes;
    private @Nullable Excess excess;

    /** @throws CommandException if the node has no memory for another script */
    ScriptBudget(ScriptLimits limits, ByteBudget shared, LongSupplier nanos, Supplier<@Nullable String> killedBy) {
        this.killedBy = killedBy;
        this.limits = limits;
        this.shared = shared;
        this.nanos = nanos;
        this.arrivedNanos = nanos.getAsLong();
        if (!use(UNIT_BYTES)) {
            throw new CommandException("BUSY too many scripts are running on this node");
        }
    }

    void resumed() {
        resumedNanos = nanos.getAsLong();
        computesUntilNanos = resumedNanos + limits.computingNanos() - computedNanos;
    }

    void paused() {
        computedNanos += nanos.getAsLong() - resumedNanos;
    }

    /** For how long a script that has been resumed has computed. */
    long spentNanos() {
        return computedNanos + nanos.getAsLong() - resumedNanos;
    }

    /** Whether a script that has been resumed may go on. */
    boolean isLeft() {
        long now = nanos.getAsLong();
        if (excess == null && computedNanos + now - resumedNanos > limits.computingNanos()) {
            excess = Excess.COMPUTING;
        } else if (excess == null && now - arrivedNanos > limits.totalNanos()) {
            excess = Excess.TOTAL_TIME;
        } else if (excess == null && killedBy.get() != null) {
            excess = Excess.KILLED;
        }
        return excess == null;
    }

    /** Counts memory, or gives it back if negative. False if the script has exceeded a limit. */
    boolean use(long bytes) {
        usedBytes += bytes;
        if (excess == null && usedBytes > takenBytes) {
            long more = Math.ceilDiv(usedBytes - takenBytes, UNIT_BYTES) * UNIT_BYTES;
            if (usedBytes > limits.memoryOfOneBytes()) {
                excess = Excess.OWN_MEMORY;
            } else if (shared.tryTake(more)) {
                takenBytes += more;
            } else {
                excess = Excess.SHARED_MEMORY;
            }
        }
        return excess == null;
    }

    /** @throws CommandException unless {@link #isLeft} */
    void check() {
        if (!isLeft()) {
            throw errorOf(Objects.requireNonNull(excess));
        }
    }

    /** The error of a script that should have ended some time ago; null for any other. */
    @Nullable
    CommandException overdue(boolean isResumed) {
        long then = nanos.getAsLong() - GRACE_NANOS;
        if (isResumed && then - computesUntilNanos > 0) {
            return errorOf(Excess.COMPUTING);
        }
        return then - arrivedNanos > limits.totalNanos() ? errorOf(Excess.TOTAL_TIME) : null;
    }

    /**
     * Whether an error says that a script has met a limit of time or memory. A pause or other scripts can cause that.
     */
    static boolean isErrorOfLimit(String error) {
        return Stream.of(COMPUTED_TOO_LONG, RAN_TOO_LONG, OWN_MEMORY_FULL, SHARED_MEMORY_FULL)
                .anyMatch(error::startsWith);
    }

    private CommandException errorOf(Excess what) {
        return new CommandException(
                switch (what) {
                    case KILLED -> "ERR Script killed by user with " + killedBy.get() + "...";
                    case COMPUTING -> COMPUTED_TOO_LONG + millis(limits.computingNanos());
                    case TOTAL_TIME -> RAN_TOO_LONG + millis(limits.totalNanos());
                    case OWN_MEMORY -> OWN_MEMORY_FULL + limits.memoryOfOneBytes() + " bytes";
                    case SHARED_MEMORY -> SHARED_MEMORY_FULL + limits.memoryBytes() + " bytes";
                });
    }

    void release() {
        shared.release(takenBytes);
        takenBytes = 0;
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
