package io.dotkv.redis.port;

import static io.dotkv.redis.session.CommandSpec.Flag.NO_MULTI;
import static io.dotkv.redis.session.CommandSpec.Flag.NO_SCRIPT;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.session.Alternatives;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code REPLCONF} and {@code SYNC}, as {@code valkey-cli --rdb} sends them. They stay unknown commands for a replica,
 * which would expect all later writes after the file.
 */
public final class SyncCommands {
    private static final Logger LOG = LoggerFactory.getLogger(SyncCommands.class);
    private static final int MAX_EXPORTS = 2;

    private final RedisPort port;
    private final Semaphore exports = new Semaphore(MAX_EXPORTS);

    /** The state of a session whose client wants only the file. */
    private record RdbOnly() {}

    public SyncCommands(RedisPort port) {
        this.port = port;
    }

    public void addTo(CommandTable table) {
        table.add(CommandSpec.local("replconf", -1, Handler.immediate(SyncCommands::configure), NO_SCRIPT, NO_MULTI));
        table.add(CommandSpec.local("sync", 1, this::sync, NO_SCRIPT, NO_MULTI));
    }

    private static Reply configure(Session session, Request request) {
        List<String> words = request.after(0).stream().map(Argument::option).toList();
        if (words.equals(List.of("rdb-only", "1"))) {
            session.state(RdbOnly.class, RdbOnly::new);
        } else if (!words.equals(List.of("capa", "eof"))) {
            return Alternatives.unknownCommand(request);
        }
        return Reply.OK;
    }

    private CompletionStage<Reply> sync(Session session, Request request) {
        if (session.state(RdbOnly.class).isEmpty() || !(session.connection() instanceof ClientConnection client)) {
            return CompletableFuture.completedFuture(Alternatives.unknownCommand(request));
        }
        return session.execute(new Operation.Authorize(List.of(Access.Role.ADMIN.anywhere())))
                .thenAccept(Errors::orThrow)
                .thenCompose(_ -> start(session, client));
    }

    private CompletionStage<Reply> start(Session session, ClientConnection client) {
        if (!exports.tryAcquire()) {
            return CompletableFuture.completedFuture(
                    Reply.Failed.notApplied("The node is sending " + MAX_EXPORTS + " RDB files already. (OVERLOADED)"));
        }
        // No message may come between the bytes of the file.
        session.reset();
        RequestContext context = session.context();
        RdbExport.View view = new RdbExport.View(
                session.share().covered(), session.databases().strictNumber());
        return CompletableFuture.supplyAsync(
                        () -> export(client, context, view),
                        task -> Thread.ofPlatform().daemon().name("dotkv-rdb").start(task))
                .whenComplete((_, _) -> exports.release())
                .thenApplyAsync(
                        error -> {
                            if (error.isEmpty()) {
                                session.quit();
                            }
                            return error.orElse(Session.NO_REPLY);
                        },
                        session.scheduler()::execute);
    }

    /** Returns the error reply. Without one, the connection has to be closed, whether the file is whole or not. */
    private Optional<Reply> export(ClientConnection client, RequestContext context, RdbExport.View view) {
        RdbExport export = null;
        try (PinnedRows rows =
                new PinnedRows(port.api(), context, port.sessions().databases())) {
            export = new RdbExport(client, rows, port.spool(), view);
            export.run();
        } catch (CancellationException | InterruptedException _) {
            return Optional.empty();
        } catch (RuntimeException e) {
            Reply.Failed error = e instanceof UncheckedIOException
                    ? new Reply.Failed(
                            "ERR a large key does not fit into the node's temporary files. Use `dotkv dump --format rdb`.")
                    : Errors.of(e);
            if (export == null || !export.hasBegun()) {
                return Optional.of(error);
            }
            LOG.warn("The RDB file for {} is incomplete: {}", client.login().peer(), error.text());
        }
        return Optional.empty();
    }
}
