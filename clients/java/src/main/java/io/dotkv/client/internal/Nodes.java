package io.dotkv.client.internal;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Endpoint;
import io.grpc.Channel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The nodes that a client calls. Unless a method says otherwise, it runs on the I/O thread. */
interface Nodes {
    /** At least one, the best first. Any thread. */
    List<Endpoint> inOrderFor(@Nullable ByteString key);

    /** The channel through which only the node that is meant can be reached. Any thread. */
    default Channel addressed(Endpoint endpoint, Channel channel) {
        return channel;
    }

    default void failed(CallFailed failure) {}

    default void start() {}

    default void stop() {}
}
