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
    /** How many scripts of one client may share a commit. */
    int MAX_SCRIPTS = 64;

    /** How often a program that gives way may run. */
    int MAX_RUNS = 32;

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

    /** Runs a separable program that makes one call of its keyspace, atomically if its keys have one home. */
    default CompletionStage<Reply> runWhole(Requester caller, Scope scope, KeyProgram program) {
        return run(caller, scope, program);
    }

    /** Whether a script or transaction may share its commit with others whose keys have the same home. */
    default boolean batches(Requester caller, Scope scope) {
        return false;
    }

    /**
     * Runs scripts in order, each of them isolated. It may stop before the end of the list.
     *
     * @return the replies of the scripts that have run, at least one. The others have had no effect
     */
    default CompletionStage<List<Reply>> runScripts(Requester caller, List<ScopedProgram> scripts) {
        return run(caller, scripts.getFirst().scope(), scripts.getFirst().program())
                .thenApply(List::of);
    }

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
