package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.redis.database.Errors;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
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

    private static final String LESS_WORK = "; give it less work at once";
    private static final String MORE_MEMORY = ", or raise --memory-mib";

    /** A stretch of computing below this counts with its elapsed time, which spares a reading of the CPU clock. */
    private static final long SHORT_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** For this long after a reading of the CPU clock, which is a system call, that clock is taken to have run on. */
    private static final long READING_LASTS_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private enum Excess {
        KILLED,
        COMPUTING,
        TOTAL_TIME,
        OWN_MEMORY,
        SHARED_MEMORY
    }

    private final ScriptLimits limits;
    private final ByteBudget shared;
    private final ScriptClocks clocks;
    private final Supplier<@Nullable String> killedBy;
    private final Consumer<String> onLimit;
    private final long arrivedNanos;
    private Thread thread = Thread.currentThread();
    private long computedNanos;
    private long resumedNanos;
    private long resumedCpuNanos;
    private long readCpuAtNanos;
    private long pausedNanos;
    private volatile long longestCallNanos;

    /** The earliest time at which the computing can be used up. Until then the costly CPU clock is not read. */
    private volatile long computesUntilNanos;

    private long usedBytes;
    private long takenBytes;
    private @Nullable Excess excess;

    /**
     * See {@link Invocation} for the last two parameters.
     *
     * @throws CommandException if the node has no memory for another script
     */
    ScriptBudget(
            ScriptLimits limits,
            ByteBudget shared,
            ScriptClocks clocks,
            Supplier<@Nullable String> killedBy,
            Consumer<String> onLimit) {
        this.killedBy = killedBy;
        this.onLimit = onLimit;
        this.limits = limits;
        this.shared = shared;
        this.clocks = clocks;
        this.arrivedNanos = clocks.nanos();
        this.readCpuAtNanos = arrivedNanos - READING_LASTS_NANOS;
        if (!use(UNIT_BYTES)) {
            String error = Errors.TOO_MANY_SCRIPTS + "; try again" + MORE_MEMORY;
            onLimit.accept(error);
            throw new CommandException(error);
        }
    }

    void resumed() {
        long nowNanos = clocks.nanos();
        if (thread.equals(Thread.currentThread()) && nowNanos - readCpuAtNanos < READING_LASTS_NANOS) {
            resumedCpuNanos += nowNanos - resumedNanos;
        } else {
            thread = Thread.currentThread();
            resumedCpuNanos = clocks.cpuNanos(thread);
            readCpuAtNanos = nowNanos;
        }
        resumedNanos = nowNanos;
        computesUntilNanos = resumedNanos + limits.computingNanos() - computedNanos;
    }

    void paused() {
        pausedNanos = clocks.nanos();
        long elapsedNanos = pausedNanos - resumedNanos;
        computedNanos = elapsedNanos < SHORT_NANOS ? computedNanos + elapsedNanos : spentNanos();
    }

    /** The call at which the script has paused has ended. The longest call does not count towards the total time. */
    void callEnded() {
        longestCallNanos = Math.max(longestCallNanos, clocks.nanos() - pausedNanos);
    }

    /** For how long a script that has been resumed has computed. */
    long spentNanos() {
        return computedNanos + Math.max(0, clocks.cpuNanos(thread) - resumedCpuNanos);
    }

    /** Whether a script that has been resumed may go on. */
    boolean isLeft() {
        long now = clocks.nanos();
        if (excess == null && now - computesUntilNanos > 0) {
            long leftNanos = limits.computingNanos() - spentNanos();
            computesUntilNanos = now + leftNanos;
            excess = leftNanos < 0 ? Excess.COMPUTING : null;
        }
        if (excess == null && hasRunTooLongAt(now)) {
            excess = Excess.TOTAL_TIME;
        } else if (excess == null && killedBy.get() != null) {
            excess = Excess.KILLED;
        }
        return excess == null;
    }

    private boolean hasRunTooLongAt(long nanos) {
        return nanos - arrivedNanos - longestCallNanos > limits.totalNanos();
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
        long then = clocks.nanos() - GRACE_NANOS;
        if (isResumed && then - computesUntilNanos > 0 && spentNanos() - GRACE_NANOS > limits.computingNanos()) {
            return errorOf(Excess.COMPUTING);
        }
        return hasRunTooLongAt(then) ? errorOf(Excess.TOTAL_TIME) : null;
    }

    private CommandException errorOf(Excess what) {
        String error = switch (what) {
            case KILLED -> Errors.KILLED + killedBy.get() + "...";
            case COMPUTING -> COMPUTED_TOO_LONG + millis(limits.computingNanos()) + LESS_WORK;
            case TOTAL_TIME -> "ERR the script has run for more than " + millis(limits.totalNanos()) + LESS_WORK;
            case OWN_MEMORY ->
                "OOM the script needs more than " + limits.memoryOfOneBytes() + " bytes" + LESS_WORK + MORE_MEMORY;
            case SHARED_MEMORY -> Errors.SCRIPTS_LACK_MEMORY + limits.memoryBytes() + " bytes; try again" + MORE_MEMORY;
        };
        if (what != Excess.KILLED) {
            onLimit.accept(error);
        }
        return new CommandException(error);
    }

    void release() {
        shared.release(takenBytes);
        takenBytes = 0;
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
    }
}
