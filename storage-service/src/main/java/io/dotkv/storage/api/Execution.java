package io.dotkv.storage.api;

import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Delta;
import org.jspecify.annotations.Nullable;

/**
 * What a command has done at the replica that ran it.
 *
 * @param delta its change, which is durable there and is to be sent to the other replicas; null if it made none
 * @param requestId to be sent with the change
 * @param fence as that of a {@link Confirmation}
 */
public record Execution(
        Reply reply, Executed.Effect effect, @Nullable Delta delta, String requestId, long fence) {

    public static Execution unchanged(Reply reply) {
        return new Execution(reply, Executed.Effect.NONE, null, "", 0);
    }

    /** One whose change is not durable yet. */
    public static Execution staged(Reply reply, Executed.Effect effect, Delta delta, String requestId) {
        return new Execution(reply, effect, delta, requestId, Confirmation.UNKNOWN_FENCE);
    }

    public Execution durable(long fenceThen) {
        return new Execution(reply, effect, delta, requestId, fenceThen);
    }

    /** About how much memory it holds. */
    public long weightBytes() {
        return Reply.weightBytes(reply) + (delta == null ? 0 : delta.weightBytes());
    }
}
