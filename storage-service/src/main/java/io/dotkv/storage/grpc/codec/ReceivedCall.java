package io.dotkv.storage.grpc.codec;

import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A call that a server has decoded, with the way in which its answer becomes a message. */
public record ReceivedCall<R, M>(StorageCall<R> call, Function<R, M> encoder) {
    public CompletionStage<Outcome<M>> runAt(Storage storage) {
        return storage.call(call).thenApply(outcome -> outcome.map(encoder));
    }
}
