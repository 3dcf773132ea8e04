package io.dotkv.simulation;

import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A storage in which a test answers some kinds of calls, and the real one all others. */
public class TamperedStorage extends ForwardingStorage {
    public TamperedStorage(Storage real) {
        super(real);
    }

    /** This storage, with other answers to the calls of one kind. */
    public final <T, C extends StorageCall<T>> TamperedStorage on(
            Class<C> kind, Function<C, CompletionStage<Outcome<T>>> answer) {
        return new TamperedStorage(this) {
            @Override
            public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
                return kind.isInstance(call)
                        ? kind.cast(call).answeredBy(answer.apply(kind.cast(call)))
                        : real.call(call);
            }
        };
    }
}
