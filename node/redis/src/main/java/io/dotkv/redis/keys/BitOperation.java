package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Reply;
import io.dotkv.commands.string.BitCombination;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.ReplyRoom;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import java.util.Iterator;
import java.util.concurrent.CompletionStage;

/** The command {@code BITOP}. A run reads its sources one by one, so that it holds only one source and the result. */
final class BitOperation {

    private BitOperation() {}

    static void addTo(CommandTable table) {
        table.add(
                CommandSpec.program("bitop", -4, KeyPositions.range(2, -1, 1), BitOperation::run, Flag.WRITE),
                StepEvents.storing(EventClass.STRING, "set"));
    }

    private static CompletionStage<Reply> run(Session session, Request request, Keyspace keyspace) {
        String operation = Argument.option(request.words().get(1));
        BitCombination bits = new BitCombination(operation);
        CommandException.unless(
                !operation.equals("not") || request.after(2).size() == 1,
                "ERR BITOP NOT must be called with a single source key.");
        Key target = KeyNames.keyOf(request.words().get(2));
        Iterator<Command> reads =
                EachKeyCommands.each(Verbs.GET, request.after(2)).iterator();
        ReplyRoom.Hold hold = session.caller().room().hold();
        return Requester.repeat(() -> keyspace.require(reads.next()).thenApply(reply -> {
                    byte[] source = reply instanceof Reply.Bulk(Bytes string) ? string.array() : new byte[0];
                    if (source.length > bits.length()) {
                        hold.resizeReply(source.length);
                    }
                    bits.add(source);
                    return reads.hasNext();
                }))
                .thenCompose(_ -> store(bits.finish(), target, session, keyspace))
                .thenApply(_ -> Reply.of(bits.length()))
                .whenComplete((_, _) -> hold.close());
    }

    /**
     * Stores the result. {@code SET} would refuse a result above the size limit for values, so such a result is written
     * through a {@link Destination}, as {@code COPY} does.
     */
    private static CompletionStage<Reply> store(Bytes result, Key target, Session session, Keyspace keyspace) {
        if (result.length() > session.databases().settings().maxValueBytes()) {
            return new Destination(keyspace, target, Kind.STRING, 0)
                    .writeString(result)
                    .thenApply(_ -> Reply.OK);
        }
        return keyspace.require(
                result.isEmpty() ? Command.of(Verbs.DEL, target) : Command.of(Verbs.SET, target, result));
    }
}
