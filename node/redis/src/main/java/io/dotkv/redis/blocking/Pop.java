package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Takes elements from the first of some keys that has any. */
sealed interface Pop permits EndPop, MovePop {

    List<Key> sources();

    /** The verb that counts the elements of a source. */
    Verb sizeVerb();

    /** What a program uses that takes from these sources. */
    Scope scopeOf(List<Key> sources);

    /** The reply to the client: a nil if the source has nothing. An error fails the stage. */
    CompletionStage<Reply> takeFrom(Session session, Key source, Keyspace keyspace);

    /** The commands that give back what a reply has taken. */
    List<Command> undo(Reply reply);

    default CompletionStage<Reply> takeFromFirst(Session session, Keyspace keyspace) {
        CompletionStage<Reply> taken = takeFrom(session, sources().getFirst(), keyspace);
        for (Key source : sources().subList(1, sources().size())) {
            taken = taken.thenCompose(reply -> reply instanceof Reply.Nil
                    ? takeFrom(session, source, keyspace)
                    : CompletableFuture.completedFuture(reply));
        }
        return taken;
    }
}
