package io.dotkv.redis.transaction;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;

/** The keys that a session watches, with the versions that they had at {@code WATCH}. */
final class WatchedKeys {

    /** So many keys of a client are taken even if the watched keys of all clients have used up their memory. */
    private static final int GRANTED_KEYS = 1_024;

    /** The most for one client. {@code EXEC} can latch so many keys. */
    private static final long MAX_BYTES = 16 << 20;

    private static final int ANY_DATABASE = -1;

    private final LinkedHashMap<Key, Reply> versions = new LinkedHashMap<>();
    private final ByteBudget budget;
    private long heldBytes;
    private int database;

    /**
     * Whether a {@code WATCH} has failed, or was for another database than the keys that were watched already.
     * {@code EXEC} must then fail, since the keys are not guarded.
     */
    private boolean isBroken;

    private WatchedKeys(ByteBudget budget) {
        this.budget = budget;
    }

    static WatchedKeys of(Session session) {
        return session.state(WatchedKeys.class, () -> {
            WatchedKeys watched =
                    new WatchedKeys(session.databases().settings().memory().watchedKeys());
            session.onReset(watched::clear);
            return watched;
        });
    }

    /** The watched keys of a forwarded transaction. The client's node has checked their database. */
    static WatchedKeys forwarded(SequencedMap<Key, Reply> versions) {
        WatchedKeys watched = new WatchedKeys(new ByteBudget(0));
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
        long bytes = reserve(keys);
        Scope scope = new Scope(keys.stream().map(Key::bytes).toList(), true, false);
        return session.databases()
                .get(database)
                .run(
                        session.caller(),
                        scope,
                        keyspace -> versionsOf(keys, keyspace).thenApply(Reply::array))
                .thenApply(reply -> {
                    if (reply instanceof Reply.Failed) {
                        release(Math.min(bytes, heldBytes));
                    }
                    List<Reply> read = ((Reply.Items) Errors.orThrow(reply)).items();
                    for (int at = 0; at < keys.size(); at++) {
                        versions.put(keys.get(at), read.get(at));
                    }
                    isBroken = wasBroken;
                    return Reply.OK;
                });
    }

    private long reserve(List<Key> keys) {
        long bytes = keys.stream().mapToLong(ClientProgram::watchedBytes).sum();
        if (versions.size() + keys.size() <= GRANTED_KEYS) {
            budget.add(bytes);
        } else {
            CommandException.unless(
                    heldBytes + bytes <= MAX_BYTES,
                    "ERR the watched keys of a client take at most 16 MiB; watch one key that all writers change");
            CommandException.unless(
                    budget.tryTake(bytes),
                    "ERR the watched keys of all clients take at most " + (budget.maxBytes() >> 20)
                            + " MiB of a node; watch fewer keys, or raise --memory-mib");
        }
        heldBytes += bytes;
        return bytes;
    }

    void release() {
        release(heldBytes);
    }

    private void release(long bytes) {
        budget.release(bytes);
        heldBytes -= bytes;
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

    /**
     * Forgets the keys, and returns them. They keep their memory until the result is {@linkplain #release() released}.
     */
    WatchedKeys take() {
        WatchedKeys taken = new WatchedKeys(budget);
        taken.versions.putAll(versions);
        taken.database = database;
        taken.isBroken = isBroken;
        taken.heldBytes = heldBytes;
        heldBytes = 0;
        clear();
        return taken;
    }

    void clear() {
        versions.clear();
        release();
        isBroken = false;
    }
}
