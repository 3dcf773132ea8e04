package io.dotkv.simulation.machine;

import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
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
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return answer(real.call(call));
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        real.mutate(request, listener);
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        return answer(real.pull(request, taker));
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
    public boolean isInProcess() {
        return real.isInProcess();
    }

    @Override
    public boolean isSilent() {
        return real.isSilent();
    }

    @Override
    public void close() {
        real.close();
    }

    @Override
    public int format() {
        return real.format();
    }
}
