package io.dotkv.storage.hold;

import io.dotkv.commands.Command;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Answers whether an access to a key may go on, or what it waits for. Four kinds of holders can be in its way:
 *
 * <ul>
 *   <li>a <i>latch</i> of another script or transaction;
 *   <li>an <i>undecided</i> atomic program, which has written the key and may still be undone;
 *   <li>an <i>unreplicated</i> atomic program, which is committed, but which no second replica is known to have;
 *   <li>a committed batch of another home that is <i>partly applied</i>, because it has segments.
 * </ul>
 *
 * <p>In the table, the rows in capitals are the constants of {@link Access}. An <i>undoable write</i> is a writing
 * command of an atomic program. The last two rows are the background jobs that ask {@link #mayRewrite} and
 * {@link #mayExpire}.
 *
 * <pre>
 *                     latch     undecided  unreplicated  partly applied
 * reading command     waits     waits(1)   goes          waits
 * writing command     waits     waits      waits         waits
 * undoable write      waits     waits(1)   waits         waits
 * QUICK_READ          waits     waits      goes          waits
 * EVICTION            waits     waits      waits         waits
 * PUT                 goes      waits(4)   waits         waits
 * UPDATE              goes      waits      waits         waits
 * DELTA               goes      waits      goes          goes
 * FAR_DELTA           waits(2)  waits      goes          goes
 * EXPORT              goes      waits(3)   waits(3)      goes
 * rewrite by a sweep  goes      waits      goes          goes
 * expiry              waits     waits      goes          goes
 *
 * (1) unless the command belongs to that program, and the program still takes writes
 * (2) once the holder of the latch has run a command on the key
 * (3) once a batch with changes of the program is being written; until then the engine has only the old rows
 * (4) until the rows of its batch are withdrawn, which also ends the wait of EXPORT
 * </pre>
 *
 * <p>An eviction skips a key instead of waiting, because the key's holder may itself be waiting for the eviction to
 * make room.
 *
 * <p>Any thread, except where a method names the thread of the shard.
 */
public final class Holders {
    private final Programs programs;
    private Function<Key, @Nullable Blocker> partlyApplied = _ -> null;

    /** An access that is no command in the queue of a shard. */
    public enum Access {
        /** A command that reads from memory on its caller's thread. Instead of waiting, it is queued at the shard. */
        QUICK_READ,
        EVICTION,
        /** A put or delete that begins at this replica. */
        PUT,
        /** A change of data types. It also waits for a withdrawn batch, which may continue the same own share. */
        UPDATE,
        /** A change from another replica. */
        DELTA,
        /**
         * A change that brings new events of another region. It waits for latches, because a transaction that reads a
         * counter and then resets it would otherwise take away increments that it has not read.
         */
        FAR_DELTA,
        /** A read of a row that may go on to another replica, which must never get a part of a program. */
        EXPORT
    }

    /** The atomic programs of a storage. */
    public interface Programs {
        /** The program that has written any row of this row's key, and is not undone or replicated; or null. */
        @Nullable
        Program writerOf(Key row);

        /** How many programs were undone so far. */
        long undone();
    }

    /** An atomic program that has written a key. */
    public interface Program extends Blocker {
        /** Whether the program is of this holder, and still takes writes. */
        boolean isOpenFor(long holder);

        /** Whether the program may still be undone. */
        boolean isUndecided();

        /** Whether readers of the engine may see some changes of the program. */
        boolean isShown();

        /** Notes that a get or put needs a key of the program, and returns whether its rows are withdrawn. */
        default boolean givesWay() {
            return false;
        }

        /** Whether it writes a share of a key. A put leaves no cancel for an own share, which would thus come back. */
        default boolean addsTo(Key key) {
            return false;
        }

        /** The blocker for a task that queues itself at the shard again, and has {@link Precedence} there. */
        default Blocker beforeNextBatch(Holds holds) {
            return this;
        }
    }

    public Holders(Programs programs) {
        this.programs = programs;
    }

    /** Sets who knows the keys of partly applied batches. Call this before the first access. */
    public void awaitBatches(Function<Key, @Nullable Blocker> applierOf) {
        partlyApplied = applierOf;
    }

    /** What an access to a row has to wait for; null if it may go on. */
    public @Nullable Blocker blocker(Holds holds, Key row, Access access) {
        Program program = programs.writerOf(row);
        Program undecided = program != null && program.isUndecided() ? program : null;
        return switch (access) {
            case QUICK_READ -> undecided != null ? undecided : latchOrBatchOf(holds, row);
            case EVICTION -> program != null ? program : latchOrBatchOf(holds, row);
            case PUT ->
                program == null || (program.givesWay() && !program.addsTo(row))
                        ? partlyApplied.apply(row)
                        : program.beforeNextBatch(holds);
            case UPDATE -> program == null ? partlyApplied.apply(row) : program.beforeNextBatch(holds);
            case DELTA -> undecided == null ? null : undecided.beforeNextBatch(holds);
            case FAR_DELTA ->
                undecided != null
                        ? undecided.beforeNextBatch(holds)
                        : holds.latches().ifUsed(Objects.requireNonNullElse(ElementRows.ownerOf(row), row));
            case EXPORT -> program != null && program.isShown() && !program.givesWay() ? program : null;
        };
    }

    private @Nullable Blocker latchOrBatchOf(Holds holds, Key key) {
        return holds.latches().isHeld(key) ? holds.latches().blocker(key, 0) : partlyApplied.apply(key);
    }

    /**
     * Acquires the latch of a command's key if the command belongs to a program, and tells what the command has to wait
     * for; null if it may run. On the thread of the shard.
     *
     * @param holder the number of the command's program; 0 outside of programs
     * @param isUndoable whether the command is a write of an atomic program
     */
    public @Nullable Blocker enter(Holds holds, Command command, long holder, boolean isUndoable, long nowNanos) {
        Key key = command.key();
        boolean isLatched = holder != 0
                ? !holds.latches().take(key, holder, nowNanos)
                : holds.latches().isHeld(key);
        if (isLatched) {
            return holds.latches().blocker(key, holder);
        }
        Program program = programs.writerOf(key);
        if (program == null || ((isUndoable || !command.writes()) && program.isOpenFor(holder))) {
            return partlyApplied.apply(key);
        }
        return command.writes() || program.isUndecided() ? program : partlyApplied.apply(key);
    }

    /** The same for a command that may join this open batch. */
    public @Nullable Blocker enter(Holds holds, Command command, long holder, Program batch, long nowNanos) {
        Blocker blocker = enter(holds, command, holder, false, nowNanos);
        if (blocker == null) {
            return command.writes() && holds.precedence().isClaimed() ? holds.precedence() : null;
        }
        return blocker.equals(batch) ? null : blocker;
    }

    /**
     * Whether a background job may change a row now. If not, the job tries again later. Such a job knows only its
     * replica, and not the {@link Programs} of the storage. So this method asks the replica's rollback log, which keeps
     * the old state of each row that an undecided program has changed. On the thread of the shard.
     */
    public static boolean mayRewrite(Holds holds, Key row) {
        return !holds.isUndoable().test(row);
    }

    /**
     * Whether the expired values of a key may be removed now. The holder of a latch may still read them, because all
     * its commands use the same wall time. On the thread of the shard.
     */
    public static boolean mayExpire(Holds holds, Key key) {
        return mayRewrite(holds, key) && !holds.latches().isHeld(key);
    }

    /**
     * A counter that a reader without a lock compares before and after its read. If it has changed, a holder may have
     * come and gone meanwhile, and the row may show a state that this access must not see.
     */
    public long version(Holds holds, Access access) {
        long undone = programs.undone();
        return access == Access.EXPORT ? undone : undone + holds.latches().taken();
    }
}
