package io.dotkv.redis.keys;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.dotkv.bus.PeerBookmarks;
import io.dotkv.bus.PeerBookmarks.Cursor;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Glob;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.keys.KeyListing.KeyPage;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.KeyList.ListedKey;
import io.dotkv.replication.api.KeyPlace;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * {@code SCAN}. A cursor is a hash of the last key that was listed, with 53 bits so that it survives as a double. The
 * node remembers the keys of recent cursors, and asks the other nodes for a cursor that it does not know.
 *
 * <p>If no node knows the cursor, the node searches for a key with that hash: first from where the last scan with the
 * same prefix has stopped, and then from the start. One {@code SCAN} searches a limited number of keys, and returns the
 * same cursor without keys if the search has to go on. If the key was deleted, the scan begins again. So keys can be
 * listed twice, but none is missed.
 *
 * <p>A scan keeps its {@linkplain KeyPlace order}. The two orders have different hashes of a key. Nodes ask for a scan
 * by partition under the negated cursor, so no scan is told a key behind which it would miss others.
 *
 * <p>A scan of the shard port keeps the slots with which it has begun. They are part of its bookmarks, and of the hash.
 * A node without the bookmark goes on with all slots, from the start unless another node tells the key.
 *
 * <p>If a primary fails during the first round of a scan, redis-py keeps the first pages of the others, and asks only
 * new primaries. The slots of the failed one go to existing primaries, however. So a scan of some slots never ends at
 * its first page, and begins again at its second if the node has gained slots in between.
 */
final class CursorScan {

    private static final long BOOKMARK_BYTES = 4 << 20;
    private static final int SEARCHED_PAGES = 20;
    /** Changes the hash for a scan by partition. */
    private static final long BY_PARTITION = 0x15_5555_5555_5555L;

    /** A reserved cursor, under which the node remembers the key at which the latest scan of a prefix has stopped. */
    private static final long LAST_STOP = 0;

    private enum State {
        FOUND,
        /** A scan of some slots has listed its first page. */
        BEGUN,
        /** The same, and that page had all keys. */
        EXHAUSTED,
        SEARCHING_REST,
        SEARCHING_ALL;

        boolean isSearching() {
            return this == SEARCHING_REST || this == SEARCHING_ALL;
        }
    }

    private record Bookmark(State state, KeyPlace place, SlotSet slots) {
        Bookmark(State state, KeyPlace place) {
            this(state, place, SlotSet.ALL);
        }
    }

    private record Asked(KeyListing listing, long cursor, int count, Predicate<ListedKey> filter) {}

    private final Cache<Cursor, Bookmark> bookmarks = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(BOOKMARK_BYTES)
            .weigher((Cursor cursor, Bookmark bookmark) -> 256
                    + cursor.prefix().length()
                    + bookmark.place().after().length()
                    + (bookmark.slots().isAll() ? 0 : SlotSet.BYTES))
            .build();

    private final PeerBookmarks peers;

    CursorScan(PeerBookmarks peers) {
        this.peers = peers;
    }

    void addTo(CommandTable table) {
        peers.answerWith(this::tell);
        table.add(KeyspaceCommands.listing("scan", -2, (session, request, program) -> {
            Asked asked = read(session, request, program);
            SlotSet slots = session.share().scan();
            // No node gives a cursor with the highest bit, so a search for it would end at the start too.
            return asked.cursor() <= 0 ? list(asked, KeyPlace.START, slots, !slots.isAll()) : resume(asked);
        }));
    }

