package io.dotkv.redis.travel;

import io.dotkv.kernel.NodeId;
import org.jspecify.annotations.Nullable;

/** Opens lines to the {@link ProgramHost} of other nodes. A line delivers its messages in order, or breaks. */
@FunctionalInterface
public interface ProgramLines {

    /** Null if the member takes no programs of this node, as one of another region. Any thread. */
    @Nullable
    Outlet<ToHome> open(NodeId home, Inlet<FromHome> answers);

    /** The sending end of a line. Any thread. */
    interface Outlet<T> {

        /** Does nothing if the line has broken. */
        void send(T message);

        /** Whether many bytes wait to be sent. */
        boolean isBehind();

        /** Breaks the line. */
        void close();
    }

    /** The receiving end of a line. It is called on one thread at a time, and must not block. */
    interface Inlet<T> {

        void received(T message);

        void broken();
    }
}
