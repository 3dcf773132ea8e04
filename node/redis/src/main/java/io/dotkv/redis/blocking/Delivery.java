package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Consistency;
import java.util.List;
import java.util.Objects;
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
 * <p>The pop commits before its reply, and stays {@linkplain PendingPop pending} until the reply has left the node. If
 * the connection or the node fails before that, the pop is undone.
 *
 * <p>Pops in the strict database, and very large ones, have no such record, so only this node can push their elements
 * back.
 */
final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    /** The longest wait for the reply to leave the node, after which the client's next command begins. */
    private static final long SENDING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

    private final Session session;
    private final CommandSpec command;
    private final int database;
    private final @Nullable UnconfirmedPops unconfirmed;
    private final @Nullable PendingPops pendingPops;

    /** What the last attempt has taken. */
    private @Nullable PopRow pending;

    /**
     * @param unconfirmed keeps each pop until its client confirms it by a further command; null if a reply counts as
     *     arrived when it has left the node
     */
    Delivery(
            Session session,
            CommandSpec command,
            @Nullable PendingPops pendingPops,
            @Nullable UnconfirmedPops unconfirmed) {
        this.pendingPops = pendingPops;
        this.session = session;
        this.command = command;
        this.database = session.database();
        this.unconfirmed = unconfirmed != null && unconfirmed.serves(database) ? unconfirmed : null;
    }

    boolean isPending() {
        return pending != null;
    }

    /** Runs a pop with a count, and gives its reply. An error fails the stage. */
    CompletionStage<Reply> take(Command pop, Keyspace keyspace) {
        abandon();
        return pendingPops == null || session.caller().isStrict(database)
                ? keyspace.require(pop)
                : takePending(pendingPops, pop, keyspace);
    }

    /** Gives up what the last attempt may have taken, because its program has failed or runs again. */
    void abandon() {
        if (pending != null) {
            Objects.requireNonNull(pendingPops).abandon(pending);
        }
        pending = null;
    }

    private CompletionStage<Reply> takePending(PendingPops pops, Command pop, Keyspace keyspace) {
        PopRow row = pops.open(database, pop.key(), unconfirmed != null);
        pending = row;
        Command taking = PendingPop.take(row.token(), pop);
        long begunNanos = session.databases().clock().monotonicNanos();
        return keyspace.run(taking).thenCompose(first -> {
            boolean isRepeated = needsRepeat(first, session.databases().clock().monotonicNanos() - begunNanos);
            return (isRepeated ? keyspace.run(taking) : CompletableFuture.completedFuture(first)).thenCompose(reply -> {
                if (reply instanceof Reply.Bulk(Bytes taken)) {
                    return CompletableFuture.completedFuture(
                            PendingPop.decode(taken).popped());
                } else if (isRepeated || Reply.hasCause(reply, Reply.Cause.UNKNOWN)) {
                    abandon();
                } else {
                    pops.close(row);
                    pending = null;
                }
                return Reply.hasCause(reply, Reply.Cause.TOO_LONG)
                        ? keyspace.require(pop)
                        : CompletableFuture.completedFuture(Errors.orThrow(reply));
            });
        });
    }

    /**
     * A repeated pop gets its reply from the record. That recovers a lost answer of any size. It also checks a late
     * answer, because the others may have taken this node for dead, and undone the pop. At the level {@code ONE},
     * another replica could pop further elements under the same token.
     */
    private boolean needsRepeat(Reply reply, long tookNanos) {
        return session.databases().settings().level() != Consistency.ONE
                && (Reply.hasCause(reply, Reply.Cause.UNKNOWN)
                        || (reply instanceof Reply.Bulk && tookNanos > PendingPops.SAFE_NANOS));
    }

    /**
     * Sends a reply with the elements that were taken last. The stage completes when the client's next command may
     * begin, or when the elements are back in their key because the client has gone.
     *
     * @param undo the commands that push the elements back
     */
    CompletionStage<?> send(Reply reply, List<Command> undo) {
        if (session.isClosed()) {
            return pending != null ? endPending(false) : pushBack(undo);
        }
        session.connection().send(reply, command);
        session.connection().flush();
        CompletableFuture<Boolean> sent = session.connection().sent().toCompletableFuture();
        CompletableFuture<Boolean> arrived =
                unconfirmed == null ? sent : sent.thenCompose(isSent -> isSent ? session.nextRequest() : sent);
        return atMostSendingTime(sent).thenCompose(_ -> {
            if (sent.isDone() && !sent.resultNow()) {
                return pending != null ? endPending(false) : pushBack(undo);
            } else if (pending != null && unconfirmed != null) {
                return unconfirmed
                        .counts()
                        .take(database, undo)
                        .thenAcceptAsync(
                                counts -> endWhenConfirmed(counts, undo, arrived), session.scheduler()::execute);
            } else if (pending != null) {
                CompletionStage<Void> ended = sent.thenCompose(this::endPending);
                return sent.isDone() ? ended : DONE;
            } else if (unconfirmed != null) {
                return recordUnconfirmed(unconfirmed, undo, arrived);
            }
            var _ = sent.thenCompose(isSent -> isSent ? DONE : pushBack(undo));
            return DONE;
        });
    }

    private CompletionStage<Void> endPending(boolean hasArrived) {
        return Objects.requireNonNull(pendingPops)
                .end(Objects.requireNonNull(pending), hasArrived, session.scheduler());
    }

    /** If some elements have reached the limit of {@link ReturnCounts}, only the others return, by a plain push. */
    private void endWhenConfirmed(ReturnCounts.Taken counts, List<Command> undo, CompletionStage<Boolean> arrived) {
        List<Command> rest = counts.undo();
        var _ = arrived.thenCompose(hasArrived -> hasArrived
                ? endPending(true)
                : counts.raise()
                        .thenComposeAsync(
                                _ -> rest.equals(undo)
                                        ? endPending(false)
                                        : rest.isEmpty()
                                                ? endPending(true)
                                                : run(rest)
                                                        .thenCompose(pushed ->
                                                                endPending(!(pushed instanceof Reply.Failed))),
                                session.scheduler()::execute));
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
     * Stores a {@link PopRecord} for a pop that the client has yet to confirm by a further command, so that any node
     * can push the elements back if this node dies. The pop stands even if the record cannot be written, because
     * clients must be able to empty the queues of a full storage.
     *
     * <p>{@code counts} says how often each element was pushed back before. An element that has reached the limit of
     * {@link ReturnCounts} is not pushed back again, or it would return for ever if its clients never confirm.
     */
    private CompletionStage<Void> recordUnconfirmed(
            UnconfirmedPops pops, List<Command> undo, CompletableFuture<Boolean> arrived) {
        Executor here = session.scheduler()::execute;
        boolean isStrict = session.caller().isStrict(database);
        return pops.counts().take(database, undo).thenCompose(counts -> {
            List<Command> rest = counts.undo();
            CompletionStage<Optional<UnconfirmedPops.Row>> recorded = rest.isEmpty() || arrived.getNow(false)
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : pops.add(new PopRecord(database, isStrict, rest));
            return recorded.thenAcceptAsync(
                    row -> {
                        var _ = arrived.thenCompose(hasArrived -> hasArrived ? DONE : counts.raise())
                                .thenRunAsync(() -> end(pops, row, rest, arrived.resultNow()), here);
                    },
                    here);
        });
    }

    private void end(UnconfirmedPops pops, Optional<UnconfirmedPops.Row> row, List<Command> undo, boolean hasArrived) {
        if (row.isPresent()) {
            pops.end(row.get(), hasArrived);
        } else if (!hasArrived && !undo.isEmpty()) {
            var _ = pushBack(undo);
        }
    }

    private CompletionStage<Void> pushBack(List<Command> undo) {
        Key source = undo.getFirst().key();
        return run(undo).thenAccept(undone -> {
            if (undone instanceof Reply.Failed(String why, var _)) {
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
