package io.dotkv.redis.forward;

import io.dotkv.kernel.NodeId;
import org.jspecify.annotations.Nullable;

/** Opens streams to the {@link ProgramHost} of other nodes. A stream delivers its messages in order, or breaks. */
@FunctionalInterface
public interface ProgramStreams {

    /** Opens a stream to a home, on any thread. Null if this node cannot forward there. */
    @Nullable
    Sender<ToHome> open(NodeId home, Receiver<FromHome> answers);

    /** The sending end of a stream. Any thread. */
    interface Sender<T> {

        /** Does nothing if the stream has broken. */
        void send(T message);

        /** Whether the stream is congested, because many bytes wait to be sent. */
        boolean isBehind();

        /** Breaks the stream. */
        void close();
    }

    /** The receiving end of a stream. It is called on one thread at a time, and must not block. */
    interface Receiver<T> {

        void received(T message);

        void broken();
    }
}
