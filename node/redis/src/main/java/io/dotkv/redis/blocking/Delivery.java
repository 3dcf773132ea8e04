package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the elements of a blocking pop to their client. Runs on the session's scheduler.
 *
 * <p>Where possible, the pop has only claimed its elements. The reply is then sent first, and the elements are removed
 * after it has left the node. If the node dies in between, the claim ends and the elements are still there. Some pops,
 * such as those in the strict database, take no claim and have removed their elements already. Removed elements are
 * pushed back if the reply does not reach the client.
 */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    /**
     * The longest wait for the reply to leave the node, after which the elements are removed anyway. Other commands on
     * the key wait for the end of a claim, so a slow client must not prolong the claim.
     */
    private static final long SENDING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final Session session;
    private final CommandSpec command;
    private final int database;
    private final @Nullable UnconfirmedPops unconfirmed;

    /**
     * @param unconfirmed keeps each pop until its client confirms it by a further command; null if a reply counts as
     *     arrived when it has left the node
     */
    Delivery(Session session, CommandSpec command, @Nullable UnconfirmedPops unconfirmed) {
        this.session = session;
        this.command = command;
        this.database = session.database();
        this.unconfirmed = unconfirmed != null && unconfirmed.serves(database) ? unconfirmed : null;
    }

    /**
     * Sends a reply with elements. The stage completes when the elements have been removed from their key, or have been
     * left in it because the client has gone.
     *
     * @param claimed null if the elements were removed already
     * @param undo the commands that push the elements back
     */
    CompletionStage<?> send(Reply reply, Pop.@Nullable Claimed claimed, List<Command> undo) {
        if (session.isClosed()) {
            return leave(claimed, undo);
        }
        session.connection().send(reply, command);
        session.connection().flush();
        CompletableFuture<Boolean> sent = session.connection().sent().toCompletableFuture();
        CompletableFuture<Boolean> arrived =
                unconfirmed == null ? sent : sent.thenCompose(isSent -> isSent ? session.nextRequest() : sent);
        return atMostSendingTime(sent).thenCompose(_ -> {
            if (sent.isDone() && !sent.resultNow()) {
                return leave(claimed, undo);
            } else if (unconfirmed != null) {
                return removeUnconfirmed(unconfirmed, claimed, undo, arrived);
            }
            return remove(claimed).thenRun(() -> {
                var _ = sent.thenCompose(isSent -> isSent ? DONE : leave(null, undo));
            });
        });
    }

    private CompletionStage<?> atMostSendingTime(CompletionStage<Boolean> sent) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Scheduler.Cancellable timer = session.scheduler().schedule(() -> ended.complete(false), SENDING_NANOS);
        // As a separate task, this runs after all other callbacks of "sent". So the stage "arrived" in send() has seen
        // the end of the sending before the delivery goes on.
        var _ = sent.thenRunAsync(() -> ended.complete(true), session.scheduler()::execute);
        return ended.thenRun(timer::cancel);
    }

    /**
     * Removes the elements of a pop that the client has yet to confirm by a further command. First a {@link PopRecord}
     * is stored, from which any node can push the elements back if this node dies. The elements are removed even if the
     * record cannot be written, because clients must be able to empty the queues of a full storage.
     *
     * <p>{@code counts} says how often each element was pushed back before. An element that has reached the limit of
     * {@link ReturnCounts} is not pushed back again, or it would return for ever if its clients never confirm.
     */
    private CompletionStage<Void> removeUnconfirmed(
            UnconfirmedPops pops,
            Pop.@Nullable Claimed claimed,
            List<Command> undo,
            CompletableFuture<Boolean> arrived) {
        Executor here = session.scheduler()::execute;
        boolean isStrict = session.caller().isStrict(database);
        return pops.counts().take(database, undo).thenCompose(counts -> {
            List<Command> rest = counts.undo();
            CompletionStage<Optional<UnconfirmedPops.Row>> recorded = rest.isEmpty() || arrived.getNow(false)
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : pops.add(new PopRecord(database, isStrict, rest));
            return recorded.thenComposeAsync(
                    row -> remove(claimed).thenRun(() -> {
                        var _ = arrived.thenCompose(hasArrived -> hasArrived ? DONE : counts.raise())
                                .thenRunAsync(() -> end(pops, row, rest, arrived.resultNow()), here);
                    }),
                    here);
        });
    }

    private void end(UnconfirmedPops pops, Optional<UnconfirmedPops.Row> row, List<Command> undo, boolean hasArrived) {
        if (row.isPresent()) {
            pops.end(row.get(), hasArrived);
        } else if (!hasArrived && !undo.isEmpty()) {
            var _ = leave(null, undo);
        }
    }

    /** Removes claimed elements. If that fails, the claim ends by itself, and the elements are delivered again. */
    private CompletionStage<Void> remove(Pop.@Nullable Claimed claimed) {
        return claimed == null
                ? CompletableFuture.completedFuture(null)
                : run(List.of(claimed.claim().carriedOut(claimed.source()))).thenAccept(_ -> {});
    }

    private CompletionStage<Void> leave(Pop.@Nullable Claimed claimed, List<Command> undo) {
        Key source = undo.getFirst().key();
        return run(claimed == null ? undo : List.of(claimed.claim().givenUp(source)))
                .thenAccept(undone -> {
                    if (claimed == null && undone instanceof Reply.Failed(String why, var _)) {
                        LOG.warn("What {} has popped for a client that has gone may be lost: {}", command.name(), why);
                    }
                    var _ = session.databases().arrivals().arrived(database, source.bytes());
                });
    }

    private CompletionStage<Reply> run(List<Command> commands) {
        KeyProgram program = keyspace -> {
            keyspace.stepsOf(command.name());
            return keyspace.require(commands).thenApply(_ -> Reply.OK);
        };
        Scope scope = new Scope(List.of(commands.getFirst().key().bytes()), true, true);
        return session.databases().get(database).run(session.caller(), scope, program);
    }
}
