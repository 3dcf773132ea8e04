package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.kernel.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link ProgramRun} asks about its user and its node. No method has a side effect or waits. */
public interface RunFacts {

    boolean mayWrite(Key key);

    /**
     * Whether the user may both read and write the key. A script needs both rights to
     * {@linkplain PostponedRemovals postpone a removal}, because it first reads which elements it will remove.
     */
    boolean mayPlanRemoval(Key key);

    /** Whether these commands have the home of an atomic run. */
    boolean areAtHome(List<Command> commands);

    /** Whether the layout has changed since the run began. */
    boolean hasOldLayout();

    long wallMillis();

    /**
     * What others are to hear of a command that has changed its key.
     *
     * @param origin as in {@link ProgramStep.Run}
     */
    Announcement.Change changeOf(Command command, Executed executed, @Nullable String origin);

    long nextRandom();
}
