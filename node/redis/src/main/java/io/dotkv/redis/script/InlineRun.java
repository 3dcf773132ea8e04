package io.dotkv.redis.script;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.Request;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The attempt to run a compiled script on the event loop of its client, without any other thread. Most scripts end
 * here. A script that turns out to {@linkplain ScriptBudget#needsThread need a thread} is rewound, and begins again as
 * a {@link ScriptRun}. Its commands do not run twice: it gets the recorded replies to the calls that it has made here.
 *
 * <p>The second attempt makes the same calls, because it has the same memory at the same addresses, the same seed and
 * the same replies, and a script sees no clock.
 */
final class InlineRun {

    /** Of the arguments, calls and replies that an event loop converts and records for one run. */
    private static final long MAX_BYTES = 64 << 10;

    private record Recorded(Request request, Reply reply) {}

    private final ScriptSteps steps;
    private final ScriptBudget budget;
    private final Invocation invocation;
    private final ScriptThreads threads;
    private final Scheduler loop;
    private final ArrayDeque<Recorded> recorded = new ArrayDeque<>();
    private long bytes;

    InlineRun(ScriptSteps steps, Invocation invocation, ScriptThreads threads, Scheduler loop) {
        this.steps = steps;
        this.budget = steps.budget();
        this.invocation = invocation;
        this.threads = threads;
        this.loop = loop;
    }

    /** On the loop. */
    void start() {
        budget.beginInline();
        for (List<Bytes> words : List.of(invocation.keys(), invocation.arguments())) {
            bytes += new Request(words).sizeBytes();
        }
        proceed(null);
    }

    /** Goes on for as long as calls are answered at once. Their time counts too, since the loop does nothing else. */
    private void proceed(@Nullable Reply first) {
        budget.resumed();
        Reply reply = first;
        do {
            ScriptSteps.Stop stop = bytes > MAX_BYTES ? null : steps.step(reply);
            if (stop == null || budget.needsThread()) {
                moveToThread();
                return;
            }
            reply = null;
            switch (stop) {
                case ScriptSteps.Calls(Request request) -> reply = call(request);
                case ScriptSteps.Returns(Reply result) -> steps.end().complete(result);
                case ScriptSteps.Throws(Throwable thrown) -> steps.end().completeExceptionally(thrown);
            }
        } while (reply != null);
    }

    /** The reply, or null if the run goes on when the reply arrives. */
    private @Nullable Reply call(Request request) {
        CompletableFuture<Reply> called =
                CompletableFuture.completedFuture(request).thenCompose(invocation.commandsOnLoop());
        if (called.state() == Future.State.SUCCESS) {
            return record(request, called.resultNow());
        }
        budget.paused();
        var _ = called.whenComplete((reply, thrown) -> {
            if (thrown == null) {
                proceed(record(request, reply));
            } else {
                steps.end().completeExceptionally(thrown);
            }
        });
        return null;
    }

    private Reply record(Request request, Reply reply) {
        recorded.add(new Recorded(request, reply));
        bytes += request.sizeBytes() + Reply.weightBytes(reply);
        return reply;
    }

    private void moveToThread() {
        steps.rewind();
        budget.beginAgainOnThread();
        new ScriptRun(steps, this::replayOrCall, threads).start(loop);
    }

    private CompletionStage<Reply> replayOrCall(Request request) {
        Recorded earlier = recorded.poll();
        if (earlier == null) {
            return invocation.commands().apply(request);
        } else if (!earlier.request().equals(request)) {
            throw new IllegalStateException("script " + steps.sha() + " has not repeated its calls");
        }
        return CompletableFuture.completedFuture(earlier.reply());
    }
}
