package io.dotkv.replication.api;

import java.util.List;

/**
 * Finishes commands that have only staged their changes: each node commits its part, which is then sent to the other
 * replicas. The result is the least number of replicas that have confirmed a change. No change takes effect if the
 * result is {@link Result.NotApplied}. After an unknown outcome, each part may or may not take effect.
 *
 * @param holder the number that identifies the program's latches, as in the {@link RunCommands} that staged the changes
 * @param epochs those in which the commands of the program have run
 * @param receipts those of the forwarded programs that have made the changes. Nothing is committed without them
 */
public record CommitCommands(
        StagedWrites staged,
        Consistency level,
        long holder,
        long deadlineNanos,
        ProgramEpochs epochs,
        List<ProgramTicket.Answered> receipts)
        implements Operation<Integer> {

    public CommitCommands(
            StagedWrites staged, Consistency level, long holder, long deadlineNanos, ProgramEpochs epochs) {
        this(staged, level, holder, deadlineNanos, epochs, List.of());
    }

    /** A commit needs no role, because the roles were checked when the commands ran. */
    @Override
    public List<Access> access() {
        return List.of();
    }

    @Override
    public boolean isFollowUp() {
        return true;
    }
}
