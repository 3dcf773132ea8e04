package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.storage.api.Requests;
import java.util.List;

/**
 * Commands that run one after the other.
 *
 * @param required how many of the first commands are attempted in any case. After these, the sequence may stop early,
 *     as when a command has failed, the replies are large, or time is short. A pipeline that is split among shards
 *     needs this: a later write may already have run at another shard, so the commands before it cannot be left for
 *     later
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