    private static Asked read(Session session, Request request, @Nullable Keyspace program) {
        long cursor = Argument.cursor(request.words().get(1));
        Bytes pattern = Bytes.utf8("*");
        long count = 10;
        Set<Kind> kinds = EnumSet.allOf(Kind.class);
        for (Iterator<Bytes> rest = request.after(1).iterator(); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "match" -> pattern = Argument.next(rest);
                case "count" -> count = Argument.integer(Argument.next(rest));
                case "type" -> kinds = kindsNamed(Argument.next(rest));
                default -> throw CommandException.syntax();
            }
            if (count < 1) {
                throw CommandException.syntax();
            }
        }
        return new Asked(
                KeyListing.around(session, pattern, program),
                cursor,
                (int) Math.min(count, KeyListing.MAX_PAGE_KEYS),
                filter(pattern, kinds));
    }

    private static Predicate<ListedKey> filter(Bytes pattern, Set<Kind> kinds) {
        return each -> !Collections.disjoint(kinds, each.kinds()) && Glob.matches(pattern, each.key());
    }

    private static Set<Kind> kindsNamed(Bytes word) {
        String name = Argument.option(word);
        Set<Kind> kinds = KeyListing.kindsNamed(name);
        CommandException.unless(
                !kinds.isEmpty() || name.equals("stream"), "ERR unknown type name '" + Argument.shown(word) + "'");
        return kinds;
    }

    private Optional<Bookmark> found(Cursor cursor) {
        return Optional.ofNullable(bookmarks.getIfPresent(cursor))
                .filter(bookmark -> !bookmark.state().isSearching());
    }

    private Optional<Bytes> tell(Cursor asked) {
        boolean isByPartition = asked.number() < 0;
        return found(new Cursor(asked.database(), asked.prefix(), isByPartition ? -asked.number() : asked.number()))
                .filter(bookmark -> bookmark.state() != State.EXHAUSTED)
                .map(Bookmark::place)
                .filter(place -> place.isByPartition() == isByPartition)
                .map(place -> DatabaseKeys.nameOf(place.after()));
    }

    /** Asks for both orders at once, so that a node which hangs delays neither. */
    private CompletionStage<Optional<KeyPlace>> askPeers(Asked asked) {
        CompletionStage<Optional<KeyPlace>> byKey = askPeers(asked, false);
        CompletionStage<Optional<KeyPlace>> byPartition = askPeers(asked, true);
        return byKey.applyToEither(byPartition, Function.identity())
                .thenCompose(first -> first.isPresent()
                        ? CompletableFuture.completedFuture(first)
                        : byKey.thenCombine(byPartition, (one, other) -> one.or(() -> other)));
    }

    private CompletionStage<Optional<KeyPlace>> askPeers(Asked asked, boolean isByPartition) {
        return peers.find(cursor(asked, isByPartition ? -asked.cursor() : asked.cursor()))
                .thenApply(told -> told.map(key -> asked.listing().behind(key, isByPartition)));
    }

    private CompletionStage<Reply> resume(Asked asked) {
        Cursor cursor = cursor(asked, asked.cursor());
        return found(cursor)
                .map(at -> goOn(asked, at))
                .orElseGet(() -> askPeers(asked)
                        .thenComposeAsync(
                                told -> told.isPresent() ? list(asked, told.get(), SlotSet.ALL, false) : search(asked),
                                asked.listing().session().scheduler()::execute));
    }

    private CompletionStage<Reply> search(Asked asked) {
        Bookmark known = bookmarks.getIfPresent(cursor(asked, asked.cursor()));
        Bookmark stop = bookmarks.getIfPresent(cursor(asked, LAST_STOP));
        return resume(
                asked,
                known != null ? known : stop != null ? stop : new Bookmark(State.SEARCHING_ALL, KeyPlace.START),
                SEARCHED_PAGES);
    }

    private CompletionStage<Reply> resume(Asked asked, Bookmark at, int pagesLeft) {
        if (!at.state().isSearching()) {
            return goOn(asked, at);
        } else if (pagesLeft == 0) {
            bookmarks.put(cursor(asked, asked.cursor()), at);
            return CompletableFuture.completedFuture(reply(asked.cursor(), List.of()));
        }
        return asked.listing()
                .page(at.place(), KeyListing.MAX_PAGE_KEYS)
                .thenCompose(page -> resume(asked, searched(asked, at, page), pagesLeft - 1));
    }

    private static Bookmark searched(Asked asked, Bookmark at, KeyPage page) {
        for (ListedKey each : page.keys()) {
            boolean isByPartition = numberOf(each.key(), true) == asked.cursor();
            if (isByPartition || numberOf(each.key(), false) == asked.cursor()) {
                return new Bookmark(State.FOUND, asked.listing().behind(each.key(), isByPartition));
            }
        }
        KeyPlace next = page.next();
        return next == null
                ? new Bookmark(at.state() == State.SEARCHING_REST ? State.SEARCHING_ALL : State.FOUND, KeyPlace.START)
                : new Bookmark(at.state(), next);
    }

    private CompletionStage<Reply> goOn(Asked asked, Bookmark at) {
        if (at.state() != State.FOUND) {
            SlotSet present = asked.listing().session().share().scan();
            if (!present.without(at.slots()).isEmpty()) {
                return list(asked, KeyPlace.START, at.slots().with(present), false);
            }
        }
        return at.state() == State.EXHAUSTED
                ? CompletableFuture.completedFuture(reply(0, List.of()))
                : list(asked, at.place(), at.slots(), false);
    }

    /** @param mayGainSlots whether the next page has to check that the node has no further slots */
    private CompletionStage<Reply> list(Asked asked, KeyPlace place, SlotSet slots, boolean mayGainSlots) {
        return asked.listing().withSlots(slots).page(place, asked.count()).thenApply(page -> {
            long next = 0;
            KeyPlace end = page.next();
            if (end != null) {
                next = remember(asked, new Bookmark(mayGainSlots ? State.BEGUN : State.FOUND, end, slots));
                bookmarks.put(cursor(asked, LAST_STOP), new Bookmark(State.SEARCHING_REST, end));
            } else if (mayGainSlots) {
                next = remember(asked, new Bookmark(State.EXHAUSTED, place, slots));
            }
            return reply(next, page.matching(asked.filter()));
        });
    }

    /** Returns the cursor of the bookmark. */
    private long remember(Asked asked, Bookmark at) {
        Bytes hashed = DatabaseKeys.nameOf(at.place().after());
        if (!at.slots().isAll()) {
            hashed = hashed.concat(Bytes.wrap(at.slots().toBytes()))
                    .concat(Bytes.utf8(at.state().name()));
        }
        long number = numberOf(hashed, at.place().isByPartition());
        bookmarks.put(cursor(asked, number), at);
        return number;
    }

    private static Cursor cursor(Asked asked, long number) {
        return new Cursor(asked.listing().database(), asked.listing().prefix(), number);
    }

    private static long numberOf(Bytes key, boolean isByPartition) {
        return Math.max(1, (Element.hashOf(key) >>> 10) ^ (isByPartition ? BY_PARTITION : 0));
    }

    private static Reply reply(long cursor, List<Bytes> keys) {
        return Reply.array(List.of(
                Reply.of(Argument.of(cursor)),
                Reply.array(keys.stream().map(Reply::of).toList())));
    }
}
