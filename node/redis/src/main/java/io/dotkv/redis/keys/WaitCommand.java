package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.ClientWrites;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.CountCopies;
import io.dotkv.replication.api.Result;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code WAIT}. One copy stands for the primary of Redis, and is not counted. Without regions it answers at once, since
 * a write is answered when its level is reached. With regions it asks the replicas until enough of them, or all, have
 * the writes of the connection. It runs on the session's scheduler.
 */
final class WaitCommand {

    /** A question that went at once would overtake the deltas, which are collected and relayed. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long ENDLESS_MILLIS = TimeUnit.DAYS.toMillis(36_500);

    private final Session session;
    private final ClientWrites.Question question;
    private final int wanted;
    private final int replicas;
    private final long deadlineNanos;
    private final CompletableFuture<Reply> answer = new CompletableFuture<>();
    private int copies;

    private WaitCommand(Session session, Request request, int replicas) {
        long timeoutMillis = timeoutOf(request);
        this.session = session;
        this.replicas = replicas;
        this.wanted = 1 + Math.clamp(Argument.integer(request.words().get(1)), 0, Math.max(0, replicas - 1));
        this.deadlineNanos = session.nowNanos()
                + TimeUnit.MILLISECONDS.toNanos(
                        timeoutMillis == 0 ? ENDLESS_MILLIS : Math.min(timeoutMillis, ENDLESS_MILLIS));
        this.question = session.caller().writes().ask(wanted);
        this.copies = Math.min(replicas, question.atLeast());
    }

    /** @param replicas how many replicas a key has */
    static CommandSpec spec(IntSupplier replicas) {
        Handler.Local alone = (session, request) -> {
            Reply known = atOnce(session, request, replicas.getAsInt());
            return session.databases().settings().agreed().regionalPartitioning() == null
                    ? CompletableFuture.completedFuture(known)
                    : new WaitCommand(session, request, replicas.getAsInt()).start();
        };
        Handler.OnKeys nested = (session, request, _) ->
                CompletableFuture.completedFuture(atOnce(session, request, replicas.getAsInt()));
        return new CommandSpec("wait", 3, Set.of(), KeyPositions.NONE, new Handler.TwoWays(alone, nested));
    }

    /** It also checks the arguments. */
    private static Reply atOnce(Session session, Request request, int replicas) {
        Argument.integer(request.words().get(1));
        timeoutOf(request);
        return Reply.of(Math.max(0, session.caller().copiesAmong(replicas) - 1));
    }

    private static long timeoutOf(Request request) {
        long millis = Argument.integer(
                request.words().get(2), Long.MIN_VALUE, "ERR timeout is not an integer or out of range");
        CommandException.unless(millis >= 0, "ERR timeout is negative");
        return millis;
    }

    private CompletionStage<Reply> start() {
        if (copies >= wanted || session.isClosed()) {
            end(null);
        } else {
            session.blocked(this::end);
            countAfter(FIRST_PAUSE_NANOS);
        }
        return answer;
    }

    private void countAfter(long pauseNanos) {
        long leftNanos = deadlineNanos - session.nowNanos();
        if (leftNanos <= pauseNanos) {
            session.scheduler().schedule(() -> end(null), Math.max(0, leftNanos));
        } else {
            session.scheduler().schedule(() -> count(pauseNanos), pauseNanos);
        }
    }

    private void count(long pauseNanos) {
        if (answer.isDone()) {
            return;
        }
        long nowNanos = session.nowNanos();
        var _ = session.execute(new CountCopies(
                        question.events(), wanted, nowNanos + Math.min(ROUND_NANOS, deadlineNanos - nowNanos)))
                .thenAccept(result -> {
                    if (result instanceof Result.Done<Integer>(Integer counted)) {
                        copies = Math.max(copies, counted);
                    }
                    if (copies >= wanted) {
                        end(null);
                    } else {
                        countAfter(Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS));
                    }
                });
    }

    /** Strict keys are not asked for. A majority has each of their writes, and more are not known to. */
    private void end(@Nullable Reply instead) {
        if (answer.isDone()) {
            return;
        }
        int least = Math.min(copies, question.atMost());
        session.caller().writes().answered(least);
        session.blocked(null);
        int told = question.hasStrict() ? Math.min(least, Consistency.QUORUM.required(replicas)) : least;
        answer.complete(instead != null ? instead : Reply.of(Math.max(0, told - 1)));
    }
}
