package io.dotkv.replication.command;

import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.ProgramEpochs.Use;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.epoch.EpochVerdict;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Confirms the epochs on which the replies of one operation rely: those of its calls, and those of its program. */
record EpochCheck(RunCommands operation, TopologyTargets targets) {

    /** Adds the epochs of a call to those of the program, if there is one, and returns all that have to count. */
    List<Use> with(List<Use> ofCall) {
        ProgramEpochs program = operation.epochs();
        if (program == null) {
            return ofCall;
        }
        program.add(ofCall);
        return program.uses();
    }

    /**
     * Confirms epochs before a commit has begun, so that a program can run again if they have ended.
     *
     * @param uses those of the call, and of its program
     * @param taker gets null, or why the replies must not be given
     */
    void confirm(List<Use> uses, Consumer<@Nullable String> taker) {
        ProgramEpochs program = operation.epochs();
        if (program == null
                || !program.mayHaveLostLatches(targets.homes().clock().elapsedNanos())) {
            confirmEpochs(uses, taker);
            return;
        }
        var _ = LatchCheck.areKept(program, targets).thenAccept(areKept -> {
            if (!areKept) {
                program.lostLatches();
            }
            confirmEpochs(program.uses(), taker);
        });
    }

    private void confirmEpochs(List<Use> uses, Consumer<@Nullable String> taker) {
        ProgramEpochs program = operation.epochs();
        targets.homes().confirm(uses, operation.deadlineNanos(), verdict -> {
            if (verdict == EpochVerdict.ENDED && program != null) {
                program.broken();
            }
            taker.accept(verdict == EpochVerdict.COUNTS ? null : verdict.trouble());
        });
    }
}
