package io.dotkv.replication.api;

import java.util.List;

/**
 * Has the home of an atomic program move its staged changes to the disk, so that the program can go on without a
 * commit. The result is false if that is not possible, or not once more, so that the program has to commit them. After
 * a failure, the program must not commit.
 *
 * @param holder as in {@link CommitCommands}
 */
public record SpillCommands(
        StagedWrites staged, Consistency level, long holder, long deadlineNanos, ProgramEpochs epochs)
        implements Operation<Boolean> {

    /** A spill needs no role, because the roles were checked when the commands ran. */
    @Override
    public List<Access> access() {
        return List.of();
    }

    @Override
    public boolean isFollowUp() {
        return true;
    }
}
