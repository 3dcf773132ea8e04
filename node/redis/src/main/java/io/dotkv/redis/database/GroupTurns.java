package io.dotkv.redis.database;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Lets the writers of a group on this node take turns, so that only those of different nodes conflict. Any thread. */
final class GroupTurns {

    /** The end of the last turn that was given for each busy group. */
    private final ConcurrentHashMap<Bytes, CompletableFuture<Void>> last = new ConcurrentHashMap<>();

    /** Is called on the scheduler, where the work begins too. */
    <T> CompletionStage<T> inTurn(Bytes group, Scheduler scheduler, Supplier<CompletionStage<T>> work) {
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> before = last.put(group, own);
        CompletionStage<T> done =
                before == null ? work.get() : before.thenComposeAsync(_ -> work.get(), scheduler::execute);
        return done.whenComplete((_, _) -> {
            last.remove(group, own);
            own.complete(null);
        });
    }
}
