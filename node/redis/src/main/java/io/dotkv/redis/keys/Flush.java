package io.dotkv.redis.keys;

import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.redis.Request;
import io.dotkv.redis.blocking.PendingPops;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.KeyProgram;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.keys.KeyListing.KeyPage;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.KeyPlace;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.storage.api.FewKeys;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code FLUSHDB} or {@code FLUSHALL}. Each key's home runs a {@code DEL} of it, so all that
 * holds for a {@code DEL} holds for a flush. One round trip finds the keys of all small databases. The others are
 * listed by {@linkplain HomeFlush their homes}, or page by page here where the homes cannot do that.
 *
 * <p>Inside a program, the keys of the program's database are deleted as a part of that program. A separate delete
 * would wait for the latches that the program itself holds.
 */
final class Flush {

    private static final int FIRST_PAGE_KEYS = 64;

    private final Session session;
    private final Request request;
    private final @Nullable Keyspace outer;
    private final @Nullable PendingPops pops;

    /** The names that the program had changed without a commit when the flush began. */
    private final List<Key> unlisted;

    private boolean isBegun;

    private Flush(Session session, Request request, @Nullable Keyspace outer, @Nullable PendingPops pops) {
        this.session = session;
        this.request = request;
        this.outer = outer;
        this.pops = pops;
        this.unlisted = outer == null ? List.of() : Objects.requireNonNullElse(outer.uncommittedKeys(), List.of());
    }

    static void addTo(CommandTable table, @Nullable PendingPops pops) {
        table.add(command("flushdb", pops, session -> List.of(session.database())), StepEvents.NONE);
        table.add(command("flushall", pops, session -> session.databases().numbers()), StepEvents.NONE);
    }

    private static CommandSpec command(
            String name, @Nullable PendingPops pops, Function<Session, List<Integer>> databases) {
        Handler.Local alone =
                (session, request) -> new Flush(session, request, null, pops).run(databases.apply(session));
        Handler.OnKeys nested = (session, request, keyspace) -> KeyspaceCommands.beforeListing(keyspace)
                .thenCompose(_ -> new Flush(session, request, keyspace, pops).run(databases.apply(session)));
        return new CommandSpec(name, -1, Set.of(Flag.WRITE), KeyPositions.NONE, new Handler.TwoWays(alone, nested));
    }

    /** A program commits before it deletes keys of other databases, because those deletes cannot be undone with it. */
    private CompletionStage<FewKeys> commitIfNeeded(List<Integer> databases, FewKeys few) {
        for (int database : databases) {
            List<Key> keys = few.byDatabase().get(storedNumber(database));
            if (outer != null && database != outer.database() && (keys == null || !keys.isEmpty())) {
                return outer.commitSoFar().thenApply(_ -> few);
            }
        }
        return CompletableFuture.completedFuture(few);
    }

    private CompletionStage<Reply> run(List<Integer> databases) {
        List<String> options = request.after(0).stream().map(Argument::option).toList();
        if (options.size() > 1 || !List.of("sync", "async").containsAll(options)) {
            throw CommandException.syntax();
        }
        databases.forEach(database -> session.databases().requireOpen(session.caller(), database));
        return inTurn(
                        databases,
                        database -> session.caller().require(Access.Role.READ_WRITE, database, List.of(Bytes.EMPTY)))
                .thenCompose(_ -> emptyAll(databases))
                .handle((_, thrown) ->
                        thrown == null ? Reply.OK : isBegun ? Errors.partly(Errors.of(thrown)) : Errors.of(thrown));
    }

    /** Small databases come first, because their lists would grow stale while a large one is emptied. */
    private CompletionStage<?> emptyAll(List<Integer> databases) {
        return session.execute(new ListFewKeys(
                        databases.stream().map(this::storedNumber).toList(),
                        session.databases().settings().level(),
                        session.databases().deadlineNanos()))
                .thenApply(Errors::orThrow)
                .thenCompose(few -> commitIfNeeded(databases, few))
                .thenCompose(few -> {
                    Predicate<Integer> isSmall = database -> few.byDatabase().containsKey(storedNumber(database));
                    return inTurn(databases.stream().filter(isSmall).toList(), database -> empty(database, few))
                            .thenCompose(_ -> emptyLarge(
                                    databases.stream().filter(isSmall.negate()).toList()));
                });
    }

    /**
     * No page lists a queue whose elements are all in pending pops. Such pops are ended before the pages, or they could
     * be undone behind the listing, and after the pages, because more may have begun.
     */
    private CompletionStage<?> emptyLarge(List<Integer> databases) {
        List<Integer> available = databases.stream()
                .filter(database -> !session.caller().isStrict(database))
                .toList();
        return endPops(available)
                .thenCompose(_ -> inTurn(databases, this::emptyAtHomesOrByPages))
                .thenCompose(_ -> endPops(available));
    }

