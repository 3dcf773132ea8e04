package io.dotkv.storage.grpc;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.RowPage;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the scans of one remote storage wait, in order, for the network memory of their pages. A page stays in network
 * buffers until it is whole, and its size is not known in advance, so each call reserves a full page.
 *
 * <p>All storages share the memory. Each may have one call even without room, so that a storage that hangs holds up no
 * other. Any thread.
 */
final class IncomingPages {
    private final ByteBudget memory;
    private final Scheduler scheduler;
    private final LinkedHashSet<PageCall> waiting = new LinkedHashSet<>();
    private int running;

    private record PageCall(
            Supplier<CompletionStage<Outcome<RowPage>>> send, CompletableFuture<Outcome<RowPage>> outcome) {}

    IncomingPages(ByteBudget memory, Scheduler scheduler) {
        this.memory = memory;
        this.scheduler = scheduler;
    }

    /** Sends a call in its turn, unless that takes so long. Cancelling the stage cancels the call. */
    CompletionStage<Outcome<RowPage>> fetch(Supplier<CompletionStage<Outcome<RowPage>>> send, long timeoutNanos) {
        PageCall call = new PageCall(send, new CompletableFuture<>());
        if (takeTurnOrWait(call)) {
            start(call);
        } else {
            Scheduler.Cancellable expiry = scheduler.schedule(() -> expire(call), timeoutNanos);
            var _ = call.outcome.whenComplete((_, _) -> {
                expiry.cancel();
                withdraw(call);
            });
        }
        return call.outcome;
    }

    private synchronized boolean takeTurnOrWait(PageCall call) {
        if (waiting.isEmpty() && reserve()) {
            return true;
        }
        waiting.add(call);
        return false;
    }

    private boolean reserve() {
        if (running == 0) {
            memory.add(RowPage.FULL_BYTES);
        } else if (!memory.tryTake(RowPage.FULL_BYTES)) {
            return false;
        }
        running++;
        return true;
    }

    private void start(PageCall call) {
        CompletableFuture<Outcome<RowPage>> sent = call.send.get().toCompletableFuture();
        var _ = call.outcome.whenComplete((_, _) -> sent.cancel(false));
        var _ = sent.whenComplete((outcome, failure) -> {
            if (release()) {
                // In a task, because each of many waiting calls could fail at once, and nest the next one.
                scheduler.execute(this::startWaiting);
            }
            var _ = failure == null ? call.outcome.complete(outcome) : call.outcome.completeExceptionally(failure);
        });
    }

    /** Tells whether calls wait. */
    private synchronized boolean release() {
        running--;
        memory.release(RowPage.FULL_BYTES);
        return !waiting.isEmpty();
    }

    private void startWaiting() {
        for (PageCall call = next(); call != null; call = next()) {
            start(call);
        }
    }

    private synchronized @Nullable PageCall next() {
        return !waiting.isEmpty() && reserve() ? waiting.removeFirst() : null;
    }

    private void expire(PageCall call) {
        if (withdraw(call)) {
            call.outcome.complete(Outcome.refused(
                    new Refusal(Refusal.Reason.EXPIRED, 0, "the scan has waited for memory until its deadline")));
        }
    }

    private synchronized boolean withdraw(PageCall call) {
        return waiting.remove(call);
    }
}
