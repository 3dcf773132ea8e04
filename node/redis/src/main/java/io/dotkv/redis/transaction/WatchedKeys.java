package io.dotkv.redis.transaction;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;

/** The keys that a session watches, with the versions that they had at {@code WATCH}. */
final class WatchedKeys {

    private static final int MAX_KEYS = 1_024;
    private static final int ANY_DATABASE = -1;

    private final LinkedHashMap<Key, Reply> versions = new LinkedHashMap<>();
    private int database;

    /**
     * Whether a {@code WATCH} has failed, or was for another database than the keys that were watched already.
     * {@code EXEC} must then fail, since the keys are not guarded.
     */
    private boolean isBroken;

    static WatchedKeys of(Session session) {
        return session.state(WatchedKeys.class, () -> {
            WatchedKeys watched = new WatchedKeys();
            session.onReset(watched::clear);
            return watched;
        });
    }

    /** The watched keys of a forwarded transaction. The client's node has checked their database. */
    static WatchedKeys forwarded(SequencedMap<Key, Reply> versions) {
        WatchedKeys watched = new WatchedKeys();
        watched.versions.putAll(versions);
        watched.database = ANY_DATABASE;
        return watched;
    }

    CompletionStage<Reply> watch(Session session, List<Bytes> names) {
        boolean wasBroken = !canHoldIn(session.database());
        isBroken = true;
        database = session.database();
        List<Key> keys = names.stream()
                .map(KeyNames::keyOf)
                .distinct()
                .filter(key -> !versions.containsKey(key))
                .toList();
        CommandException.unless(
                versions.size() + keys.size() <= MAX_KEYS,
                "ERR a client watches at most 1024 keys; use a script, or watch one key that all writers change");
        Scope scope = new Scope(keys.stream().map(Key::bytes).toList(), true, false);
        return session.databases()
                .get(database)
                .run(
                        session.caller(),
                        scope,
                        keyspace -> versionsOf(keys, keyspace).thenApply(Reply::array))
                .thenApply(reply -> {
                    List<Reply> read = ((Reply.Items) Errors.orThrow(reply)).items();
                    for (int at = 0; at < keys.size(); at++) {
                        versions.put(keys.get(at), read.get(at));
                    }
                    isBroken = wasBroken;
                    return Reply.OK;
                });
    }

    boolean canHoldIn(int number) {
        return !isBroken && (versions.isEmpty() || database == number || database == ANY_DATABASE);
    }

    SequencedMap<Key, Reply> versions() {
        return versions;
    }

    List<Key> keys() {
        return List.copyOf(versions.sequencedKeySet());
    }

    CompletionStage<Boolean> areUnchanged(Keyspace keyspace) {
        return versionsOf(keys(), keyspace).thenApply(now -> now.equals(List.copyOf(versions.sequencedValues())));
    }

    private static CompletionStage<List<Reply>> versionsOf(List<Key> keys, Keyspace keyspace) {
        return keyspace.require(keys.stream()
                .map(key -> new Command(Verbs.VERSION, key, List.of()))
                .toList());
    }

    /** Forgets the keys, and returns them. */
    WatchedKeys take() {
        WatchedKeys taken = new WatchedKeys();
        taken.versions.putAll(versions);
        taken.database = database;
        taken.isBroken = isBroken;
        clear();
        return taken;
    }

    void clear() {
        versions.clear();
        isBroken = false;
    }
}
