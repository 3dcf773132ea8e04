package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A blocking command until it is answered. Its attempts and its end follow each other, so an element that is being
 * popped when the time is over is still delivered.
 *
 * <p>On the session's scheduler, but for {@link #offer}.
 */
final class Waiter {

    /** The pause between polls, which find what came without a wake-up: by gRPC, or across a cut. */
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Session session;
    private final WaitingLines lines;
    private final Pop pop;
    private final String name;
    private final Delivery delivery;
    private final int database;
    private final long sinceNanos;
    private final CompletableFuture<Reply> answer = new CompletableFuture<>();
    private CompletionStage<?> last = CompletableFuture.completedFuture(null);
    private Scheduler.Cancellable timeout = () -> {};
    private Scheduler.Cancellable poll = () -> {};

    /** Whether the command's reply is decided. The answer completes later if elements still have to be removed. */
    private boolean hasReply;

    /** What the last attempt has claimed, if anything. */
    private Pop.@Nullable Claimed claimed;

    Waiter(Session session, WaitingLines lines, Pop pop, String name, Delivery delivery) {
        this.delivery = delivery;
        this.session = session;
        this.lines = lines;
        this.pop = pop;
        this.name = name;
        this.database = session.database();
        this.sinceNanos = session.databases().clock().monotonicNanos();
    }

    /** When the blocking command began. Any thread. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** The read that tells whether a key has something for this waiter. Any thread, once the waiter is queued. */
    Command look(Key key) {
        return pop.look(key);
    }

    /** Whether the waiter reads through a consumer group. Any thread. */
    boolean isConsumer() {
        return pop instanceof StreamRead read && read.isOfGroup();
    }

    Scheduler scheduler() {
        return session.scheduler();
    }

    /** @param timeoutNanos 0 for none */
    CompletionStage<Reply> start(long timeoutNanos) {
        last = run(
                        pop.scopeOf(pop.sources()),
                        keyspace -> pop.offerFromFirst(session, keyspace, made -> claimed = made))
                .thenCompose(reply -> {
                    if (!(reply instanceof Reply.Nil) || session.isClosed()) {
                        return deliver(reply);
                    }
                    block(timeoutNanos);
                    return CompletableFuture.completedFuture(null);
                });
        return answer;
    }

    private void block(long timeoutNanos) {
        session.blocked(this::end);
        if (timeoutNanos > 0) {
            timeout = session.scheduler().schedule(() -> end(null), timeoutNanos);
        }
        pollLater();
        lines.join(this, database, pop.sources());
    }

    private void pollLater() {
        poll = session.scheduler()
                .schedule(
                        () -> {
                            pollLater();
                            pop.sources().forEach(key -> lines.poll(this, database, key));
                        },
                        POLL_NANOS);
    }

    private void end(@Nullable Reply reply) {
        last = last.thenRun(() -> answer(reply == null ? Reply.NIL_ARRAY : reply));
    }

    /**
     * Tries one key, and gives whether the next waiter with an equal {@link #look} should try it too. Any thread.
     *
     * @param isTurn tells whether this waiter may pop from a key with so many elements
     * @param caused gets a stage that ends when the waiters for the target of a move are served
     */
    CompletionStage<Boolean> offer(Key key, LongPredicate isTurn, Consumer<CompletionStage<?>> caused) {
        return CompletableFuture.completedFuture(key)
                .thenComposeAsync(
                        _ -> {
                            CompletionStage<Boolean> tried = last.thenCompose(_ -> attempt(key, isTurn, caused));
                            last = tried;
                            return tried;
                        },
                        session.scheduler()::execute);
    }

    /** An attempt reads first: the pop of an idle waiter could otherwise have an unknown outcome at each fault. */
    private CompletionStage<Boolean> attempt(Key key, LongPredicate isTurn, Consumer<CompletionStage<?>> caused) {
        if (hasReply || session.isClosed()) {
            return CompletableFuture.completedFuture(true);
        }
        return run(new Scope(List.of(key.bytes()), true, false), keyspace -> keyspace.run(pop.look(key)))
                .thenCompose(size -> size instanceof Reply.Int(long elements)
                                && elements > 0
                                && !session.isClosed()
                                && (!pop.takesTurns() || isTurn.test(elements))
                        ? run(pop.scopeOf(List.of(key)), keyspace -> take(key, keyspace))
                                .thenCompose(reply -> ended(reply, pop.takesTurns() && elements == 1, caused))
                        : looked(key, size));
    }

    /** A key of another kind may be what a later waiter wants. */
    private CompletionStage<Boolean> looked(Key key, Reply size) {
        if (size instanceof Reply.Int || size.hasCause(Reply.Cause.NOT_APPLIED)) {
            return CompletableFuture.completedFuture(session.isClosed());
        }
        Reply error = pop.afterFailedLook(key, size);
        if (error != null) {
            answer(error);
        }
        return CompletableFuture.completedFuture(true);
    }

    /** After the last element the next waiter need not look, since a further element causes a further round. */
    private CompletionStage<Boolean> ended(Reply reply, boolean wasLast, Consumer<CompletionStage<?>> caused) {
        if (reply instanceof Reply.Nil || reply.hasCause(Reply.Cause.NOT_APPLIED)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletionStage<?> served = session.databases().serveWaiters(session.caller());
        if (served != null) {
            caused.accept(served);
        }
        return deliver(reply).thenApply(_ -> !wasLast || reply instanceof Reply.Failed || session.isClosed());
    }

    private CompletionStage<Reply> take(Key source, Keyspace keyspace) {
        claimed = null;
        return pop.offerFrom(session, source, keyspace, made -> claimed = made);
    }

    /** Ends when no other command can see the elements. A claim hides them, so a push need not wait for the removal. */
    private CompletionStage<Void> deliver(Reply reply) {
        List<Command> undo = reply instanceof Reply.Items ? pop.undo(reply) : List.of();
        if (undo.isEmpty()) {
            answer(reply);
            return CompletableFuture.completedFuture(null);
        }
        stopWaiting();
        CompletionStage<Void> delivered =
                delivery.send(reply, claimed, undo).thenRun(() -> answer.complete(Session.NO_REPLY));
        if (claimed == null || session.isClosed()) {
            return delivered;
        }
        lines.removing(this, delivered);
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Reply> run(Scope scope, KeyProgram program) {
        return session.databases().get(database).run(session.caller(), scope, keyspace -> {
            keyspace.stepsOf(name);
            return program.run(keyspace);
        });
    }

    private void answer(Reply reply) {
        if (!hasReply) {
            stopWaiting();
            answer.complete(reply);
        }
    }

    private void stopWaiting() {
        hasReply = true;
        timeout.cancel();
        poll.cancel();
        lines.leave(this, database, pop.sources());
        session.blocked(null);
    }
}
