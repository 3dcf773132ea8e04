package io.dotkv.storage.api;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * What a command has done at the replica that ran it.
 *
 * @param delta its change, which is to be sent to the other replicas once it is durable there; null if it made none
 * @param requestId to be sent with the change
 * @param fence as that of a {@link Confirmation}
 * @param undoBytes about how much memory the replica holds to undo the change
 */
public record Execution(
        Reply reply, Executed.Effect effect, @Nullable Delta delta, String requestId, long fence, long undoBytes) {

    /** One that cannot be undone. */
    public Execution(Reply reply, Executed.Effect effect, @Nullable Delta delta, String requestId, long fence) {
        this(reply, effect, delta, requestId, fence, 0);
    }

    public static Execution unchanged(Reply reply) {
        return new Execution(reply, Executed.Effect.NONE, null, "", 0);
    }

    /** One whose change is not durable yet. */
    public static Execution staged(Reply reply, Executed.Effect effect, Delta delta, String requestId) {
        return new Execution(reply, effect, delta, requestId, Confirmation.UNKNOWN_FENCE);
    }

    /** The command that asks the replica which has staged a change to make it durable. */
    public static Command confirmationOf(Delta staged) {
        ByteWriter dot = new ByteWriter(16);
        Encoding.writeDot(dot, staged.events().getFirst());
        return Command.of(Verbs.CONFIRM, staged.key(), Bytes.wrap(dot.toByteArray()));
    }

    /** The event that such a command asks for; null if the command is malformed. */
    public static @Nullable Dot confirmedBy(Command confirmation) {
        try {
            return confirmation.arguments().isEmpty()
                    ? null
                    : Encoding.readDot(
                            new ByteReader(confirmation.arguments().getFirst().array()));
        } catch (MalformedException e) {
            return null;
        }
    }

    /** The same with another reply. */
    @SuppressWarnings("ReferenceEquality")
    public Execution replying(Reply other) {
        return other == reply ? this : new Execution(other, effect, delta, requestId, fence, undoBytes);
    }

    public Execution undoable(long bytes) {
        return new Execution(reply, effect, delta, requestId, fence, bytes);
    }

    public Execution durable(long fenceThen) {
        return new Execution(reply, effect, delta, requestId, fenceThen);
    }

    /** About how much memory it holds, here and at its replica. */
    public long weightBytes() {
        return Reply.weightBytes(reply) + undoBytes + (delta == null ? 0 : delta.weightBytes());
    }
}
