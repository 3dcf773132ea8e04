package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** What a program asks of its {@link ProgramRun}. */
public sealed interface ProgramStep {

    /** The first step. It latches the groups of the keys that the program names. The map has one key of each group. */
    record Begin(SortedMap<Bytes, Bytes> keyByGroup) implements ProgramStep {}

    /**
     * Runs commands in order. The step may stop early, but runs at least the first command.
     *
     * @param origin the client's command of which they are steps; null for none
     */
    record Run(List<Command> commands, @Nullable String origin) implements ProgramStep {}

    /** Makes all changes so far durable, and then passes their announcements to listeners and subscribers. */
    record CommitSoFar() implements ProgramStep {}

    /** Makes sure that no later change survives a fault without the changes so far. */
    record Barrier() implements ProgramStep {}

    /**
     * The last step. It commits, and releases the latches even if it fails.
     *
     * @param reply the program's reply. A {@linkplain Reply#isFault fault} undoes an atomic program
     */
    record Finish(Reply reply) implements ProgramStep {}
}
