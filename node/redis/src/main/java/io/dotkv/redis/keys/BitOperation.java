package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.rdb.PayloadBudget;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.IntBinaryOperator;

/** One run of {@code BITOP}. It reads its sources one by one, so it holds only a source and the result. */
final class BitOperation {

    private final IntBinaryOperator operator;
    private byte[] result = new byte[0];
    private boolean copiesNext;

    private BitOperation(String name, int sources) {
        operator = switch (name) {
            case "and" -> (old, bits) -> old & bits;
            case "or" -> (old, bits) -> old | bits;
            case "xor" -> (old, bits) -> old ^ bits;
            case "not" -> (_, bits) -> ~bits;
            default -> throw CommandException.syntax();
        };
        copiesNext = !name.equals("not");
        CommandException.unless(copiesNext || sources == 1, "ERR BITOP NOT must be called with a single source key.");
    }

    static void addTo(CommandTable table) {
        table.add(
                CommandSpec.program("bitop", -4, KeyPositions.range(2, -1, 1), BitOperation::run, Flag.WRITE),
                StepEvents.storing(EventClass.STRING, "set"));
    }

    private static CompletionStage<Reply> run(Session session, Request request, Keyspace keyspace) {
        BitOperation operation = new BitOperation(
                Argument.option(request.words().get(1)), request.after(2).size());
        Key target = KeyNames.keyOf(request.words().get(2));
        Iterator<Command> reads =
                EachKeyCommands.each(Verbs.GET, request.after(2)).iterator();
        PayloadBudget budget = new PayloadBudget(session.databases().room(), request.sizeBytes());
        return Requester.repeat(() -> keyspace.require(reads.next()).thenApply(reply -> {
                    operation.combine(reply instanceof Reply.Bulk(Bytes source) ? source.array() : new byte[0], budget);
                    return reads.hasNext();
                }))
                .thenCompose(_ -> store(Bytes.wrap(operation.result), target, session, keyspace))
                .thenApply(_ -> Reply.of(operation.result.length))
                .whenComplete((_, _) -> budget.release());
    }

    /** {@code SET} takes nothing beyond the limit of a value. */
    private static CompletionStage<Reply> store(Bytes result, Key target, Session session, Keyspace keyspace) {
        if (result.length() > session.databases().settings().maxValueBytes()) {
            return new Destination(keyspace, target, Kind.STRING, 0)
                    .finish(List.of(Element.field(Bytes.EMPTY, result)));
        }
        return keyspace.require(
                result.isEmpty() ? Command.of(Verbs.DEL, target) : Command.of(Verbs.SET, target, result));
    }

    /** The shorter of the two counts as followed by zeros. */
    private void combine(byte[] source, PayloadBudget budget) {
        if (source.length > result.length) {
            budget.buffer(source.length - result.length);
            result = Arrays.copyOf(result, source.length);
        }
        for (int at = 0; at < result.length; at++) {
            int bits = at < source.length ? source[at] : 0;
            result[at] = (byte) (copiesNext ? bits : operator.applyAsInt(result[at], bits));
        }
        copiesNext = false;
    }
}
