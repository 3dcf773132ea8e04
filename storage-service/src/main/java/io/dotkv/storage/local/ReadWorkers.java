package io.dotkv.storage.local;

import io.dotkv.kernel.trace.Span;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.ports.Workers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reader threads for work that may wait for the disk. Their queue is bounded; what does not fit is refused. */
final class ReadWorkers implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(ReadWorkers.class);

    private final Workers.Pool pool;
    private volatile Consumer<RuntimeException> onDefect = _ -> {};

    ReadWorkers(Workers.Pool pool) {
        this.pool = pool;
    }

    /** @throws RejectedExecutionException when too much waits, or after the stop */
    @Override
    public void execute(Runnable work) {
        pool.execute(work);
    }

    /**
     * Runs work on a reader; its answer, or a refusal when too much waits or the engine fails. Work whose answer was
     * cancelled before its turn is not done.
     */
    <T> CompletionStage<Outcome<T>> answer(Supplier<Outcome<T>> work) {
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        Span parent = Span.current();
        Span queued = parent.child("reader queue");
        try {
            pool.execute(() -> {
                queued.end();
                if (!answer.isDone()) {
                    Span working = parent.child("reader work");
                    Outcome<T> outcome = run(work);
                    working.end();
                    answer.complete(outcome);
                }
            });
        } catch (RejectedExecutionException e) {
            Refusal.Reason reason = pool.isStopped() ? Refusal.Reason.STOPPING : Refusal.Reason.OVERLOADED;
            queued.fail(reason.name());
            answer.complete(
                    Outcome.refused(new Refusal(reason, 0, "this node has too many queued reads, or is stopping")));
        }
        return answer;
    }

    void onDefect(Consumer<RuntimeException> listener) {
        onDefect = listener;
    }

    private <T> Outcome<T> run(Supplier<Outcome<T>> work) {
        try {
            return work.get();
        } catch (EngineException e) {
            return Outcome.refused(new Refusal(Refusal.Reason.ENGINE_FAILED, 0, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            LOG.error("unexpected error in the storage", e);
            onDefect.accept(e);
            return Outcome.unknown("unexpected error in the storage: " + e);
        }
    }

    /** How much work waits for a thread. */
    int queued() {
        return pool.queued();
    }

    /** Takes no more work and waits for what it has; whether it has ended. */
    boolean stop() {
        return pool.stop();
    }
}
