package io.dotkv.simulation.machine;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.HintPage;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageUse;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A storage that passes everything on to another one; a subclass overrides what it observes or breaks. */
public abstract class ForwardingStorage implements Storage {
    protected final Storage real;

    protected ForwardingStorage(Storage real) {
        this.real = real;
    }

    /** What becomes of each answer but those of mutations. */
    protected <T> CompletionStage<Outcome<T>> answer(CompletionStage<Outcome<T>> answer) {
        return answer;
    }

    @Override
    public CompletionStage<Outcome<AssignmentAck>> assume(Assignment mandate) {
        return answer(real.assume(mandate));
    }

    @Override
    public CompletionStage<Outcome<Row>> read(Requests.Read request) {
        return answer(real.read(request));
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        real.mutate(request, listener);
    }

    @Override
    public CompletionStage<Outcome<Long>> apply(Requests.Apply request) {
        return answer(real.apply(request));
    }

    @Override
    public CompletionStage<Outcome<PaxosReply>> paxos(PaxosCall request) {
        return answer(real.paxos(request));
    }

    @Override
    public CompletionStage<Outcome<List<Key>>> dueGroups() {
        return answer(real.dueGroups());
    }

    @Override
    public CompletionStage<Outcome<List<FeedPage>>> changes(Requests.Changes request) {
        return answer(real.changes(request));
    }

    @Override
    public CompletionStage<Outcome<RowPage>> scan(Requests.Scan request) {
        return answer(real.scan(request));
    }

    @Override
    public CompletionStage<Outcome<List<PartitionClock>>> clocks(Set<PartitionId> partitions) {
        return answer(real.clocks(partitions));
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        return answer(real.pull(request, taker));
    }

    @Override
    public CompletionStage<Outcome<Integer>> absorb(PullMessage message) {
        return answer(real.absorb(message));
    }

    @Override
    public CompletionStage<Outcome<Digests>> digest(Requests.Digest request) {
        return answer(real.digest(request));
    }

    @Override
    public CompletionStage<Outcome<List<Key>>> damaged() {
        return answer(real.damaged());
    }

    @Override
    public CompletionStage<Outcome<RowRepair>> mend(Requests.Mend request) {
        return answer(real.mend(request));
    }

    @Override
    public CompletionStage<Outcome<Long>> keepHint(Requests.KeepHint request) {
        return answer(real.keepHint(request));
    }

    @Override
    public CompletionStage<Outcome<HintPage>> nextHints(Requests.NextHints request) {
        return answer(real.nextHints(request));
    }

    @Override
    public CompletionStage<Outcome<StorageUse>> usage() {
        return answer(real.usage());
    }

    @Override
    public CompletionStage<Outcome<StorageDescription>> describe() {
        return answer(real.describe());
    }

    @Override
    public CompletionStage<?> nextChange() {
        return real.nextChange();
    }

    @Override
    public boolean isReachable() {
        return real.isReachable();
    }

    @Override
    public void close() {
        real.close();
    }
}
