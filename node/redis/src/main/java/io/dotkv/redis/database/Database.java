package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.replication.api.RunCommands;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One numbered Redis database. Call it on the caller's scheduler. Failures are error replies, so the returned futures
 * never complete exceptionally.
 */
public interface Database {
    int number();

    /** Whether this database holds the strict keys. All other databases are available databases. */
    boolean isStrict();

    /**
     * Runs commands in order, without isolating them as a whole. It may stop before the end of the list.
     *
     * @param commands 1 to {@value RunCommands#MAX_COMMANDS}
     * @return the results of the commands that have run, at least one. The other commands have not begun
     */
    CompletionStage<List<Executed>> run(Requester caller, List<Command> commands);

    CompletionStage<Reply> run(Requester caller, Scope scope, KeyProgram program);

    /** Whether a program would hold latches for all its keys. Only such a program can be forwarded to the home. */
    default boolean latches(Requester caller, Scope scope) {
        return false;
    }

    /** Whether one {@link RunCommands} with this number of commands and bytes has room for another command. */
    static boolean hasRoom(int commands, long bytes) {
        return commands < RunCommands.MAX_COMMANDS && bytes < 1 << 20;
    }

    /** The exclusive end index of the requests, starting at {@code from}, that fit into one {@link RunCommands}. */
    static int endOfCall(List<? extends KeyRequest> requests, int from) {
        int to = from + 1;
        long bytes = requests.get(from).sizeBytes();
        while (to < requests.size() && hasRoom(to - from, bytes)) {
            bytes += requests.get(to++).sizeBytes();
        }
        return to;
    }
}
