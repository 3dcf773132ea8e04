package io.dotkv.redis.pubsub;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Databases;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Access.Role;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A channel is checked like a key of the same name. A notification is checked like the key that it tells of. */
final class ChannelAccess {
    private static final Bytes NOTIFICATIONS = Bytes.utf8("__key");

    private static final List<Bytes> KEYSPACES = prefixes("keyspace");
    private static final List<Bytes> KEYEVENTS = prefixes("keyevent");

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
    static Access toListen(Databases databases, Bytes channel) {
        return databaseOf(channel, KEYEVENTS) >= 0 ? Role.READ.anywhere() : toReceive(databases, channel, Bytes.EMPTY);
    }

    static Access toReceive(Databases databases, Bytes channel, Bytes payload) {
        NotifiedKey key = keyOf(channel, payload);
        return key == null
                ? Role.READ.on(channel)
                : Role.READ.on(key.database == databases.strictNumber() ? 0 : key.database, key.name);
    }

    /** False for a notification about a key of another slot. */
    static boolean isWithin(SlotSet slots, Bytes channel, Bytes payload) {
        NotifiedKey key = slots.isAll() ? null : keyOf(channel, payload);
        return key == null || slots.hasKey(key.name);
    }

    private record NotifiedKey(int database, Bytes name) {}

    /** Null if the message is no notification. */
    private static @Nullable NotifiedKey keyOf(Bytes channel, Bytes payload) {
        int database = databaseOf(channel, KEYEVENTS);
        if (database >= 0) {
            return new NotifiedKey(database, payload);
        }
        database = databaseOf(channel, KEYSPACES);
        if (database < 0) {
            return null;
        }
        int from = KEYSPACES.get(database).length();
        return new NotifiedKey(database, Bytes.wrap(Arrays.copyOfRange(channel.array(), from, channel.length())));
    }

    /** Negative if the channel has none of the prefixes. */
    private static int databaseOf(Bytes channel, List<Bytes> prefixes) {
        return channel.startsWith(NOTIFICATIONS) ? Iterables.indexOf(prefixes, channel::startsWith) : -1;
    }

    private static List<Bytes> prefixes(String word) {
        return IntStream.range(0, DatabaseKeys.COUNT)
                .mapToObj(database -> Bytes.utf8("__" + word + "@" + database + "__:"))
                .toList();
    }
}
