package io.dotkv.redis.keys;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The keys of a database that begin with a prefix, in an order that is the same on every node: by their bytes in an
 * available database, and by their groups in the strict one. A <i>group</i> is all keys with the same hash tag, or one
 * key without a tag.
 *
 * @param slots the keys of other slots are listed like those that Redis commands cannot see
 */
record KeyListing(Session session, int database, Bytes prefix, SlotSet slots) {

    static final int MAX_PAGE_KEYS = 1_000;

    /** Patterns are limited, because the time to match can grow with the key's length times the pattern's. */
    private static final int MAX_PATTERN_BYTES = 1_024;

    /** How long one command may list keys. */
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * @param kinds the Redis types of the key; empty if Redis commands cannot see the key, because its name is not
     *     valid for them, as a name that is too long, or because it holds no data of a Redis type
     */
    record Listed(Bytes key, Set<Kind> kinds) {}

    /** @param keys at least one, unless it is the last page */
    record KeyPage(List<Listed> keys, boolean isLast) {

        List<Bytes> matching(Predicate<Listed> filter) {
            return keys.stream()
                    .filter(each -> !each.kinds().isEmpty())
                    .filter(filter)
                    .map(Listed::key)
                    .toList();
        }

        List<Bytes> names() {
            return matching(_ -> true);
        }
    }

    static KeyListing all(Session session, int database) {
        return new KeyListing(session, database, Bytes.EMPTY, session.share().covered());
    }

    KeyListing withSlots(SlotSet others) {
        return new KeyListing(session, database, prefix, others);
    }

    /** Lists the keys that begin with the literal prefix of a pattern. They include all keys that match the pattern. */
    static KeyListing around(Session session, Bytes pattern) {
        CommandException.unless(pattern.length() <= MAX_PATTERN_BYTES, "ERR a pattern of keys has at most 1024 bytes");
        byte[] glob = pattern.array();
        ByteBuffer literal = ByteBuffer.allocate(glob.length);
        for (int at = 0; at < glob.length && "*?[".indexOf(glob[at]) < 0; at++) {
            literal.put(glob[glob[at] == '\\' && at + 1 < glob.length ? ++at : at]);
        }
        return new KeyListing(
                session,
                session.database(),
                Bytes.wrap(Arrays.copyOf(literal.array(), literal.position())),
                session.share().covered());
    }

    /** Passes all pages to the reader, one after the other. */
    CompletionStage<Void> forEach(Function<KeyPage, CompletionStage<?>> reader) {
        return readWhile(page -> reader.apply(page).thenApply(_ -> true));
    }

    private CompletionStage<Void> readWhile(Function<KeyPage, CompletionStage<Boolean>> reader) {
        Clock clock = session.databases().clock();
        long startNanos = clock.monotonicNanos();
        Bytes[] after = {Bytes.EMPTY};
        return Requester.repeat(() -> page(after[0], MAX_PAGE_KEYS).thenCompose(page -> {
            CommandException.unless(
                    clock.monotonicNanos() - startNanos < MAX_NANOS,
                    "ERR there are too many keys for one command: use SCAN");
            after[0] = page.isLast() ? Bytes.EMPTY : page.keys().getLast().key();
            return reader.apply(page).thenApply(goesOn -> goesOn && !page.isLast());
        }));
    }

    /**
     * Reads a page of about {@code count} keys. The strict database lists whole groups, and continues after the group
     * of {@code after}.
     *
     * @param after the last key of an earlier page; empty for the first
     */
    CompletionStage<KeyPage> page(Bytes after, int count) {
        Reading reading = new Reading(this, after, count);
        return Requester.repeat(() -> {
                    CommandException.unless(!session.isClosed(), "ERR the client has gone");
                    session.databases().requireOpen(session.caller(), database);
                    return (session.caller().isStrict(database) ? reading.strict() : reading.ordinary(database))
                            .thenApply(_ -> reading.keys.isEmpty() && !reading.token.isEmpty());
                })
                .thenApply(_ -> new KeyPage(
                        reading.keys.stream().map(this::hiddenIfForeign).toList(), reading.token.isEmpty()));
    }

    private Listed hiddenIfForeign(Listed listed) {
        return slots.hasKey(listed.key()) ? listed : new Listed(listed.key(), Set.of());
    }

    /** The first page. A listing of some slots goes on until a page has one of their keys, or is the last. */
    CompletionStage<KeyPage> firstWithNames(Runnable eachPage) {
        KeyPage[] last = {new KeyPage(List.of(), true)};
        return readWhile(page -> {
                    eachPage.run();
                    last[0] = page;
                    return CompletableFuture.completedFuture(
                            !slots.isAll() && page.names().isEmpty());
                })
                .thenApply(_ -> last[0]);
    }

    /**
     * The reading of one page. It may take several scans, because a scan of the replication layer can return no keys
     * although more keys follow.
     */
    private static final class Reading {
        private final Session session;
        private final Bytes prefix;
        private final Bytes after;
        private final int count;
        private final List<Listed> keys = new ArrayList<>();
        private String token = "";

        Reading(KeyListing listing, Bytes after, int count) {
            this.session = listing.session();
            this.prefix = listing.prefix();
            this.after = after;
            this.count = count;
        }

        CompletionStage<Void> ordinary(int database) {
            Operation.Scan scan = new Operation.Scan(
                    DatabaseKeys.stored(database, prefix),
                    Optional.of(token).filter(text -> !text.isEmpty()).map(PageToken::new),
                    token.isEmpty() ? count : MAX_PAGE_KEYS,
                    session.databases().settings().level(),
                    new Portion(Portion.USUAL_BYTES, Set.of()),
                    false,
                    session.databases().deadlineNanos(),
                    new ScanRange(
                            after.isEmpty() ? after : Range.above(DatabaseKeys.stored(database, after)),
                            Bytes.EMPTY,
                            false),
                    true,
                    true);
            return session.execute(scan).thenApply(Errors::orThrow).thenAccept(page -> {
                page.entries().forEach(entry -> keys.add(new Listed(DatabaseKeys.nameOf(entry.key()), kindsOf(entry))));
                token = page.next().map(PageToken::text).orElse("");
            });
        }

        CompletionStage<Void> strict() {
            StrictOperation.ScanGroups scan = new StrictOperation.ScanGroups(
                    prefix,
                    token,
                    KeySpace.groupOf(after),
                    token.isEmpty() ? count : MAX_PAGE_KEYS,
                    session.databases().deadlineNanos());
            return session.execute(scan).thenApply(Errors::orThrow).thenAccept(page -> {
                page.entries().forEach((key, entry) -> keys.add(new Listed(key, kindsOf(key, entry))));
                token = page.next().orElse("");
            });
        }
    }

    private static Set<Kind> kindsOf(Bytes key, Group.Entry entry) {
        Kind kind = MemoryValue.decode(entry.value(), 0, Bytes.EMPTY).kind();
        return kind != null && KeyNames.isValid(key) ? Set.of(kind) : Set.of();
    }

    private static Set<Kind> kindsOf(ScanPage.Entry entry) {
        Set<Kind> kinds = EnumSet.noneOf(Kind.class);
        if (!KeyNames.isValid(DatabaseKeys.nameOf(entry.key()))) {
            return kinds;
        } else if (!entry.values().isEmpty() || !entry.leftOut().isEmpty()) {
            kinds.add(Kind.STRING);
        }
        for (DataType type : entry.types()) {
            Kind kind = ElementLeaves.kindOf(type);
            if (kind != null) {
                kinds.add(kind);
            }
        }
        return kinds;
    }
}
