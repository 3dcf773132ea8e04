package io.dotkv.redis.database;

import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import java.util.concurrent.CompletionStage;

/**
 * Takes the messages of a program that was forwarded here to the bus of its client's node. So they keep their order
 * among the other messages of that client. Any thread.
 */
public interface MessageRelay {

    /** Sends a message of {@code PUBLISH}. The stage completes when the program may send the next one. */
    CompletionStage<?> publish(Topic topic, Bytes payload);

    /** Sends a keyspace notification or a line of {@code MONITOR}, if there is room. */
    void offer(Topic topic, Bytes payload);
}