    private CompletionStage<?> endPops(List<Integer> databases) {
        return pops == null || databases.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : session.caller()
                        .onScheduler(pops.all().toCompletableFuture())
                        .thenCompose(all -> inTurn(databases, database -> endPops(database, all)));
    }

    private CompletionStage<?> endPops(int database, List<PopRow> all) {
        SlotSet slots = session.share().covered();
        List<Command> ends = all.stream()
                .filter(pop -> !pop.outlivesQueue() && DatabaseKeys.databaseOf(pop.owner()) == database)
                .map(pop -> PendingPop.done(pop.token(), new Key(DatabaseKeys.nameOf(pop.owner()))))
                .filter(end -> slots.hasKey(end.key().bytes()))
                .toList();
        return send(database, ends, Lists.transform(ends, end -> end.key().bytes()));
    }

    private static CompletionStage<?> inTurn(List<Integer> databases, IntFunction<CompletionStage<?>> step) {
        CompletionStage<?> done = CompletableFuture.completedFuture(null);
        for (int database : databases) {
            done = done.thenCompose(_ -> step.apply(database));
        }
        return done;
    }

    private int storedNumber(int database) {
        return session.caller().isStrict(database) ? FewKeys.STRICT : database;
    }

    private CompletionStage<?> empty(int database, FewKeys few) {
        List<Key> keys = Objects.requireNonNull(few.byDatabase().get(storedNumber(database)));
        session.databases().requireOpen(session.caller(), database);
        SlotSet slots = session.share().covered();
        List<Key> own = outer != null && outer.database() == database ? unlisted : List.of();
        List<Bytes> names = Stream.concat(keys.stream(), own.stream())
                .map(DatabaseKeys::nameOf)
                .distinct()
                .filter(KeyNames::isValid)
                .filter(slots::hasKey)
                .toList();
        return delete(database, names, names);
    }

    /**
     * While a replica is away, no database is known to be small, so a short first page finds those. A limit of a user's
     * rate counts each delete, and so needs the pages.
     */
    private CompletionStage<?> emptyAtHomesOrByPages(int database) {
        Requester caller = session.caller();
        if (outer != null
                || caller.isStrict(database)
                || caller.hasRateLimit()
                || !session.share().covered().isAll()) {
            return emptyByPages(database);
        }
        return KeyListing.all(session, database, null)
                .pageToDelete(KeyPlace.START, FIRST_PAGE_KEYS)
                .thenCompose(page -> page.isLast()
                        ? delete(database, page.names(), page.names()).thenApply(_ -> true)
                        : new HomeFlush(session, database, () -> isBegun = true).run())
                .thenCompose(isEmpty -> isEmpty
                        ? CompletableFuture.completedFuture(true)
                        : emptyByPages(database).thenApply(_ -> true));
    }

    /**
     * Lists the next page while it deletes the present one. It has no limit of time, which would leave a large database
     * half flushed.
     */
    private CompletionStage<?> emptyByPages(int database) {
        KeyListing listing = KeyListing.all(session, database, outer);
        KeyPage[] listed = {new KeyPage(List.of(), 0, KeyPlace.START)};
        return Requester.repeat(() -> {
            KeyPage page = listed[0];
            KeyPlace next = page.next();
            CommandException.unless(!session.isClosed(), "ERR the client has gone");
            if (next == null) {
                return delete(database, page.names(), page.names()).thenApply(_ -> false);
            }
            return deletePage(database, page.names())
                    .thenCombine(listing.pageToDelete(next, KeyListing.MAX_PAGE_KEYS), (_, following) -> {
                        listed[0] = following;
                        return true;
                    });
        });
    }

    /**
     * Sends the calls of a page side by side where it can, so that they share their syncs. Such a call names only one
     * key in its scope, and so takes no latch for a hash tag.
     */
    private CompletionStage<?> deletePage(int database, List<Bytes> names) {
        if (outer != null || session.caller().isStrict(database)) {
            return delete(database, names, names);
        }
        return CompletableFuture.allOf(Lists.partition(names, RunCommands.MAX_COMMANDS).stream()
                .map(call -> delete(database, call, call.subList(0, 1)).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<?> delete(int database, List<Bytes> names, List<Bytes> scope) {
        return send(database, EachKeyCommands.each(Verbs.DEL, names), scope);
    }

    private CompletionStage<?> send(int database, List<Command> commands, List<Bytes> scope) {
        if (outer != null) {
            outer.requireTimeToList();
        }
        if (commands.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        isBegun = true;

        KeyProgram delete = keyspace -> {
            keyspace.stepsOf(request.name());
            return keyspace.require(commands).thenApply(_ -> Reply.OK);
        };
        return outer != null && outer.database() == database
                ? delete.run(outer)
                : session.databases()
                        .get(database)
                        .run(session.caller(), new Scope(scope, true, true), delete)
                        .thenApply(Errors::orThrow);
    }
}
