package io.dotkv.redis.forward;

/**
 * What the node of a client sends to the home, on the stream of messages by which it forwards programs. The id of a
 * program is unique only within that stream.
 */
public sealed interface ToHome {

    /** Asks for a {@link FromHome.Pong}. */
    record Ping() implements ToHome {}

    /** @param latestNanos the time on the home's monotonic clock after which the program must not begin */
    record Run(long id, long latestNanos, ForwardedProgram program) implements ToHome {}

    /**
     * Lets a program go on that {@linkplain FromHome.Relayed.Kind#AWAITED waits} in a {@code PUBLISH}. The client's
     * node passes the program's messages on to the subscribers, and now has room for more.
     */
    record Proceed(long id) implements ToHome {}

    /** Answers {@link FromHome.Waive}: the client's node will not ask for a receipt of the program. */
    record Waived(long id) implements ToHome {}
}
