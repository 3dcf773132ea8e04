package io.dotkv.redis.forward;

import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.session.EndedCall;
import java.util.List;

/** What the home sends to the node of a client. */
public sealed interface FromHome {

    /** @param homeNanos the home's monotonic clock */
    record Pong(long homeNanos) implements FromHome {}

    /** A message that a program has published, for the client's node to pass on to the subscribers. */
    record Relayed(long id, Topic topic, Bytes payload, Kind kind) implements FromHome {

        /**
         * The flow control for a message. The client's node passes the message to its <i>bus</i>, which carries
         * messages to the subscribers at all nodes and has limited memory. The kind says who waits until that bus has
         * room for more.
         */
        public enum Kind {
            /** The message is from {@code PUBLISH}. The program's reply waits until the bus has room again. */
            PUBLISHED,
            /** The message is from {@code PUBLISH}, and the program itself waits for {@link ToHome.Proceed}. */
            AWAITED,
            /** Nobody waits. The message is dropped if the bus has no room. */
            NOTIFICATION
        }
    }

    /**
     * Reports the commands that a program has run since its last report, for the statistics and the slow log of the
     * client's node.
     */
    record Calls(long id, List<EndedCall> calls) implements FromHome {}

    /** The program has sent many notifications, and waits for {@link ToHome.Proceed}. */
    record AwaitRoom(long id) implements FromHome {}

    /** The program has to write without a receipt, and waits for {@link ToHome.Waived}. */
    record Waive(long id) implements FromHome {}

    /** The last message about a program: its outcome, and the commands that were not reported yet. */
    record Ended(long id, List<EndedCall> calls, ProgramOutcome outcome) implements FromHome {}
}
