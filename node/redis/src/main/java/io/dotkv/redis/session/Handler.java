package io.dotkv.redis.session;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Keyspace;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * How a command runs. Handlers are called on the session's scheduler, with a request of the right arity. Their stages
 * may complete on any thread. A {@link CommandException}, thrown or as the end of a stage, is an error reply.
 */
public sealed interface Handler {

    /** A verb on the key that is the second word. */
    record OnKey(Verb verb) implements Handler {}

    /** Needs no {@link Keyspace}. One that sends its own replies completes with {@link Session#NO_REPLY}. */
    @FunctionalInterface
    non-sealed interface Local extends Handler {
        CompletionStage<Reply> run(Session session, Request request);
    }

    /** A {@link KeyProgram} over the keys that its spec finds. Inside another program it shares that one's keyspace. */
    @FunctionalInterface
    non-sealed interface OnKeys extends Handler {
        CompletionStage<Reply> run(Session session, Request request, Keyspace keyspace);
    }

    /** A program that is often a single command with the reply {@code OK}, which a pipeline then sends with others. */
    interface Batchable extends OnKeys {
        /** Null if the request needs the program, as it does for any error. */
        @Nullable
        Command asCommand(Session session, Request request);
    }

    /** Runs one way when a client sends it, and another inside a transaction or script. */
    record TwoWays(Local alone, OnKeys nested) implements Handler {}

    /** A local command that answers at once. */
    static Local immediate(BiFunction<Session, Request, Reply> answer) {
        return (session, request) -> CompletableFuture.completedFuture(answer.apply(session, request));
    }
}
