package io.dotkv.redis.keys;

import io.dotkv.commands.Glob;
import io.dotkv.commands.PackedItems;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.ReplyRoom;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.KeyList.ListedKey;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The commands on all keys of a database. Each command lists the keys, so its time grows with their number and it is
 * not atomic.
 */
public final class KeyspaceCommands {

    @FunctionalInterface
    interface Lister {
        /** @param program null outside of scripts and transactions */
        CompletionStage<Reply> run(Session session, Request request, @Nullable Keyspace program);
    }

    private KeyspaceCommands() {}

    static void addTo(CommandTable table) {
        KeyPicker picker = new KeyPicker();
        table.add(listing("keys", 2, KeyspaceCommands::keys));
        table.add(listing("dbsize", 1, (session, _, program) -> size(session, program)));
        table.add(listing("randomkey", 1, (session, _, program) -> picker.pick(session, program)));
    }

    static CommandSpec listing(String name, int arity, Lister lister) {
        Handler.Local alone = (session, request) -> lister.run(session, request, null);
        Handler.OnKeys nested = (session, request, keyspace) ->
                beforeListing(keyspace).thenCompose(_ -> lister.run(session, request, keyspace));
        return new CommandSpec(
                name, arity, Set.of(Flag.READONLY), KeyPositions.NONE, new Handler.TwoWays(alone, nested));
    }

    /**
     * Prepares a program to list keys. One that cannot name its uncommitted keys commits, so that the listing sees its
     * changes. A program in the database of the strict keys, the only kind that is {@linkplain Keyspace#isTentative
     * tentative}, is refused. It may use only one key, or the keys with one hash tag such as <code>{bank}</code>, and a
     * listing concerns all keys.
     */
    static CompletionStage<Void> beforeListing(Keyspace keyspace) {
        Errors.orThrow(keyspace.isTentative() ? Errors.crossSlot(keyspace.database()) : Reply.OK);
        keyspace.requireTimeToList();
        return keyspace.uncommittedKeys() == null ? keyspace.commitSoFar() : CompletableFuture.completedFuture(null);
    }

    private static CompletionStage<Reply> keys(Session session, Request request, @Nullable Keyspace program) {
        Bytes pattern = request.words().get(1);
        return names(
                KeyListing.around(session, pattern, program),
                each -> Glob.matches(pattern, each.key()),
                Long.MAX_VALUE);
    }

    private static CompletionStage<Reply> names(KeyListing listing, Predicate<ListedKey> filter, long most) {
        PackedItems found = new PackedItems();
        ReplyRoom room = listing.session().caller().room();
        ReplyRoom.Hold hold = room.hold();
        return listing.forEachWhile(page -> {
                    page.matching(filter).stream().limit(most - found.size()).forEach(key -> found.add(Reply.of(key)));
                    hold.resizeReply(found.sizeBytes());
                    return room.cover().thenApply(_ -> found.size() < most);
                })
                .whenComplete((_, _) -> hold.close())
                .thenApply(_ -> Reply.array(found));
    }

    /** {@code CLUSTER GETKEYSINSLOT}. */
    public static CompletionStage<Reply> keysInSlot(Session session, int slot, long most) {
        return session.share().covered().has(slot)
                ? names(inSlot(session, slot), _ -> true, most)
                : CompletableFuture.completedFuture(Reply.array(List.of()));
    }

    /** {@code CLUSTER COUNTKEYSINSLOT}. */
    public static CompletionStage<Reply> countInSlot(Session session, int slot) {
        return session.share().covered().has(slot)
                ? inSlot(session, slot).count().thenApply(keys -> Reply.of(keys.longValue()))
                : CompletableFuture.completedFuture(Reply.of(0));
    }

    private static KeyListing inSlot(Session session, int slot) {
        return KeyListing.all(session, session.database(), null).withSlots(SlotSet.range(slot, slot + 1));
    }

    private static CompletionStage<Reply> size(Session session, @Nullable Keyspace program) {
        return KeyListing.all(session, session.database(), program)
                .count()
                .thenApply(keys -> Reply.of(keys.longValue()));
    }
}
