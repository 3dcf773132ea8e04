package io.dotkv.storage.api;

import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Delta;
import org.jspecify.annotations.Nullable;

/**
 * What a command has done at the replica that ran it.
 *
 * @param delta the change, to be sent to the other replicas once it is durable at this one; null if there is none,
 *     or if it is {@linkplain #isFolded folded}
 * @param requestId is sent to the other replicas with the change, so that they recognize a retry of the command; empty
 *     if there is no change, or the change is stored without a write id
 * @param fence the fence with which the replica confirms the change, as in {@link Confirmation#fence};
 *     {@link Confirmation#UNKNOWN_FENCE} while the change is only staged
 * @param undoBytes about how much memory the replica holds to undo the change, which it may have to do for a write of
 *     an atomic program; 0 if the change cannot be undone
 * @param replyBytes about how much memory the reply holds. It is weighed once, where it is made or decoded
 */
public record Execution(
        Reply reply,
        Executed.Effect effect,
        @Nullable Delta delta,
        String requestId,
        long fence,
        long undoBytes,
        long replyBytes) {

    public Execution(
            Reply reply, Executed.Effect effect, @Nullable Delta delta, String requestId, long fence, long undoBytes) {
        this(reply, effect, delta, requestId, fence, undoBytes, Reply.weightBytes(reply));
    }

    /** An execution that cannot be undone. */
    public Execution(Reply reply, Executed.Effect effect, @Nullable Delta delta, String requestId, long fence) {
        this(reply, effect, delta, requestId, fence, 0);
    }

    public static Execution unchanged(Reply reply) {
        return new Execution(reply, Executed.Effect.NONE, null, "", 0);
    }

    /** An execution whose change is not durable yet. */
    public static Execution staged(Reply reply, Executed.Effect effect, Delta delta, String requestId) {
        return new Execution(reply, effect, delta, requestId, Confirmation.UNKNOWN_FENCE);
    }

    /** An execution whose change becomes part of a later write of its batch. */
    public static Execution folded(Reply reply, Executed.Effect effect) {
        return new Execution(reply, effect, null, "", 0);
    }

    public boolean isFolded() {
        return delta == null && effect != Executed.Effect.NONE;
    }

    /** Whether the command has written anything. */
    public boolean hasWritten() {
        return delta != null || isFolded();
    }

    @SuppressWarnings("ReferenceEquality")
    public Execution replying(Reply other) {
        return other == reply ? this : new Execution(other, effect, delta, requestId, fence, undoBytes);
    }

    public Execution undoable(long bytes) {
        return new Execution(reply, effect, delta, requestId, fence, bytes, replyBytes);
    }

    public Execution durable(long fenceThen) {
        return new Execution(reply, effect, delta, requestId, fenceThen, 0, replyBytes);
    }

    /** About how much memory the execution holds, here and at its replica. */
    public long weightBytes() {
        return replyBytes + undoBytes + (delta == null ? 0 : delta.weightBytes());
    }
}
