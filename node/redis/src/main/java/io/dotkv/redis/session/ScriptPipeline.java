package io.dotkv.redis.session;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.database.ScopedProgram;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Consecutive scripts of one connection, which go to their home together, and can share a commit there. */
public final class ScriptPipeline {
    private static final long MAX_BYTES = 256 << 10;

    private ScriptPipeline() {}

    /** The first requests of a backlog that can form a pipeline. The very first one must have been admitted. */
    static List<Request> firstOf(Iterable<Request> backlog, Session session) {
        Database database = session.databases().get(session.database());
        List<Request> taken = new ArrayList<>();
        Bytes firstKey = null;
        long bytes = 0;
        for (Request request : Iterables.limit(backlog, Database.MAX_SCRIPTS)) {
            CommandSpec command = session.commands().find(request.words().getFirst());
            bytes += request.sizeBytes();
            if (command == null
                    || !command.has(CommandSpec.Flag.SCRIPT)
                    || bytes > MAX_BYTES
                    || (!taken.isEmpty() && !mayFollow(taken.getLast(), request))
                    || RequestRules.refusal(session, command, request) != null) {
                break;
            }
            Scope scope = command.scopeOf(request);
            if (!database.batches(session.caller(), scope)) {
                break;
            } else if (firstKey == null) {
                firstKey = scope.keys().getFirst();
            } else if (!session.databases()
                            .hasHome(
                                    session.database(),
                                    List.of(firstKey, scope.keys().getFirst()))
                    || session.share().admit(session, command, request) != null) {
                break;
            }
            taken.add(request);
        }
        return taken;
    }

    /**
     * A forwarded pipeline is killed as its first request is, so functions and scripts do not mix. An {@code EVALSHA}
     * may name the script of an earlier {@code EVAL}. This node knows that script only after its run, and a pipeline
     * with an unknown script would not be forwarded.
     */
    private static boolean mayFollow(Request before, Request next) {
        return isFunction(before) == isFunction(next) && (namesSha(before) || !namesSha(next));
    }

    private static boolean isFunction(Request request) {
        return request.name().startsWith("fcall");
    }

    private static boolean namesSha(Request request) {
        return request.name().startsWith("evalsha");
    }

    /**
     * Runs scripts at this node, whose requests have the right arity. The result is an array with the replies of the
     * first scripts, at least one. The others have had no effect.
     */
    public static CompletionStage<Reply> run(Session session, List<Request> requests) {
        List<ScopedProgram> scripts = new ArrayList<>(requests.size());
        for (Request request : requests) {
            CommandSpec command = commandOf(session, request);
            scripts.add(new ScopedProgram(
                    command.scopeOf(request), keyspace -> session.runInside(keyspace, command, request)));
        }
        return session.databases()
                .get(session.database())
                .runScripts(session.caller(), scripts)
                .thenApply(Reply::array);
    }

    static CommandSpec commandOf(Session session, Request known) {
        return Objects.requireNonNull(session.commands().find(known.words().getFirst()));
    }
}
