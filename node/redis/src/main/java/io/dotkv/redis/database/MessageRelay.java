package io.dotkv.redis.database;

import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import java.util.concurrent.CompletionStage;

/**
 * Passes the messages that a forwarded program publishes to the node of its client. That node publishes them, so they
 * keep their order among the other messages of that client. Any thread.
 */
public interface MessageRelay {

    /** Sends a message of {@code PUBLISH}. The stage completes when the program may send the next one. */
    CompletionStage<?> publish(Topic topic, Bytes payload);

    /** Sends a keyspace notification or a line of {@code MONITOR}. Drops it if the stream to that node is congested. */
    void offer(Topic topic, Bytes payload);

    /** Completes when that node has taken all messages so far, and has room for more. */
    CompletionStage<?> room();
}
