package io.dotkv.replication.command;

import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.storage.api.Requests;

/**
 * Commands that run one after the other.
 *
 * @param required how many of the first commands are attempted in any case. After these, the sequence may stop early,
 *     as when a command has failed, the replies are large, or time is short. A pipeline that is split among homes needs
 *     this: a later write may already have run at another home, so the commands before it cannot be left for later
 */
record CommandSequence(RunCommands operation, int required) {
    Requests.Execute.Durability durability() {
        return isStaged() ? Requests.Execute.Durability.UNDOABLE : Requests.Execute.Durability.AT_ONCE;
    }

    /** Whether the changes wait for the commit of their program, and are undone without it. */
    boolean isStaged() {
        return operation.staged() != null;
    }

    /** Whether all commands of the program must run at one node. */
    boolean isAtomic() {
        StagedWrites staged = operation.staged();
        return staged != null && staged.isAtomic();
    }
}
