package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** What a program asks of its {@link ProgramRun}. */
public sealed interface ProgramStep {

    /**
     * The first step. It acquires one latch for each group of the keys that the program names. Keys with the same hash
     * tag form a group, and a key without a tag is a group by itself. The map has one key of each group, by the name of
     * the group.
     */
    record Begin(SortedMap<Bytes, Bytes> keyByGroup) implements ProgramStep {}

    /**
     * Runs commands in order. The step may stop early, but runs at least the first command.
     *
     * @param origin the name of the client's command that is carried out by these commands; null if the client has sent
     *     these commands themselves
     */
    record Run(List<Command> commands, @Nullable String origin) implements ProgramStep {}

    /**
     * Makes all changes so far durable. Then it tells of them those who wait for changes, such as clients in a blocking
     * pop, and sends the messages that the program has published so far.
     */
    record CommitSoFar() implements ProgramStep {}

    /**
     * Moves the changes so far to the disk of the home, where they can still be undone. If that is not possible, the
     * run commits whenever it is full from now on.
     */
    record Spill() implements ProgramStep {}

    /** Makes sure that no later change survives a fault without the changes so far. */
    record Barrier() implements ProgramStep {}

    /**
     * The last step. It commits, and releases the latches even if it fails.
     *
     * @param reply the program's reply. If it is an error that a {@linkplain Reply#isFault fault of the cluster} has
     *     caused, the program is undone instead of committed
     */
    record Finish(Reply reply) implements ProgramStep {}
}
