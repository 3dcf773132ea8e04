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
 * The hooks by which a node's support for Lua takes part in forwarding a program to the home. Each parameter
 * {@code scripts} has the program's requests that run a script or function, and is never empty. Calls come on the
 * session's scheduler.
 */
public interface ForwardedScripts {

    /**
     * Hooks that do nothing, for nodes without Lua, as in the simulation. The scripts of such nodes are written in
     * Java. Every node has them, so no text has to be sent, and they cannot be killed.
     */
    ForwardedScripts BUILT_IN = new ForwardedScripts() {};

    /** The texts of the scripts that the requests name by SHA-1. Null if this node would refuse one of the requests. */
    default @Nullable List<Bytes> textsOf(Session session, List<Request> scripts) {
        return List.of();
    }

    /**
     * Lists a program that was forwarded to the home among the running scripts of this node.
     *
     * @param atHome sends a session's {@code SCRIPT KILL} or {@code FUNCTION KILL} to that home
     * @return an action that takes the program off the list
     */
    default Runnable left(
            Session session, List<Request> scripts, BiFunction<Session, Request, CompletionStage<Reply>> atHome) {
        return () -> {};
    }

    /** At the client's node: caches the scripts of {@code EVAL} that the home has compiled, for {@code EVALSHA}. */
    default void returned(Session session, List<Request> scripts, List<String> compiled) {}

    /**
     * At the home: finds the scripts of a forwarded program. Returns null if they can run, and else why not.
     *
     * @param texts the result of {@link #textsOf} at the client's node; empty unless the home has asked for the texts
     */
    default ProgramOutcome.@Nullable NotBegun admit(Session session, List<Request> scripts, List<Bytes> texts) {
        return null;
    }

    /** At the home: the SHA-1 of each text of {@code EVAL} that has compiled for a forwarded program. */
    default List<String> compiledFor(Session session) {
        return List.of();
    }
}
