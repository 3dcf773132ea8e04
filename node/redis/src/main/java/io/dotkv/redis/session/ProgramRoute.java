package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.redis.database.Scope;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Decides at which node a script or transaction runs under its latches. */
@FunctionalInterface
public interface ProgramRoute {

    /** Runs each at the node of its client. */
    ProgramRoute HERE = (_, _, _, here) -> here.get();

    /**
     * It is called on the session's scheduler, where the stage completes too.
     *
     * @param scope the keys that the program names
     * @param here runs the program at this node
     */
    CompletionStage<Reply> run(
            Session session, ClientProgram program, Scope scope, Supplier<CompletionStage<Reply>> here);
}
