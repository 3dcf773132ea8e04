package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.ListIterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A blocking command that has not been answered yet. Its attempts to pop and its time-out run one after the other, so
 * an element that is being popped when the time is over is still delivered.
 *
 * <p>On the session's scheduler, unless a method says otherwise.
 */
final class Waiter {

    /** Polls find elements for which no wake-up came, as when they were added by gRPC or during a cut. */
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A command with more keys counts them among the watched keys of the node, each with the memory of its line. */
    private static final int GRANTED_KEYS = 1_024;

    private static final int LINE_BYTES = 1_024;

    private final Session session;
    private final WaitingLines lines;
    private final Pop pop;
    private final String name;
    private final Delivery delivery;
    private final int database;
    private final long sinceNanos;
    private final RequestContext context;
    private final boolean isStrict;
    private final CompletableFuture<Reply> answer = new CompletableFuture<>();
    private CompletionStage<?> last = CompletableFuture.completedFuture(null);
    private Scheduler.Cancellable timeout = () -> {};
    private Scheduler.Cancellable poll = () -> {};

    /** Whether the command's reply is decided. The answer completes later if the pop still has to be ended. */
    private volatile boolean hasReply;
    /** The key whose offer has given it its reply. */
    private volatile @Nullable Key servedBy;

    Waiter(Session session, WaitingLines lines, Pop pop, String name, Delivery delivery) {
        this.delivery = delivery;
        this.session = session;
        this.lines = lines;
        this.pop = pop;
        this.name = name;
        this.database = session.database();
        this.context = Objects.requireNonNull(session.caller().context());
        this.isStrict = session.caller().isStrict(database);
        this.sinceNanos = session.databases().clock().monotonicNanos();
    }

    /** When the blocking command began. Any thread. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** The read that tells whether a key has elements for this waiter. Any thread, once the waiter is queued. */
    Command look(Key key) {
        return pop.look(key);
    }

    /** Whether the waiter reads through a consumer group. Any thread. */
    boolean isConsumer() {
        return pop instanceof StreamRead read && read.isOfGroup();
    }

    /** Null unless the command is {@code XREAD}. Any thread, as are the next six methods. */
    @Nullable
    StreamRead plainRead() {
        return pop instanceof StreamRead read && !read.isOfGroup() ? read : null;
    }

    boolean hasReply() {
        return hasReply;
    }

    boolean wasServedBy(Key key) {
        return key.equals(servedBy);
    }

    boolean isStrict() {
        return isStrict;
    }

    String user() {
        return context.caller().name();
    }

