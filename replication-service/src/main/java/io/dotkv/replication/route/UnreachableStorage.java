package io.dotkv.replication.route;

import io.dotkv.kernel.NodeId;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The storage of a member without a known storage address. All calls fail as unreachable. */
public class UnreachableStorage implements Storage {
    private final NodeId node;

    public UnreachableStorage(NodeId node) {
        this.node = node;
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return CompletableFuture.completedFuture(refused());
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        listener.ended(refused());
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        return CompletableFuture.completedFuture(refused());
    }

    @Override
    public boolean isReachable() {
        return false;
    }

    @Override
    public void close() {}

    private <T> Outcome<T> refused() {
        return Outcome.refused(new Refusal(
                Refusal.Reason.UNREACHABLE, 0, "the address of the storage of node " + node + " is not known yet"));
    }
}
