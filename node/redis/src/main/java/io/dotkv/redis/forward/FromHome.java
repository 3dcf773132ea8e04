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

        /** What waits until the client's node has room for further messages. */
        public enum Kind {
            /** The message is from {@code PUBLISH}. The program's reply waits until the bus has room again. */
            PUBLISHED,
            /** The message is from {@code PUBLISH}, and the program itself waits for {@link ToHome.Proceed}. */
            AWAITED,
            /** Nobody waits. The message is dropped if the bus has no room. */
            NOTIFICATION
        }
    }

    /** The commands of a long program that have ended since its last message. */
    record Calls(long id, List<EndedCall> calls) implements FromHome {}

    /** The last message of a program, with the rest of its commands. */
    record Ended(long id, List<EndedCall> calls, ProgramOutcome outcome) implements FromHome {}
}
