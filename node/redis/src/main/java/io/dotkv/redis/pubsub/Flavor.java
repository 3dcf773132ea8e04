package io.dotkv.redis.pubsub;

import io.dotkv.bus.Topic;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.Space;
import io.dotkv.redis.database.Databases;
import io.dotkv.replication.api.Access;
import java.util.List;

/** The kinds of subscriptions, with the words of their commands and messages. */
enum Flavor {
    CHANNEL("", Space.CHANNEL),
    PATTERN("p", Space.PATTERN),
    SHARD("s", Space.SHARD_CHANNEL);

    final String subscribe;
    final String unsubscribe;
    final Space space;
    private final String message;

    Flavor(String letter, Space space) {
        this.subscribe = letter + "subscribe";
        this.unsubscribe = letter + "unsubscribe";
        this.message = letter + "message";
        this.space = space;
    }

    Topic topic(Bytes name) {
        if (name.length() > Topic.MAX_NAME_BYTES) {
            throw new CommandException(
                    "ERR a channel or pattern has at most " + Topic.MAX_NAME_BYTES + " bytes; use a shorter name");
        }
        return new Topic(space, name);
    }

    /** A pattern may match channels that its user may not read. Their messages are left out. */
    Access toListen(Databases databases, Bytes name) {
        return this == PATTERN ? Access.Role.READ.anywhere() : ChannelAccess.toListen(databases, name);
    }

    Reply message(Bytes subscribed, Bytes channel, Bytes payload) {
        return new Reply.Items(
                Reply.Shape.PUSH,
                this == PATTERN
                        ? List.of(Reply.text(message), Reply.of(subscribed), Reply.of(channel), Reply.of(payload))
                        : List.of(Reply.text(message), Reply.of(channel), Reply.of(payload)));
    }
}
