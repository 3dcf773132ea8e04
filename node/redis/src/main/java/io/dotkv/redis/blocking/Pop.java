package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Claim;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a blocking command does once one of its keys has elements. Most take from the first such key. */
sealed interface Pop permits EndPop, MovePop, StreamRead {

    List<Key> sources();

    /** Reads how many elements a source has to offer. Waiters with equal commands wait for the same elements. */
    Command look(Key source);

    /** Whether the waiters of all nodes take turns, for which {@link #look} must count exactly. */
    default boolean takesTurns() {
        return true;
    }

    /** The reply that ends the wait after a look has failed; null to wait on. */
    default @Nullable Reply afterFailedLook(Key source, Reply error) {
        return Errors.hasCode(error, CommandException.WRONG_TYPE) ? null : error;
    }

    /** What a program uses that takes from these sources. */
    Scope scopeOf(List<Key> sources);

    /** The reply to the client: a nil if the source has nothing. An error fails the stage. */
    CompletionStage<Reply> takeFrom(Session session, Key source, Keyspace keyspace);

    /** The elements of a key that a pop has claimed. */
    record Claimed(Key source, Claim claim) {}

    /** The same for a command that stands alone. Where it can, it only claims its elements, and tells of that claim. */
    default CompletionStage<Reply> offerFrom(Session session, Key source, Keyspace keyspace, Consumer<Claimed> made) {
        return takeFrom(session, source, keyspace);
    }

    default CompletionStage<Reply> offerFromFirst(Session session, Keyspace keyspace, Consumer<Claimed> made) {
        return takeFromFirst(session, keyspace);
    }

    /** The commands that give back what a reply has taken. */
    List<Command> undo(Reply reply);

    default CompletionStage<Reply> takeFromFirst(Session session, Keyspace keyspace) {
        return fromFirst(source -> takeFrom(session, source, keyspace));
    }

    /** Tries the sources in their order, until one has something. */
    default CompletionStage<Reply> fromFirst(Function<Key, CompletionStage<Reply>> take) {
        CompletionStage<Reply> taken = take.apply(sources().getFirst());
        for (Key source : sources().subList(1, sources().size())) {
            taken = taken.thenCompose(reply ->
                    reply instanceof Reply.Nil ? take.apply(source) : CompletableFuture.completedFuture(reply));
        }
        return taken;
    }
}
