package io.dotkv.wire;

import io.grpc.Context;
import java.util.function.LongConsumer;

/**
 * Tells the guard and the handler of a call how many bytes arrive for it, piece by piece and before a message is whole.
 * Used on the transport's thread.
 */
public final class ArrivingBytes {

    /** Set by the server for each call that comes over the network. */
    public static final Context.Key<ArrivingBytes> KEY = Context.key("dotkv-arriving-bytes");

    private LongConsumer listeners = _ -> {};

    /** Adds a listener to the present call. Call this when the call begins. */
    public static void listen(LongConsumer listener) {
        ArrivingBytes ofCall = KEY.get();
        if (ofCall != null) {
            ofCall.listeners = ofCall.listeners.andThen(listener);
        }
    }

    public void arrived(long bytes) {
        listeners.accept(bytes);
    }
}
