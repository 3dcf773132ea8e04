package io.dotkv.replication.strict;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation.Block;
import io.dotkv.replication.coordinate.RequestAdmission;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Unique numbers from 1 on. Each sequence is a strict counter, of which a node can cache a block. A node reserves one
 * block of a sequence at a time. Requests that arrive meanwhile wait for it, and the next block covers all that are
 * left.
 *
 * <p>Any thread. Stages are completed outside of the lock.
 */
public final class Sequences {
    private static final int MOST_CACHES = 10_000;
    private static final String SUBJECT = "The request for numbers";

    private final StrictKeys keys;
    private final LinkedHashMap<Bytes, SequenceCache> caches = new LinkedHashMap<>();

    /** Has an entry for each sequence of which a block is being reserved: the requests that wait, the oldest first. */
    private final Map<Bytes, Set<Request>> waiting = new LinkedHashMap<>();

    private record Request(
            int count, int cache, long after, long deadlineNanos, CompletableFuture<Result<Block>> result) {}

    public Sequences(StrictKeys keys) {
        this.keys = keys;
    }

    /**
     * So many consecutive numbers that nobody else gets.
     *
     * @param cache how many numbers to reserve at once. With 0 the numbers are above all that were returned before
     * @param after cached numbers are only used if they are above this one
     */
    public CompletionStage<Result<Block>> next(Bytes name, int count, int cache, long after, long deadlineNanos) {
        Optional<Block> cached = cache == 0 ? Optional.empty() : take(name, count, after);
        if (cached.isPresent()) {
            return Result.done(cached.get());
        } else if (cache > count) {
            return await(name, new Request(count, cache, after, deadlineNanos, new CompletableFuture<>()));
        }
        return Result.then(
                reserve(name, count, deadlineNanos),
                block -> block.first() > after ? Result.done(block) : Result.refused(neverReturned(after)));
    }

    private synchronized Optional<Block> take(Bytes name, int count, long after) {
        return caches.containsKey(name) ? cacheOf(name).take(count, after) : Optional.empty();
    }

    private synchronized SequenceCache cacheOf(Bytes name) {
        SequenceCache cache = caches.computeIfAbsent(name, first -> new SequenceCache());
        caches.putLast(name, cache);
        if (caches.size() > MOST_CACHES) {
            caches.pollFirstEntry();
        }
        return cache;
    }

    private CompletionStage<Result<Block>> await(Bytes name, Request request) {
        RequestAdmission admission = keys.port().admission();
        Function<String, Failure> refusal = keys.port().admit(name.length(), request.deadlineNanos);
        if (refusal != null) {
            return Result.refused(refusal.apply(SUBJECT));
        }
        var _ = request.result.whenComplete((answer, cancelled) -> {
            forget(name, request);
            admission.leave(name.length());
            admission.done();
        });
        boolean isFirst;
        synchronized (this) {
            isFirst = !waiting.containsKey(name);
            waiting.computeIfAbsent(name, first -> new LinkedHashSet<>()).add(request);
        }
        if (isFirst) {
            serve(name);
        } else {
            endAtDeadline(request);
        }
        return request.result;
    }

    /** The reservation that it waits for can have the later deadline of another request. */
    private void endAtDeadline(Request request) {
        Failure late = new Failure(
                Failure.Reason.DEADLINE, SUBJECT + " reached no majority to reserve a block before its deadline.");
        Scheduler.Cancellable timer = keys.port()
                .timers()
                .run(
                        () -> request.result.complete(new Result.NotApplied<>(late)),
                        request.deadlineNanos - keys.port().clock().monotonicNanos());
        var _ = request.result.whenComplete((answer, cancelled) -> timer.cancel());
    }

    private synchronized void forget(Bytes name, Request request) {
        Set<Request> others = waiting.get(name);
        if (others != null) {
            others.remove(request);
        }
    }

    /** Answers the waiting requests from the cache, and reserves a block for the others. */
    private void serve(Bytes name) {
        Map<Request, Block> served = new LinkedHashMap<>();
        List<Request> left = new ArrayList<>();
        long size = 0;
        synchronized (this) {
            SequenceCache cache = cacheOf(name);
            for (Request request : waiting.getOrDefault(name, Set.of())) {
                cache.take(request.count, request.after)
                        .ifPresentOrElse(block -> served.put(request, block), () -> left.add(request));
            }
            for (Request request : left) {
                size = Math.max(size, cache.wanted(request.count, request.cache, request.after));
            }
            if (left.isEmpty()) {
                waiting.remove(name);
            }
        }
        served.forEach((request, block) -> request.result.complete(new Result.Done<>(block)));
        if (!left.isEmpty()) {
            refill(name, Math.max(size, left.stream().mapToLong(Request::count).sum()), left);
        }
    }

    private void refill(Bytes name, long size, List<Request> requests) {
        long deadlineNanos = requests.stream()
                .mapToLong(Request::deadlineNanos)
                .reduce((one, other) -> one - other > 0 ? one : other)
                .orElseThrow();
        var _ = reserve(name, size, deadlineNanos).thenAccept(reserved -> {
            share(name, reserved, requests).forEach((request, result) -> request.result.complete(result));
            serve(name);
        });
    }

    /** The requests that a block was reserved for get their numbers before all others. */
    private synchronized Map<Request, Result<Block>> share(Bytes name, Result<Block> reserved, List<Request> requests) {
        Map<Request, Result<Block>> results = new LinkedHashMap<>();
        if (reserved instanceof Result.Done<Block>(Block block)) {
            SequenceCache cache = cacheOf(name);
            cache.add(block);
            requests.forEach(request -> results.put(
                    request,
                    cache.take(request.count, request.after)
                            .<Result<Block>>map(Result.Done::new)
                            .orElseGet(() -> new Result.NotApplied<>(neverReturned(request.after)))));
        } else {
            requests.forEach(request -> results.put(request, reserved));
        }
        return results;
    }

    private CompletionStage<Result<Block>> reserve(Bytes name, long size, long deadlineNanos) {
        Transaction add = Transaction.of(new Transaction.Increment(Bytes.EMPTY, size, 1, Long.MAX_VALUE - 1, 0));
        return Result.then(keys.write(KeySpace.SEQUENCES.row(name), add, deadlineNanos), chosen -> {
            Receipt receipt = chosen.receipt().orElseThrow();
            if (!receipt.isApplied()) {
                return Result.refused(
                        new Failure(Failure.Reason.CHANGE_IMPOSSIBLE, "The sequence has no numbers left."));
            }
            long last = receipt.numbers().getFirst();
            return Result.done(new Block(last - size + 1, last));
        });
    }

    private static Failure neverReturned(long after) {
        return new Failure(
                Failure.Reason.CHANGE_IMPOSSIBLE,
                "The sequence has never returned " + after + ". Pass a number of this sequence as after.");
    }
}
