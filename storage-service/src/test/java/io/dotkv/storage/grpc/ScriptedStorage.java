package io.dotkv.storage.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageFullness;
import io.dotkv.storage.api.StorageUse;
import io.dotkv.storage.api.Victims;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * A storage that does what the test says. Calls of the data path wait to be answered by the test, unless it has set an
 * answer; the others give the outcome that the test has set.
 */
class ScriptedStorage implements Storage {
    static final Victims VICTIMS = new Victims(
            List.of(new Victims.Victim(Key.of("old"), Bytes.utf8("v"))), true, new TreeMap<>(Map.of(2, 7L)));

    static final StorageFullness FULLNESS = new StorageFullness(
            81,
            new TreeMap<>(Map.of(
                    new PartitionId(6),
                    List.of(new CacheSize(new CacheRule(2, CacheRule.Ranking.TTL, true, 9), 1, 30, 40)))));

    /** A call that came in, with its answer to be given. */
    record Waiting<R, T>(R request, CompletableFuture<Outcome<T>> answer) {}

    /** A mutation that came in. */
    record Mutation(Requests.Mutate request, MutationListener listener) {}

    final Queue<Waiting<Requests.Read, Row>> reads = new ConcurrentLinkedQueue<>();
    final Queue<Waiting<Requests.Apply, Confirmation>> applies = new ConcurrentLinkedQueue<>();
    final Queue<Mutation> mutations = new ConcurrentLinkedQueue<>();
    final Queue<Object> others = new ConcurrentLinkedQueue<>();
    Outcome<AssignmentAck> assumed = Outcome.unknown("not scripted");
    Outcome<RowPage> page = Outcome.unknown("not scripted");
    Outcome<List<PartitionClock>> clocks = Outcome.unknown("not scripted");
    Outcome<Integer> absorbed = Outcome.unknown("not scripted");
    Outcome<Digests> digests = Outcome.unknown("not scripted");
    Outcome<List<Key>> damaged = Outcome.unknown("not scripted");
    Outcome<RowRepair> mended = Outcome.unknown("not scripted");
    Outcome<Long> kept = Outcome.unknown("not scripted");
    Outcome<HintPage> hints = Outcome.unknown("not scripted");
    Outcome<StorageUse> usage = Outcome.unknown("not scripted");
    Outcome<StorageDescription> description = Outcome.unknown("not scripted");
    final List<PullMessage> toPull = new ArrayList<>();
    volatile int pulled;
    volatile boolean pullGivenUp;

    CompletionStage<Outcome<Row>> read(Requests.Read request) {
        Waiting<Requests.Read, Row> call = new Waiting<>(request, new CompletableFuture<>());
        reads.add(call);
        return call.answer();
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return switch (call) {
            case Requests.Execute it -> throw new UnsupportedOperationException("no script has commands");
            case HomeCall<R> it -> throw new UnsupportedOperationException("no script has a home");
            case BatchCall<R> _ -> throw new UnsupportedOperationException("no script has batches");
            case Requests.Read it -> it.answeredBy(read(it));
            case Requests.Apply it -> it.answeredBy(apply(it));
            case Requests.ApplyAll it -> it.answeredBy(noted(it, Outcome.done(new Confirmation(it.placement(), 0))));
            case Requests.Paxos _ -> throw new UnsupportedOperationException();
            case Requests.Assume it -> it.answeredBy(noted(it.assignment(), assumed));
            case Requests.DueGroups it -> it.answeredBy(completedFuture(Outcome.done(List.of())));
            case Requests.Changes it -> it.answeredBy(completedFuture(Outcome.done(List.of())));
            case Requests.Scan it -> it.answeredBy(noted(it, page));
            case Requests.Clocks it -> it.answeredBy(noted(it.partitions(), clocks));
            case Requests.Absorb it -> it.answeredBy(noted(it.message(), absorbed));
            case Requests.Digest it -> it.answeredBy(noted(it, digests));
            case Requests.Damaged it -> it.answeredBy(completedFuture(damaged));
            case Requests.FindWrite it -> it.answeredBy(noted(it, Outcome.done(true)));
            case Requests.Mend it -> it.answeredBy(noted(it, mended));
            case Requests.KeepHint it -> it.answeredBy(noted(it, kept));
            case Requests.NoteIsolation it -> it.answeredBy(noted(it, Outcome.done(true)));
            case Requests.FenceHints it -> it.answeredBy(noted(it, Outcome.done(2L)));
            case Requests.NextHints it -> it.answeredBy(noted(it, hints));
            case Requests.Fullness it -> it.answeredBy(noted(it, Outcome.done(FULLNESS)));
            case Requests.ChooseVictims it -> it.answeredBy(noted(it, Outcome.done(VICTIMS)));
            case Requests.Usage it -> it.answeredBy(completedFuture(usage));
            case Requests.Describe it -> it.answeredBy(completedFuture(description));
        };
    }

    private <T> CompletionStage<Outcome<T>> noted(Object request, Outcome<T> outcome) {
        others.add(request);
        return completedFuture(outcome);
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        mutations.add(new Mutation(request, listener));
    }

    CompletionStage<Outcome<Confirmation>> apply(Requests.Apply request) {
        Waiting<Requests.Apply, Confirmation> call = new Waiting<>(request, new CompletableFuture<>());
        applies.add(call);
        return call.answer();
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        others.add(request);
        return sendFrom(0, taker);
    }

    private CompletionStage<Outcome<Integer>> sendFrom(int index, Function<PullMessage, CompletionStage<?>> taker) {
        if (index == toPull.size()) {
            return completedFuture(Outcome.done(index));
        }
        CompletionStage<?> taken = taker.apply(toPull.get(index));
        pulled = index + 1;
        return taken.handle((any, failure) -> failure).thenCompose(failure -> {
            if (failure == null) {
                return sendFrom(index + 1, taker);
            }
            pullGivenUp = true;
            return completedFuture(Outcome.unknown("the taker gave up"));
        });
    }

    @Override
    public boolean isReachable() {
        return true;
    }

    @Override
    public void close() {}
}