    /**
     * Those of these looks that find nothing, as far as this waiter's user can tell. They run beside the session, which
     * may have gone on to other commands. A user with a rate does not spend it on others.
     */
    CompletionStage<Set<Command>> findEmpty(List<Command> looks) {
        if (looks.isEmpty()
                || isStrict
                || context.caller().hasRateLimit()
                || database == session.databases().strictNumber()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        Requester caller = session.databases().newRequester(scheduler());
        caller.context(context);
        List<Command> allowed = looks.stream()
                .filter(look ->
                        caller.has(Access.Role.READ, database, look.key().bytes()))
                .toList();
        Set<Command> empty = new HashSet<>();
        ListIterator<Command> rest = allowed.listIterator();
        Supplier<CompletionStage<Boolean>> step = () -> !rest.hasNext()
                ? CompletableFuture.completedFuture(false)
                : session.databases()
                        .get(database)
                        .run(caller, allowed.subList(rest.nextIndex(), Database.endOfCall(allowed, rest.nextIndex())))
                        .thenApply(some -> {
                            for (Executed each : some) {
                                Command look = rest.next();
                                if (each.reply().equals(Reply.of(0))) {
                                    empty.add(look);
                                }
                            }
                            return some.stream()
                                    .noneMatch(each -> Reply.hasCause(each.reply(), Reply.Cause.NOT_APPLIED));
                        });
        return CompletableFuture.completedFuture(step)
                .thenComposeAsync(Requester::repeat, scheduler()::execute)
                .handle((_, _) -> empty);
    }

    /**
     * Answers an {@code XREAD} from the results of another. The client API is asked first, because the user may have
     * lost a role or reached a limit during the wait.
     */
    void answerWith(Reply reply, Runnable onEnd) {
        scheduler().execute(() -> {
            CompletableFuture<Boolean> tried = new CompletableFuture<>();
            CompletionStage<?> before = last;
            last = tried;
            var _ = before.whenComplete((_, _) -> answerIfAllowed(reply, () -> {
                tried.complete(true);
                onEnd.run();
            }));
        });
    }

    private void answerIfAllowed(Reply reply, Runnable onEnd) {
        if (hasReply || session.isClosed()) {
            onEnd.run();
            return;
        }
        List<Access> needed = new ArrayList<>(pop.sources().size());
        for (Key key : pop.sources()) {
            needed.add(session.caller().access(Access.Role.READ, database, key.bytes()));
        }
        session.caller()
                .start(
                        new Operation.Authorize(needed),
                        result -> scheduler().execute(() -> {
                            if (result instanceof Result.Done) {
                                answer(reply);
                            }
                            onEnd.run();
                        }));
    }

    Scheduler scheduler() {
        return session.scheduler();
    }

    /** @param timeoutNanos 0 for none */
    CompletionStage<Reply> start(long timeoutNanos) {
        CommandException.unless(
                pop.sources().size() <= GRANTED_KEYS || reserveKeys(),
                "ERR the node has no memory left to wait for so many keys; spread them over several clients, or raise --memory-mib");
        last = (pop instanceof EndPop ? offerInWindow() : offerFromFirst()).thenCompose(reply -> {
            if (!(reply instanceof Reply.Nil) || session.isClosed()) {
                return deliver(reply);
            }
            block(timeoutNanos);
            return CompletableFuture.completedFuture(null);
        });
        return answer;
    }

    private CompletionStage<Reply> offerInWindow() {
        Key first = DatabaseKeys.stored(database, pop.sources().getFirst());
        return session.caller()
                .onScheduler(lines.windows().enter(first))
                .thenCompose(_ -> session.caller().guard(this::offerFromFirst))
                .whenComplete((reply, _) -> lines.windows()
                        .leave(first, reply, session.caller().room().expectsLarge()));
    }

    private CompletionStage<Reply> offerFromFirst() {
        return run(pop.scopeOf(pop.sources()), keyspace -> pop.offerFromFirst(session, keyspace, delivery));
    }

    private void block(long timeoutNanos) {
        session.blocked(this::end);
        if (timeoutNanos > 0) {
            timeout = session.scheduler().schedule(() -> end(null), timeoutNanos);
        }
        pollLater();
        lines.join(this, database, pop.sources());
    }

    private boolean reserveKeys() {
        ByteBudget budget = session.databases().settings().memory().watchedKeys();
        long bytes = pop.sources().stream()
                .mapToLong(key -> LINE_BYTES + key.bytes().length())
                .sum();
        boolean hasRoom = budget.tryTake(bytes);
        var _ = answer.whenComplete((_, _) -> budget.release(hasRoom ? bytes : 0));
        return hasRoom;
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
     * Tries to pop from one key. The waiters of a key get this call one after the other, oldest first. If the stage
     * gives false, the key is not offered this time to later waiters that wait for the same elements, which are those
     * with an equal {@link #look}. Any thread.
     *
     * @param isTurn tells whether this waiter may pop from a key that has the given number of elements. It may not if
     *     these elements are left for clients that have waited longer at other nodes
     * @param caused if the pop moves an element to another key, gets a stage that completes when the waiters for that
     *     key are served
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

    /**
     * Reads the size of the key before it pops. A pop is a write, so each fault could otherwise give an unknown outcome
     * to a client that only waits at an empty key.
     */
    private CompletionStage<Boolean> attempt(Key key, LongPredicate isTurn, Consumer<CompletionStage<?>> caused) {
        if (hasReply || session.isClosed()) {
            return CompletableFuture.completedFuture(true);
        }
        return run(new Scope(List.of(key.bytes()), true, false), keyspace -> keyspace.run(pop.look(key)))
                .thenCompose(size -> size instanceof Reply.Int(long elements)
                                && elements > 0
                                && !session.isClosed()
                                && (!pop.takesTurns() || isTurn.test(elements))
                        ? run(pop.scopeOf(List.of(key)), keyspace -> pop.offerFrom(session, key, keyspace, delivery))
                                .thenCompose(reply -> {
                                    servedBy = reply instanceof Reply.Items ? key : null;
                                    return ended(reply, pop.takesTurns() && elements == 1, caused);
                                })
                        : looked(key, size));
    }

    /**
     * Handles a read of the key's size that leads to no pop, and tells whether the next waiter should try the key. The
     * next waiter should if the key has the wrong type for this one, because it may want that type.
     */
    private CompletionStage<Boolean> looked(Key key, Reply size) {
        if (size instanceof Reply.Int || Reply.hasCause(size, Reply.Cause.NOT_APPLIED)) {
            return CompletableFuture.completedFuture(session.isClosed());
        }
        Reply error = pop.afterFailedLook(key, size);
        if (error != null) {
            answer(error);
        }
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Handles the reply of a pop, and tells whether the next waiter should try the key. After a pop of the last element
     * that is needless, since each new element is offered to the waiters again.
     */
    private CompletionStage<Boolean> ended(Reply reply, boolean wasLast, Consumer<CompletionStage<?>> caused) {
        if (reply instanceof Reply.Nil || Reply.hasCause(reply, Reply.Cause.NOT_APPLIED)) {
            return CompletableFuture.completedFuture(false);
        }
        CompletionStage<?> served = session.databases().serveWaiters(session.caller());
        if (served != null) {
            caused.accept(served);
        }
        return deliver(reply).thenApply(_ -> !wasLast || reply instanceof Reply.Failed || session.isClosed());
    }

    /**
     * Sends the reply to the client. The stage completes when no other command can see the popped elements. So the push
     * that woke this waiter does not wait for the end of a pending pop.
     */
    private CompletionStage<Void> deliver(Reply reply) {
        List<Command> undo = reply instanceof Reply.Items ? pop.undo(reply) : List.of();
        if (undo.isEmpty()) {
            answer(reply);
            return CompletableFuture.completedFuture(null);
        }
        stopWaiting();
        CompletionStage<Void> delivered = delivery.send(reply, undo).thenRun(() -> answer.complete(Session.NO_REPLY));
        return session.isClosed() || !delivery.isPending() ? delivered : CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Reply> run(Scope scope, KeyProgram program) {
        return session.databases()
                .get(database)
                .run(session.caller(), scope, keyspace -> {
                    keyspace.stepsOf(name);
                    return program.run(keyspace);
                })
                .thenApply(reply -> {
                    if (reply instanceof Reply.Failed) {
                        delivery.abandon();
                    }
                    return reply;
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
