package io.dotkv.redis.forward;

import io.dotkv.commands.Argument;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.ReadListener;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which programs can be forwarded to the home. */
final class ForwardingRules {

    /** The largest program that is forwarded. A larger one would hold up all others on its stream. */
    private static final long MAX_BYTES = 4 << 20;

    /** The commands without keys whose result does not depend on the node. */
    private static final Set<String> ANYWHERE = Set.of("select", "ping", "echo", "time", "unwatch", "wait");

    private ForwardingRules() {}

    /**
     * Whether a connection's programs must run at its own node, because the connection covers only some slots,
     * subscribes, monitors, or tracks the keys that they use.
     */
    static boolean holdsPrograms(Session session) {
        ReadListener reads = session.reads();
        return session.isSubscribed()
                || session.isMonitor()
                || !session.share().covered().isAll()
                || (reads != null && reads.followsCalls());
    }

    /**
     * Whether a transaction may have more replies than a receipt takes, and so is safer with its client. Its commands
     * travel together, so they cost few round trips.
     */
    static boolean outlivesHome(ClientProgram program, Scope scope) {
        return scope.form() == Scope.Form.PLAIN_TRANSACTION
                && program.requests().size() > StagedWrites.MAX_ATOMIC_WRITES / 2;
    }

    /** The requests that run a script or function. Null if the program cannot be forwarded. */
    static @Nullable List<Request> scriptsOf(ClientProgram program, CommandTable table) {
        if (program.sizeBytes() > MAX_BYTES
                || (!program.isTransaction()
                        && (program.requests().isEmpty() || program.requests().size() > Database.MAX_SCRIPTS))) {
            return null;
        }
        List<Request> scripts = new ArrayList<>();
        for (Request request : program.requests()) {
            CommandSpec command = table.find(request.words().getFirst());
            if (command == null || !command.takes(request.words().size())) {
                return null;
            } else if (command.has(Flag.SCRIPT)) {
                scripts.add(request);
            } else if (!(program.isTransaction()
                    ? runsAnywhere(command)
                    : program.requests().size() == 1 && kills(command, request))) {
                return null;
            }
        }
        return scripts;
    }

    private static boolean runsAnywhere(CommandSpec command) {
        return command.has(Flag.WRITE)
                || command.has(Flag.READONLY)
                || command.has(Flag.EFFECT)
                || ANYWHERE.contains(command.name());
    }

    private static boolean kills(CommandSpec command, Request request) {
        return (command.name().equals("script") || command.name().equals("function"))
                && Argument.option(request.words().get(1)).equals("kill");
    }
}
