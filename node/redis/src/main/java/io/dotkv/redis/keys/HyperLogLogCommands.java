package io.dotkv.redis.keys;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.HyperLogLog;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** The commands on the union of several HyperLogLogs. */
final class HyperLogLogCommands {

    private static final KeyPositions ALL = KeyPositions.range(1, -1, 1);
    private static final int READ_TOGETHER = 32;

    private HyperLogLogCommands() {}

    static void addTo(CommandTable table) {
        table.add(CommandSpec.program(
                "pfcount",
                -2,
                ALL,
                (_, request, keyspace) -> union(request.after(0), keyspace).thenApply(all -> Reply.of(all.count())),
                Flag.READONLY,
                Flag.SEPARABLE));
        table.add(CommandSpec.program(
                "pfmerge", -2, ALL, (_, request, keyspace) -> merge(request, keyspace), Flag.WRITE));
    }

    private static CompletionStage<Reply> merge(Request request, Keyspace keyspace) {
        Key target = KeyNames.checked(request.words().get(1));
        return union(request.after(0), keyspace)
                .thenCompose(all -> keyspace.run(Command.of(Verbs.PFMERGE, target, all.encode())));
    }

    private static CompletionStage<HyperLogLog> union(List<Bytes> names, Keyspace keyspace) {
        HyperLogLog union = new HyperLogLog();
        Iterator<List<Bytes>> left = Lists.partition(names, READ_TOGETHER).iterator();
        return Requester.repeat(() -> keyspace.require(EachKeyCommands.each(Verbs.PFGET, left.next()))
                        .thenApply(replies -> {
                            replies.forEach(reply ->
                                    union.addAll(Objects.requireNonNull(HyperLogLog.decode(ReplyParts.bytes(reply)))));
                            return left.hasNext();
                        }))
                .thenApply(_ -> union);
    }
}
