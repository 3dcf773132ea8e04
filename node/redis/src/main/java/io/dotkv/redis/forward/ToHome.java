package io.dotkv.redis.forward;

/** What the node of a client sends to the home. An id names a program within its stream. */
public sealed interface ToHome {

    /** Asks for a {@link FromHome.Pong}. */
    record Ping() implements ToHome {}

    /** @param latestNanos the time on the home's monotonic clock after which the program must not begin */
    record Run(long id, long latestNanos, ForwardedProgram program) implements ToHome {}

    /** The client's node has room on its bus after an {@linkplain FromHome.Relayed.Kind#AWAITED awaited} message. */
    record Proceed(long id) implements ToHome {}
}
