package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.storage.api.Requests;
import java.util.List;

/**
 * Commands that run one after the other.
 *
 * @param required how many of the first commands are attempted even after a failure, or with large or slow replies.
 *     These must not be skipped, because later commands of the same pipeline may have run at other shards
 * @param confirmed if the requests only wait until staged changes are durable, the change that each one waits for;
 *     otherwise empty
 */
record CommandSequence(RunCommands operation, int required, List<StagedWrites.Write> confirmed) {

    CommandSequence(RunCommands operation, int required) {
        this(operation, required, List.of());
    }

    Requests.Execute.Durability durability() {
        if (!isDeferred()) {
            return Requests.Execute.Durability.AT_ONCE;
        }
        return isAtomic() ? Requests.Execute.Durability.UNDOABLE : Requests.Execute.Durability.DEFERRED;
    }

    /** Whether replicas answer before the changes are durable. */
    boolean isDeferred() {
        return operation.staged() != null && confirmed.isEmpty();
    }

    /** Whether the changes are staged at one replica, which can undo them. */
    boolean isAtomic() {
        StagedWrites staged = operation.staged();
        return staged != null && staged.isAtomic();
    }

    /**
     * Whether the sequence continues or finishes what a program has begun. Admission control lets such a sequence
     * exceed its limits, because a refusal would cost the program its latches or its changes.
     */
    boolean isFollowUp() {
        return !confirmed.isEmpty() || operation.isFollowUp();
    }

    /**
     * The request to name in error messages. If a request only waits until a staged change is durable, this is the
     * command that made the change.
     */
    KeyRequest original(int index) {
        return confirmed.isEmpty()
                ? operation.requests().get(index)
                : confirmed.get(index).command();
    }
}
