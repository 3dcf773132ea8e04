package io.dotkv.storage.hold;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Claim;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Answers whether an access to a key may go on, or what it waits for. Four kinds of holders can be in its way:
 *
 * <ul>
 *   <li>a <i>latch</i> of another script or transaction;
 *   <li>a <i>claim</i> of a blocking pop on some elements;
 *   <li>an <i>undecided</i> atomic program, which has written the key and may still be undone, because it is not
 *       committed or only tentative;
 *   <li>an <i>unreplicated</i> atomic program, which is final, but which no second replica is known to have.
 * </ul>
 *
 * <p>In the table, the rows in capitals are the constants of {@link Access}. An <i>undoable write</i> is a writing
 * command of an atomic program. The <i>end of a claim</i> is the command that removes or frees the claimed elements.
 * The last two rows are the background jobs that ask {@link #mayRewrite} and {@link #mayExpire}.
 *
 * <pre>
 *                     latch     claim     undecided  unreplicated
 * reading command     waits     waits(1)  waits(2)   goes
 * writing command     waits     waits(1)  waits      waits
 * undoable write      waits     waits     waits(2)   waits
 * end of a claim      goes      goes      waits      waits
 * QUICK_READ          waits     waits     waits      goes
 * EVICTION            waits     waits     waits      waits
 * PUT                 goes      goes      waits(5)   waits
 * UPDATE              goes      goes      waits      waits
 * DELTA               goes      goes      waits      goes
 * FAR_DELTA           waits(3)  goes      waits      goes
 * EXPORT              goes      goes      waits(4)   waits(4)
 * rewrite by a sweep  goes      goes      waits      goes
 * expiry              waits     goes      waits      goes
 *
 * (1) unless the command may run before the claimed elements are removed, as LLEN may
 * (2) unless the command belongs to that program, and the program still takes writes
 * (3) once the holder of the latch has run a command on the key
 * (4) once a batch with changes of the program is being written; until then the engine has only the old rows
 * (5) until the rows of its batch are withdrawn, which also ends the wait of EXPORT
 * </pre>
 *
 * <p>Three cells prevent deadlocks. An undoable write waits for all claims, because otherwise the end of a claim would
 * wait for the program while the program may wait for the claim. The end of a claim passes a latch, whose holder may be
 * waiting for that claim. And an eviction skips a key instead of waiting, because the key's holder may itself be
 * waiting for the eviction to make room.
 *
 * <p>Any thread, except where a method names the thread of the shard.
 */
public final class Holders {
    private final Programs programs;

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

    /** What an access to a row has to wait for; null if it may go on. */
    public @Nullable Blocker blocker(Holds holds, Key row, Access access) {
        Program program = programs.writerOf(row);
        Program undecided = program != null && program.isUndecided() ? program : null;
        return switch (access) {
            case QUICK_READ -> undecided != null ? undecided : latchOrClaim(holds, row);
            case EVICTION -> program != null ? program : latchOrClaim(holds, row);
            case PUT ->
                program == null || (program.givesWay() && !program.addsTo(row)) ? null : program.beforeNextBatch(holds);
            case UPDATE -> program == null ? null : program.beforeNextBatch(holds);
            case DELTA -> undecided == null ? null : undecided.beforeNextBatch(holds);
            case FAR_DELTA ->
                undecided != null
                        ? undecided.beforeNextBatch(holds)
                        : holds.latches().ifUsed(Objects.requireNonNullElse(ElementRows.ownerOf(row), row));
            case EXPORT -> program != null && program.isShown() && !program.givesWay() ? program : null;
        };
    }

    private static @Nullable Blocker latchOrClaim(Holds holds, Key key) {
        if (holds.latches().isHeld(key)) {
            return holds.latches().blocker(key, 0);
        }
        return holds.claims().has(key) ? holds.claims().blocker(key) : null;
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
        boolean endsClaim = Claim.isEndedBy(command);
        boolean isLatched = holder != 0
                ? !holds.latches().take(key, holder, nowNanos)
                : !endsClaim && holds.latches().isHeld(key);
        if (isUndoable ? holds.claims().has(key) : holds.claims().block(command)) {
            return holds.claims().blocker(key);
        } else if (isLatched) {
            return holds.latches().blocker(key, holder);
        }
        Program program = programs.writerOf(key);
        if (program == null || ((isUndoable || !command.writes()) && program.isOpenFor(holder))) {
            return null;
        }
        return command.writes() || program.isUndecided() ? program : null;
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
        return access == Access.EXPORT
                ? undone
                : undone + holds.latches().taken() + holds.claims().taken();
    }
}
