package io.dotkv.redis.forward;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the Lua scripts of a node do when a program travels to the home. A list of requests has those of the program
 * that run a script or function, and is never empty. The methods are called on the scheduler of the session.
 */
public interface ForwardedScripts {

    /** For scripts that are built into every node and cannot be killed. Nothing has to be done for them. */
    ForwardedScripts BUILT_IN = new ForwardedScripts() {};

    /** The texts that the requests name by their SHA-1. Null if this node would refuse one of the requests. */
    default @Nullable List<Bytes> textsOf(Session session, List<Request> scripts) {
        return List.of();
    }

    /**
     * Lists a program that has left for the home among the running scripts of this node.
     *
     * @param atHome runs the {@code KILL} of a session at that home
     * @return takes it off the list
     */
    default Runnable left(
            Session session, List<Request> scripts, BiFunction<Session, Request, CompletionStage<Reply>> atHome) {
        return () -> {};
    }

    /** Keeps the texts of {@code EVAL} that have compiled at the home, for later calls of {@code EVALSHA}. */
    default void returned(Session session, List<Request> scripts, List<String> compiled) {}

    /** At the home: finds the scripts for the session of a guest. Null if it can run them. */
    default ProgramOutcome.@Nullable NotBegun admit(Session guest, List<Request> scripts, List<Bytes> texts) {
        return null;
    }

    /** At the home: the SHA-1 of each text of {@code EVAL} that has compiled for a guest. */
    default List<String> compiledFor(Session guest) {
        return List.of();
    }
}
