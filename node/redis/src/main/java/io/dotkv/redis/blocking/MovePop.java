package io.dotkv.redis.blocking;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.blocking.EndPop.End;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Moves an element between lists. It pushes before it pops, so a fault can duplicate the element but not lose it. */
record MovePop(Key source, Key target, End from, End to) implements Pop {

    /** Reads {@code source destination END END}. */
    static MovePop of(List<Bytes> words) {
        return of(words, End.named(words.get(2), true), End.named(words.get(3), true));
    }

    static MovePop of(List<Bytes> words, End from, End to) {
        return new MovePop(KeyNames.keyOf(words.get(0)), KeyNames.keyOf(words.get(1)), from, to);
    }

    @Override
    public List<Key> sources() {
        return List.of(source);
    }

    @Override
    public Command look(Key key) {
        return Command.of(Verbs.LLEN, key);
    }

    @Override
    public Scope scopeOf(List<Key> sources) {
        return new Scope(List.of(source.bytes(), target.bytes()), false, true);
    }

    @Override
    public CompletionStage<Reply> takeFrom(Session session, Key ignored, Keyspace keyspace) {
        return session.caller()
                .require(Access.Role.READ_WRITE, List.of(KeyNames.nameOf(source)))
                .thenCompose(_ ->
                        keyspace.require(Command.of(Verbs.LINDEX, source, Argument.of(from == End.LEFT ? 0 : -1))))
                .thenCompose(seen -> seen instanceof Reply.Bulk(Bytes element)
                        ? move(element, keyspace).thenApply(_ -> seen)
                        : CompletableFuture.completedFuture(Reply.NIL));
    }

    /**
     * Pushes and then pops. The pop names the expected value, because another element can be at the end if a fault has
     * ended the latch.
     */
    private CompletionStage<Reply> move(Bytes element, Keyspace keyspace) {
        Command pop = Command.of(from == End.LEFT ? Verbs.LPOP_MOVED : Verbs.RPOP_MOVED, source, element);
        return keyspace.require(Command.of(to.push(), target, element))
                .thenCompose(_ -> source.equals(target) ? keyspace.barrier() : keyspace.barrierBefore(pop))
                .thenCompose(_ -> keyspace.require(pop));
    }

    /**
     * Gives no commands. Other pops push their elements back if the reply does not reach the client. A moved element is
     * safe in the target list, so it stays there.
     */
    @Override
    public List<Command> undo(Reply reply) {
        return List.of();
    }
}
