package io.dotkv.redis.keys;

import com.google.common.collect.ImmutableSet;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.KeyList;
import io.dotkv.replication.api.KeyList.ListedKey;
import io.dotkv.replication.api.KeyPlace;
import io.dotkv.replication.api.KeyQuery;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a database that begin with a prefix, in an order that is the same on every node: that of a
 * {@link KeyPlace} in an available database, and by their groups in the strict one. A <i>group</i> is all keys with the
 * same hash tag, or one key without a tag.
 *
 * @param slots the keys of other slots are listed like those that Redis commands cannot see
 * @param program the script or transaction that lists, and that sees its own changes; null outside of programs
 */
record KeyListing(
        Session session,
        int database,
        Bytes prefix,
        SlotSet slots,
        @Nullable Keyspace program) {

    static final int MAX_PAGE_KEYS = 1_000;

    private static final int COUNTED_PAGE_KEYS = 5_000;

    /**
     * Enough to name the longest key with each byte escaped. The time to match can grow with the key's length times the
     * pattern's.
     */
    private static final int MAX_PATTERN_BYTES = 8 << 10;

    /** How long one command may list keys. */
    private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * @param keys at least one, unless it is the last page or has counted some
     * @param counted the further keys of the page, which only a count leaves unnamed
     * @param next null for the last page
     */
    record KeyPage(
            List<ListedKey> keys, long counted, @Nullable KeyPlace next) {
        boolean isLast() {
            return next == null;
        }

        List<Bytes> matching(Predicate<ListedKey> filter) {
            return keys.stream()
                    .filter(each -> !each.kinds().isEmpty())
                    .filter(filter)
                    .map(ListedKey::key)
                    .toList();
        }

        List<Bytes> names() {
            return matching(_ -> true);
        }
    }

    private enum PageUse {
        REPLY,
        COUNT,
        DELETE
    }

    static KeyListing all(Session session, int database, @Nullable Keyspace program) {
        return new KeyListing(session, database, Bytes.EMPTY, session.share().covered(), program);
    }

    KeyListing withSlots(SlotSet others) {
        return new KeyListing(session, database, prefix, others, program);
    }

    /** Lists the keys that begin with the literal prefix of a pattern. They include all keys that match the pattern. */
    static KeyListing around(Session session, Bytes pattern, @Nullable Keyspace program) {
        CommandException.unless(pattern.length() <= MAX_PATTERN_BYTES, "ERR a pattern of keys has at most 8192 bytes");
        byte[] glob = pattern.array();
        ByteBuffer literal = ByteBuffer.allocate(glob.length);
        for (int at = 0; at < glob.length && "*?[".indexOf(glob[at]) < 0; at++) {
            literal.put(glob[glob[at] == '\\' && at + 1 < glob.length ? ++at : at]);
        }
        return new KeyListing(
                session,
                session.database(),
                Bytes.wrap(Arrays.copyOf(literal.array(), literal.position())),
                session.share().covered(),
                program);
    }

    /** Passes the pages to the reader, one after the other, until it gives false. */
    CompletionStage<Void> forEachWhile(Function<KeyPage, CompletionStage<Boolean>> reader) {
        return readWhile(false, reader);
    }

    /** The first page names its keys, so that a small database takes one round trip even if its replicas differ. */
    CompletionStage<Long> count() {
        AtomicLong keys = new AtomicLong();
        return readWhile(true, page -> {
                    keys.addAndGet(page.counted() + page.names().size());
                    return CompletableFuture.completedFuture(true);
                })
                .thenApply(_ -> keys.get());
    }

    private CompletionStage<Void> readWhile(boolean mayCount, Function<KeyPage, CompletionStage<Boolean>> reader) {
        Clock clock = session.databases().clock();
        long startNanos = clock.monotonicNanos();
        KeyPlace[] at = {KeyPlace.START};
        Supplier<Reading> next = () -> mayCount && !at[0].equals(KeyPlace.START)
                ? new Reading(this, at[0], COUNTED_PAGE_KEYS, PageUse.COUNT)
                : new Reading(this, at[0], MAX_PAGE_KEYS, PageUse.REPLY);
        return Requester.repeat(() -> read(next.get()).thenCompose(page -> {
            CommandException.unless(
                    clock.monotonicNanos() - startNanos < MAX_NANOS,
                    "ERR there are too many keys for one command: use SCAN");
            at[0] = Objects.requireNonNullElse(page.next(), KeyPlace.START);
            return reader.apply(page).thenApply(goesOn -> goesOn && !page.isLast());
        }));
    }

    /**
     * Reads a page of about {@code count} keys. The strict database lists whole groups, and continues after the group
     * of the place.
     */
    CompletionStage<KeyPage> page(KeyPlace from, int count) {
        return read(new Reading(this, from, count, PageUse.REPLY));
    }

    /** Reads a page in which the keys of a partition stay together. */
    CompletionStage<KeyPage> pageToDelete(KeyPlace from, int count) {
        return read(new Reading(this, from, count, PageUse.DELETE));
    }

    /** The place behind a name. */
    KeyPlace behind(Bytes name, boolean isByPartition) {
        return new KeyPlace(DatabaseKeys.stored(database, name), isByPartition);
    }

    private CompletionStage<KeyPage> read(Reading reading) {
        return Requester.repeat(() -> {
                    CommandException.unless(!session.isClosed(), "ERR the client has gone");
                    session.databases().requireOpen(session.caller(), database);
                    if (program != null) {
                        program.requireTimeToList();
                    }
                    return (session.caller().isStrict(database) ? reading.strict() : reading.ordinary())
                            .thenApply(_ -> reading.keys.isEmpty() && reading.counted == 0 && !reading.isLast);
                })
                .thenApply(_ -> new KeyPage(
                        slots.isAll()
                                ? reading.keys
                                : reading.keys.stream()
                                        .map(this::hiddenIfForeign)
                                        .toList(),
                        reading.counted,
                        reading.isLast ? null : reading.at));
    }

    /** The names of this listing that its program has changed without a commit. */
    private ImmutableSet<Bytes> uncommitted() {
        List<Key> changed = program == null || program.database() != database ? null : program.uncommittedKeys();
        return changed == null
                ? ImmutableSet.of()
                : changed.stream()
                        .map(DatabaseKeys::nameOf)
                        .filter(name -> name.startsWith(prefix) && KeyNames.isValid(name))
                        .collect(ImmutableSet.toImmutableSet());
    }

    private ListedKey hiddenIfForeign(ListedKey listed) {
        return slots.hasKey(listed.key()) ? listed : new ListedKey(listed.key(), Set.of());
    }

    /** The first page. A listing of some slots goes on until a page has one of their keys, or is the last. */
    CompletionStage<KeyPage> firstWithNames() {
        KeyPage[] last = {new KeyPage(List.of(), 0, null)};
        return readWhile(false, page -> {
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
        private final KeyListing listing;
        private final Session session;
        private final PageUse use;
        private final List<ListedKey> keys = new ArrayList<>();
        private KeyPlace at;
        private int count;
        private long counted;
        private boolean isLast;
        private String token = "";

        Reading(KeyListing listing, KeyPlace from, int count, PageUse use) {
            this.listing = listing;
            this.session = listing.session();
            this.at = from;
            this.count = count;
            this.use = use;
        }

        CompletionStage<Void> ordinary() {
            ImmutableSet<Bytes> uncommitted = listing.uncommitted();
            Operation.Scan scan = new Operation.Scan(
                    DatabaseKeys.stored(listing.database, listing.prefix),
                    Optional.empty(),
                    count,
                    session.databases().settings().level(),
                    Portion.WHOLE,
                    false,
                    session.databases().deadlineNanos(),
                    ScanRange.ALL,
                    true,
                    new KeyQuery(
                            at,
                            listing.slots.isAll() ? null : listing.slots::has,
                            use == PageUse.COUNT,
                            uncommitted.stream()
                                    .map(name -> DatabaseKeys.stored(listing.database, new Key(name)))
                                    .toList()));
            return session.execute(scan)
                    .thenApply(Errors::orThrow)
                    .thenCompose(page -> withoutExpired(page.listed()))
                    .thenCompose(page -> asProgramSees(page, uncommitted))
                    .thenAccept(this::take);
        }

        /** Asks the program for the types of the keys that it has changed. A delete needs no answer. */
        private CompletionStage<KeyList> asProgramSees(KeyList page, Set<Bytes> uncommitted) {
            if (listing.program == null || uncommitted.isEmpty() || use == PageUse.DELETE) {
                return CompletableFuture.completedFuture(page);
            }
            List<Bytes> asked = page.keys().stream()
                    .map(ListedKey::key)
                    .filter(uncommitted::contains)
                    .toList();
            return listing.program
                    .require(EachKeyCommands.each(Verbs.TYPE, asked))
                    .thenApply(types -> {
                        Iterator<Reply> rest = types.iterator();
                        List<ListedKey> seen = new ArrayList<>();
                        for (ListedKey each : page.keys()) {
                            if (!uncommitted.contains(each.key())) {
                                seen.add(each);
                            } else if (rest.next() instanceof Reply.Status(String type)
                                    && !kindsNamed(type).isEmpty()) {
                                seen.add(new ListedKey(each.key(), kindsNamed(type)));
                            }
                        }
                        return new KeyList(seen, page.counted(), page.next());
                    });
        }

        /** Asks the homes about the keys that may have expired. A delete needs no answer. */
        private CompletionStage<KeyList> withoutExpired(KeyList page) {
            List<Command> questions = page.keys().stream()
                    .filter(each -> each.mayHaveExpired() && use != PageUse.DELETE && listing.slots.hasKey(each.key()))
                    .map(each -> Command.of(Verbs.LISTED, new Key(each.key())))
                    .toList();
            if (questions.isEmpty()) {
                return CompletableFuture.completedFuture(page);
            }
            Database database = session.databases().get(listing.database);
            Set<Bytes> expired = new LinkedHashSet<>();
            int[] next = {0};
            return Requester.repeat(() -> database.run(
                                    session.caller(),
                                    questions.subList(next[0], Database.endOfCall(questions, next[0])))
                            .thenApply(answers -> {
                                for (Executed answer : answers) {
                                    Bytes name = questions.get(next[0]++).key().bytes();
                                    if (Errors.orThrow(answer.reply()).equals(Reply.of(false))) {
                                        expired.add(name);
                                    }
                                }
                                return next[0] < questions.size();
                            }))
                    .thenApply(_ -> new KeyList(
                            page.keys().stream()
                                    .filter(each -> !expired.contains(each.key()))
                                    .toList(),
                            page.counted(),
                            page.next()));
        }

        /** A page is sorted, so that a database which fits into one is listed in the order of its keys. */
        private void take(KeyList page) {
            keys.addAll(page.keys());
            counted = page.counted();
            isLast = page.next() == null;
            at = Objects.requireNonNullElse(page.next(), at);
            count = Math.max(count, MAX_PAGE_KEYS);
            if (use == PageUse.REPLY) {
                endAtLastKey();
                keys.sort(Comparator.comparing(ListedKey::key));
            }
        }

        /** A node that searches for a cursor finds only keys that are listed. */
        private void endAtLastKey() {
            if (!keys.isEmpty()) {
                at = at.behind(
                        DatabaseKeys.stored(listing.database, keys.getLast().key()));
            }
        }

        CompletionStage<Void> strict() {
            StrictOperation.ScanGroups scan = new StrictOperation.ScanGroups(
                    listing.prefix,
                    token,
                    KeySpace.groupOf(DatabaseKeys.nameOf(at.after())),
                    token.isEmpty() ? Math.min(count, MAX_PAGE_KEYS) : MAX_PAGE_KEYS,
                    session.databases().deadlineNanos());
            return session.execute(scan).thenApply(Errors::orThrow).thenAccept(page -> {
                page.entries().forEach((key, entry) -> keys.add(new ListedKey(key, kindsOf(key, entry))));
                token = page.next().orElse("");
                isLast = token.isEmpty();
                endAtLastKey();
            });
        }
    }

    /** The kinds for which {@code TYPE} gives this name. */
    static Set<Kind> kindsNamed(String type) {
        Set<Kind> kinds = EnumSet.allOf(Kind.class);
        kinds.removeIf(kind -> !kind.typeName().equals(type));
        return kinds;
    }

    private static Set<Kind> kindsOf(Bytes key, Group.Entry entry) {
        Kind kind = MemoryValue.decode(entry.value(), 0, Bytes.EMPTY).kind();
        return kind != null && KeyNames.isValid(key) ? Set.of(kind) : Set.of();
    }
}
