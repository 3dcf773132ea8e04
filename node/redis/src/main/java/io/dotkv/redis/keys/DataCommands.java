package io.dotkv.redis.keys;

import io.dotkv.bus.PeerBookmarks;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.blocking.PendingPops;
import io.dotkv.redis.blocking.PopCommands;
import io.dotkv.redis.blocking.UnconfirmedPops;
import io.dotkv.redis.blocking.WaitingLines;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.redis.stream.StreamCommands;
import io.dotkv.redis.transaction.TransactionCommands;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Adds to the command table the data commands that need more than one verb on one key. */
public final class DataCommands {

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private DataCommands() {}

    /**
     * Adds the commands. The elements of a blocking pop count as delivered once the reply has left the node. The client
     * need not confirm them.
     */
    public static void addTo(Sessions sessions, WaitingLines lines, PeerBookmarks bookmarks, IntSupplier replicas) {
        addTo(sessions, lines, null, null, bookmarks, replicas);
    }

    /**
     * Adds the commands.
     *
     * @param pending null if blocking pops leave no record
     * @param unconfirmed records the elements of blocking pops until their clients confirm them by a further command,
     *     so that they can return to their keys otherwise; null if no pop needs a confirmation
     * @param replicas how many replicas a key has
     */
    public static void addTo(
            Sessions sessions,
            WaitingLines lines,
            @Nullable PendingPops pending,
            @Nullable UnconfirmedPops unconfirmed,
            PeerBookmarks bookmarks,
            IntSupplier replicas) {
        CommandTable table = sessions.commands();
        table.add(new CommandSpec(
                "select",
                2,
                Set.of(),
                KeyPositions.NONE,
                new Handler.TwoWays(DataCommands::select, DataCommands::selectAgain)));
        table.add(WaitCommand.spec(replicas));
        TransactionCommands.addTo(table);
        PopCommands.addTo(sessions, lines, pending, unconfirmed);
        StreamCommands.addTo(table);
        EachKeyCommands.addTo(table);
        CopyCommands.addTo(table);
        AlgebraRequest.addTo(table);
        KeyspaceCommands.addTo(table);
        Flush.addTo(table, pending);
        new CursorScan(bookmarks).addTo(table);
        BitOperation.addTo(table);
        HyperLogLogCommands.addTo(table);
        GeoCommands.addTo(table);
        DumpCommands.addTo(table);
        SortCommand.addTo(table);
        ObjectCommands.addTo(table);
        CommonSubsequence.addTo(table);
    }

    /**
     * Carries out {@code SELECT}. After a start with a new value of {@code --redis-strict-database}, the number of the
     * strict database may be about to change. The reply waits for that change, so that the client's next commands are
     * not refused.
     */
    private static CompletionStage<Reply> select(Session session, Request request) {
        session.select(session.databases().numberIn(request.words().get(1)));
        Databases databases = session.databases();
        long deadlineNanos = databases.deadlineNanos();
        return Requester.repeat(() -> session.database() != 0
                                && databases.settings().agreed().isMoving()
                                && databases.clock().monotonicNanos() - deadlineNanos < 0
                        ? CompletableFuture.supplyAsync(
                                () -> true, task -> session.scheduler().schedule(task, LOOK_NANOS))
                        : CompletableFuture.completedFuture(false))
                .thenApply(_ -> Reply.OK);
    }

    /** {@code SELECT} in a script. A script holds keys of one database, so it can select only that database. */
    private static CompletionStage<Reply> selectAgain(Session session, Request request, Keyspace keyspace) {
        int number = session.databases().numberIn(request.words().get(1));
        CommandException.unless(
                number == keyspace.database(),
                "ERR a script cannot leave its database: send SELECT " + number + " before the script");
        return CompletableFuture.completedFuture(Reply.OK);
    }
}
