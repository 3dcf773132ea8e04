package io.dotkv.redis.connection;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * {@code WAITAOF}, {@code LASTSAVE} and the section {@code persistence} of {@code INFO}. They take the disk of this
 * node for that of all replicas, since the nodes of a cluster are meant to have the same engine and durability.
 */
record DiskCommands(NodeFacts.Disk disk, BooleanSupplier isServing) {
    private static final String NEEDS_SYNC = " Use nodes with a durable engine and --durability sync.";

    /** The table has {@code WAIT} already. */
    void addTo(CommandTable table) {
        Handler.TwoWays wait = (Handler.TwoWays)
                Objects.requireNonNull(table.find(Bytes.utf8("wait"))).handler();
        Handler waitForDisks = new Handler.TwoWays(
                (session, request) ->
                        countSynced(request, asWait -> wait.alone().run(session, asWait)),
                (session, request, keyspace) ->
                        countSynced(request, asWait -> wait.nested().run(session, asWait, keyspace)));
        table.add(new CommandSpec("waitaof", 4, Set.of(), KeyPositions.NONE, waitForDisks));
        table.add(CommandSpec.local("lastsave", 1, Handler.immediate((_, _) -> lastSave())));
    }

    private boolean isSynced() {
        return disk == NodeFacts.Disk.SYNCED;
    }

    /**
     * Where a replica confirms only what it has synced, {@code WAIT} gives the count. As there, one copy stands for the
     * primary. Otherwise no copy is ever known to be synced, so nothing is waited for.
     */
    private CompletionStage<Reply> countSynced(Request request, Function<Request, CompletionStage<Reply>> wait) {
        List<Bytes> words = request.words();
        long local = Argument.integer(words.get(1));
        CommandException.unless(local == 0 || local == 1, "ERR value is out of range, value must between 0 and 1");
        long replicas = Argument.count(words.get(2));
        CommandException.unless(
                local == 0 || isSynced(),
                "ERR WAITAOF cannot be used when numlocal is set but "
                        + (disk == NodeFacts.Disk.NONE ? "appendonly is disabled." : "appendfsync is everysec.")
                        + NEEDS_SYNC);
        return wait.apply(new Request(List.of(words.getFirst(), Argument.of(isSynced() ? replicas : 0), words.get(3))))
                .thenApply(counted -> counted instanceof Reply.Int
                        ? Reply.array(List.of(Reply.of(isSynced()), isSynced() ? counted : Reply.of(0)))
                        : counted);
    }

    /** The time up to which all acknowledged writes are on disk. */
    private Reply lastSave() {
        return isSynced()
                ? Reply.of(Instant.now().getEpochSecond())
                : new Reply.Failed("ERR this node cannot tell up to when its writes are on disk." + NEEDS_SYNC);
    }

    /** No node writes an RDB file or rewrites an append-only file. */
    List<String> persistence() {
        List<String> lines =
                new ArrayList<>(List.of("loading:" + (isServing.getAsBoolean() ? 0 : 1), "async_loading:0"));
        if (isSynced()) {
            lines.add("rdb_changes_since_last_save:0");
            lines.add("rdb_last_save_time:" + Instant.now().getEpochSecond());
        }
        Collections.addAll(
                lines,
                "rdb_bgsave_in_progress:0",
                "rdb_last_bgsave_status:ok",
                "rdb_last_bgsave_time_sec:-1",
                "rdb_current_bgsave_time_sec:-1",
                "rdb_saves:0",
                "aof_enabled:" + (disk == NodeFacts.Disk.NONE ? 0 : 1),
                "aof_rewrite_in_progress:0",
                "aof_rewrite_scheduled:0",
                "aof_last_rewrite_time_sec:-1",
                "aof_current_rewrite_time_sec:-1",
                "aof_last_bgrewrite_status:ok",
                "aof_last_write_status:" + (isServing.getAsBoolean() ? "ok" : "err"),
                "aof_rewrites:0");
        return lines;
    }
}
