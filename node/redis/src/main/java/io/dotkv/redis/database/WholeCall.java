package io.dotkv.redis.database;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tries to run a command such as {@code MSET} or {@code MGET} as one call to the home of its keys. The home runs all
 * commands of that call in one step, so they are atomic without latches. If it cannot, the call is <i>declined</i>, and
 * has changed nothing. On the caller's scheduler.
 */
final class WholeCall {

    private static final long MAX_BYTES = 1 << 20;

    /** Reads that have ended early for lack of room get more of it, so they are sent a second time. */
    private static final int MAX_TRIES = 2;

    private static final Executed DECLINED = new Executed(Allowance.NOT_WHOLE, Executed.Effect.NONE, 0);

    private final Databases databases;
    private final int database;
    private final Requester caller;
    private boolean isDeclined;

    /** Without an elected home, a call can lose its answer. The rest of its commands then follow one by one. */
    private boolean hasChanged;

    WholeCall(Databases databases, int database, Requester caller) {
        this.databases = databases;
        this.database = database;
        this.caller = caller;
    }

    CompletionStage<Reply> carryOut(KeyProgram program) {
        return new DirectKeyspace(
                databases, database, caller, (commands, origin) -> send(commands, origin, MAX_TRIES)) {
            @Override
            int endOfCall(List<Command> commands, int from) {
                return commands.size();
            }
        }.carryOut(program);
    }

    /** Whether the reply of the program does not count. */
    boolean isDeclined() {
        return isDeclined;
    }

    private CompletionStage<List<Executed>> send(List<Command> commands, @Nullable String origin, int triesLeft) {
        if (!hasChanged && (triesLeft == 0 || !fit(commands))) {
            isDeclined = true;
            return CompletableFuture.completedFuture(Collections.nCopies(commands.size(), DECLINED));
        }
        return new CommandSender(databases, database, caller, 0, null, !hasChanged)
                .send(commands, 0, null)
                .thenCompose(some -> take(commands, some, origin, triesLeft));
    }

    private static boolean fit(List<Command> commands) {
        long bytes = 0;
        for (Command command : commands) {
            bytes += command.sizeBytes();
        }
        return bytes <= MAX_BYTES
                && (commands.size() <= RunCommands.MAX_WHOLE_WRITES
                        || !commands.getFirst().writes());
    }

    private CompletionStage<List<Executed>> take(
            List<Command> commands, List<Executed> some, @Nullable String origin, int triesLeft) {
        Executed last = some.getLast();
        boolean isFault = Reply.hasCause(last.reply(), Reply.Cause.NOT_APPLIED)
                || Reply.hasCause(last.reply(), Reply.Cause.UNKNOWN);
        hasChanged |= Iterables.any(
                some,
                each -> each.effect() != Executed.Effect.NONE || Reply.hasCause(each.reply(), Reply.Cause.UNKNOWN));
        if (!hasChanged
                && (last.reply().equals(Allowance.NOT_WHOLE) || Reply.hasCause(last.reply(), Reply.Cause.TOO_LONG))) {
            return send(commands, origin, 0);
        } else if (!hasChanged && !isFault && some.size() < commands.size()) {
            return send(commands, origin, triesLeft - 1);
        }
        for (int at = 0; at < some.size(); at++) {
            databases.executed(caller, database, commands.get(at), some.get(at), origin);
        }
        List<Executed> all = new ArrayList<>(some);
        all.addAll(Collections.nCopies(isFault ? commands.size() - some.size() : 0, last));
        return CompletableFuture.completedFuture(all);
    }
}
