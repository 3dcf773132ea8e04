package io.dotkv.simulation.regional;

import io.dotkv.commands.Reply;
import io.dotkv.commands.stream.StreamIds;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A script that trims a stream up to the last delivered id of its consumer group, or up to the lowest pending id if
 * that is lower. It is written in Java, because Lua needs threads and real time, which a simulation does not have.
 */
public final class TrimScript {

    static final String LINE = "EVAL trim 1 " + TrimmedStream.KEY;

    private TrimScript() {}

    /** Adds an {@code EVAL} that knows only this script. */
    public static void addTo(CommandTable table) {
        table.add(CommandSpec.program(
                "eval",
                -3,
                KeyPositions.counted(2),
                (session, _, keyspace) -> run(session, keyspace),
                CommandSpec.Flag.SCRIPT,
                CommandSpec.Flag.NO_SCRIPT));
    }

    private static CompletionStage<Reply> run(Session session, Keyspace keyspace) {
        return call(session, keyspace, "XPENDING " + TrimmedStream.KEY + " " + TrimmedStream.GROUP)
                .thenCompose(pending -> call(session, keyspace, TrimmedStream.INFO)
                        .thenCompose(info -> call(session, keyspace, TrimmedStream.trimming(boundOf(pending, info)))));
    }

    private static String boundOf(Reply pending, Reply info) {
        String cursor = TrimmedStream.fact(PipelineAnswer.of(List.of(info)), "last-delivered-id");
        if (!(((Reply.Items) pending).items().get(1) instanceof Reply.Bulk(Bytes word))) {
            return cursor;
        }
        StreamId lowest = StreamIds.exact(word);
        return lowest.isAbove(StreamIds.exact(Bytes.utf8(cursor))) ? cursor : lowest.toString();
    }

    /** An error reply ends the script. */
    private static CompletionStage<Reply> call(Session session, Keyspace keyspace, String line) {
        Request request =
                new Request(Stream.of(line.split(" ")).map(Bytes::utf8).toList());
        return session.call(keyspace, request).thenApply(Errors::orThrow);
    }
}
