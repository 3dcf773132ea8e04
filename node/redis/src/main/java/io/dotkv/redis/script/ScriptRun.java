package io.dotkv.redis.script;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.Request;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of a script one after the other, on any of the {@link ScriptThreads}.
 *
 * <p>A script normally ends itself at its limits. A timer replies for one that is stuck in native code, or in the queue
 * of the threads, so that its client and its latches do not wait for it. Such a run makes no further call. A call that
 * is under way has a deadline of its own, and ends first, so that its effect does not follow the reply.
 */
final class ScriptRun {

    private static final Logger LOG = LoggerFactory.getLogger(ScriptRun.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** After so many calls, other scripts get the thread. */
    private static final int CALLS_OF_TURN = 64;

    private enum Phase {
        QUEUED,
        COMPUTING,
        CALLING
    }

    private final ScriptSteps steps;
    private final Function<Request, CompletionStage<Reply>> commands;
    private final ScriptBudget budget;
    private final ScriptThreads threads;
    private final CompletableFuture<Reply> result;
    private volatile Scheduler.Cancellable look = () -> {};

    /** Null unless the run has had to wait for a sandbox. */
    private volatile @Nullable CompletableFuture<@Nullable Sandbox> awaited;

    /** This and the next two are guarded by the run. */
    private Phase phase = Phase.QUEUED;

    private boolean isGivenUp;
    private boolean isStuck;

    ScriptRun(ScriptSteps steps, Function<Request, CompletionStage<Reply>> commands, ScriptThreads threads) {
        this.steps = steps;
        this.commands = commands;
        this.budget = steps.budget();
        this.threads = threads;
        this.result = steps.result();
    }

    void start(Scheduler timer) {
        lookLater(timer);
        var _ = result.whenComplete((_, _) -> look.cancel());
        var _ = CompletableFuture.runAsync(this::begin, threads).exceptionally(this::fail);
    }

    private @Nullable Void fail(Throwable thrown) {
        steps.end().completeExceptionally(thrown);
        return null;
    }

    private void lookLater(Scheduler timer) {
        look = timer.schedule(
                () -> {
                    stopWaiting();
                    CommandException overdue = giveUpIfOverdue();
                    if (overdue != null) {
                        result.complete(overdue.reply());
                    } else if (!result.isDone()) {
                        lookLater(timer);
                    }
                },
                LOOK_NANOS);
    }

    private synchronized @Nullable CommandException giveUpIfOverdue() {
        CommandException overdue = phase == Phase.CALLING ? null : budget.overdue(phase == Phase.COMPUTING);
        isGivenUp = overdue != null;
        if (isGivenUp && phase == Phase.COMPUTING) {
            LOG.warn("script {} has not ended at its time limit, and its thread is given up", steps.sha());
            isStuck = true;
            threads.countStuck(1);
        }
        return overdue;
    }

    /** False if the timer replies for this run. */
    private synchronized boolean enter(Phase next) {
        phase = next;
        if (isStuck) {
            isStuck = false;
            threads.countStuck(-1);
        }
        return !isGivenUp;
    }

    /** A run takes its sandbox only when it has a thread, so that those in the queue need none. */
    private void begin() {
        CompletableFuture<@Nullable Sandbox> pooled = steps.askPool();
        if (pooled.isDone()) {
            beginIn(pooled.resultNow());
        } else {
            awaited = pooled;
            var _ = pooled.thenAcceptAsync(this::beginIn, threads).exceptionally(this::fail);
        }
    }

    private void beginIn(@Nullable Sandbox pooled) {
        steps.open(pooled);
        step(null);
    }

    /** The runs that have the sandboxes may be long, or wait for the keys of this one. So it makes its own. */
    private void stopWaiting() {
        CompletableFuture<@Nullable Sandbox> pooled = awaited;
        if (pooled != null) {
            pooled.complete(null);
        }
    }

    /** Goes on for as long as calls are answered at once. Their time does not count as computing. */
    private void step(@Nullable Reply first) {
        Reply reply = first;
        int calls = 0;
        do {
            budget.resumed();
            enter(Phase.COMPUTING);
            ScriptSteps.Stop stop = steps.step(reply);
            enter(Phase.QUEUED);
            budget.paused();
            reply = null;
            switch (stop) {
                case ScriptSteps.Calls(Request request) -> reply = call(request, ++calls < CALLS_OF_TURN);
                case ScriptSteps.Returns(Reply returned) -> steps.end().complete(returned);
                case ScriptSteps.Throws(Throwable thrown) -> steps.end().completeExceptionally(thrown);
            }
        } while (reply != null);
    }

    /** Returns the reply if the run goes on at once, and otherwise null. */
    private @Nullable Reply call(Request request, boolean keepsThread) {
        if (!enter(Phase.CALLING)) {
            var _ = steps.end();
            return null;
        }
        CompletableFuture<Reply> called =
                CompletableFuture.completedFuture(request).thenCompose(commands);
        if (keepsThread && called.state() == Future.State.SUCCESS) {
            budget.callEnded();
            return called.resultNow();
        }
        var _ = called.whenComplete((_, _) -> {
                    budget.callEnded();
                    enter(Phase.QUEUED);
                })
                .whenCompleteAsync(
                        (reply, thrown) -> {
                            if (thrown == null) {
                                step(reply);
                            } else {
                                steps.end().completeExceptionally(thrown);
                            }
                        },
                        threads);
        return null;
    }
}
