package io.dotkv.redis.pubsub;

import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Access.Role;
import java.util.Arrays;
import java.util.List;

/** A channel is checked like a key of the same name. A notification is checked like the key that it tells of. */
final class ChannelAccess {

    private static final List<Bytes> KEYSPACES = List.of(Bytes.utf8("__keyspace@0__:"), Bytes.utf8("__keyspace@1__:"));
    private static final List<Bytes> KEYEVENTS = List.of(Bytes.utf8("__keyevent@0__:"), Bytes.utf8("__keyevent@1__:"));

    private ChannelAccess() {}

    /** The channel with the events of a key. */
    static Bytes keyspace(int database, Bytes key) {
        return KEYSPACES.get(database).concat(key);
    }

    /** The channel with the keys of an event. */
    static Bytes keyevent(int database, Bytes event) {
        return KEYEVENTS.get(database).concat(event);
    }

    /** To subscribe to a channel, or to learn that others have. */
    static Access toListen(Bytes channel) {
        return isKeyevent(channel) ? Role.READ.anywhere() : Role.READ.on(guardedName(channel));
    }

    static Access toReceive(Bytes channel, Bytes payload) {
        return Role.READ.on(isKeyevent(channel) ? payload : guardedName(channel));
    }

    private static boolean isKeyevent(Bytes channel) {
        return channel.startsWith(KEYEVENTS.getFirst()) || channel.startsWith(KEYEVENTS.getLast());
    }

    private static Bytes guardedName(Bytes channel) {
        return channel.startsWith(KEYSPACES.getFirst()) || channel.startsWith(KEYSPACES.getLast())
                ? Bytes.wrap(
                        Arrays.copyOfRange(channel.array(), KEYSPACES.getFirst().length(), channel.length()))
                : channel;
    }
}
