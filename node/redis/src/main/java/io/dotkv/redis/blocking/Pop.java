package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a blocking command does once one of its keys has elements. Most commands take from the first such key. */
sealed interface Pop permits EndPop, MovePop, StreamRead {

    List<Key> sources();

    /**
     * The command that reads how many elements a source key has to offer. Blocked clients with equal commands wait for
     * the same elements.
     */
    Command look(Key source);

    /**
     * Whether the blocked clients of all nodes are served in turn. If so, a client leaves one element for each other
     * node whose clients have waited longer, so {@link #look} must count the elements exactly.
     */
    default boolean takesTurns() {
        return true;
    }

    /** The reply that ends the wait after the {@link #look} command has failed; null to keep waiting. */
    default @Nullable Reply afterFailedLook(Key source, Reply error) {
        return Errors.hasCode(error, CommandException.WRONG_TYPE) ? null : error;
    }

    /** The keys that a program uses when it takes elements from these sources. */
    Scope scopeOf(List<Key> sources);

    /**
     * Takes elements from a source, and gives the reply for the client: a nil if the source has nothing. An error fails
     * the stage.
     */
    CompletionStage<Reply> takeFrom(Session session, Key source, Keyspace keyspace);

    /** As {@link #takeFrom}, for a command outside a transaction or script, whose delivery may have to undo it. */
    default CompletionStage<Reply> offerFrom(Session session, Key source, Keyspace keyspace, Delivery delivery) {
        return takeFrom(session, source, keyspace);
    }

    default CompletionStage<Reply> offerFromFirst(Session session, Keyspace keyspace, Delivery delivery) {
        return takeFromFirst(session, keyspace);
    }

    /**
     * The commands that push the elements of a reply back to their key, in case the client does not confirm the pop.
     */
    List<Command> undo(Reply reply);

    default CompletionStage<Reply> takeFromFirst(Session session, Keyspace keyspace) {
        return fromFirst(source -> takeFrom(session, source, keyspace));
    }

    /** Tries the sources in their order, until one gives a reply other than nil. */
    default CompletionStage<Reply> fromFirst(Function<Key, CompletionStage<Reply>> take) {
        Iterator<Key> rest = sources().iterator();
        AtomicReference<Reply> last = new AtomicReference<>(Reply.NIL_ARRAY);
        return Requester.repeat(() -> take.apply(rest.next()).thenApply(reply -> {
                    last.set(reply);
                    return reply instanceof Reply.Nil && rest.hasNext();
                }))
                .thenApply(_ -> last.get());
    }
}
