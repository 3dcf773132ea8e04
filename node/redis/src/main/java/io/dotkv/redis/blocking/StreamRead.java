package io.dotkv.redis.blocking;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.PackedItems;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.stream.MissingGroup;
import io.dotkv.redis.stream.StreamRequest;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One {@code XREAD} or {@code XREADGROUP}. A command that blocks reads several times, until it finds entries. Each such
 * try reads all streams of the command. The first try replaces {@code $} by the stream's last id, so that later tries
 * find the entries that were added since.
 */
final class StreamRead implements Pop {

    private static final Bytes UNDELIVERED = Bytes.utf8(">");

    private final StreamRequest asked;
    private final List<Key> sources;

    /** The places of each stream in the command, which can name a stream twice. */
    private final ImmutableListMultimap<Key, Integer> placesOf;

    private volatile List<Bytes> ids;
    /** What {@code XREAD} has found in each stream, once it has entries for a small reply. */
    private volatile Map<Command, Reply> results = Map.of();

    StreamRead(StreamRequest asked) {
        this.asked = asked;
        this.ids = asked.ids();
        this.placesOf = Multimaps.index(places().iterator(), this::keyAt);
        this.sources = placesOf.keySet().asList();
    }

    boolean isOfGroup() {
        return asked.member() != null;
    }

    @Override
    public List<Key> sources() {
        return sources;
    }

    @Override
    public Command look(Key source) {
        StreamRequest.Member member = asked.member();
        return member == null
                ? new Command(
                        Verbs.XNEWS,
                        source,
                        placesOf.get(source).stream().map(ids::get).toList())
                : Command.of(Verbs.XREADY, source, member.group(), UNDELIVERED);
    }

    @Override
    public boolean takesTurns() {
        return false;
    }

    /**
     * Deleting a stream deletes its consumer groups, so {@code XREADGROUP} fails. {@code XREAD} instead waits for a new
     * stream under the key.
     */
    @Override
    public @Nullable Reply afterFailedLook(Key source, Reply error) {
        return asked.member() == null ? Pop.super.afterFailedLook(source, error) : explained(error, source);
    }

    @Override
    public Scope scopeOf(List<Key> ready) {
        return new Scope(sources.stream().map(Key::bytes).toList(), true, isOfGroup());
    }

    /**
     * There is nothing to undo if the client has gone before its reply, because a read removes no entries from a
     * stream. Entries that a consumer group has delivered stay pending in that group.
     */
    @Override
    public List<Command> undo(Reply reply) {
        return List.of();
    }

    @Override
    public CompletionStage<Reply> takeFrom(Session session, Key source, Keyspace keyspace) {
        return takeFromFirst(session, keyspace);
    }

    @Override
    public CompletionStage<Reply> takeFromFirst(Session session, Keyspace keyspace) {
        StreamRequest.Member member = asked.member();
        if (member == null) {
            return read(keyspace);
        } else if (ids.size() == 1) {
            return deliver(keyspace, member);
        }
        // Check all streams first: if one lacks the consumer group, no entries of the others may become pending.
        return keyspace.run(places().map(at -> Command.of(Verbs.XREADY, keyAt(at), member.group(), ids.get(at)))
                        .toList())
                .thenCompose(checks -> {
                    places().forEach(at -> Errors.orThrow(explained(checks.get(at), keyAt(at))));
                    return deliver(keyspace, member);
                });
    }

    /** Equal for the clients to which one read of this stream gives the same entries. */
    List<Command> readsOf(Key source) {
        return hasSeveralReads()
                ? placesOf.get(source).stream().map(this::readAt).toList()
                : List.of(readAt(0));
    }

    boolean hasSeveralReads() {
        return asked.keys().size() > 1;
    }

    boolean hasResults() {
        return !results.isEmpty();
    }

    /** The looks at those of its streams that another command has not read in the same way. */
    Stream<Command> looksBeside(StreamRead done) {
        return places().filter(at -> !done.results.containsKey(readAt(at))).map(this::lookAt);
    }

    /**
     * The reply from the results of another command. Null if it is large, or needs a read of its own.
     *
     * @param empty those of {@link #looksBeside} that have found nothing
     */
    @Nullable
    Reply replyFrom(StreamRead done, Set<Command> empty) {
        // Streams with one hash tag are read at one instant.
        boolean isIsolated = sources.size() > 1 && scopeOf(sources).groups().size() == 1;
        if (isIsolated && !sources.equals(done.sources)) {
            return null;
        }
        Found found = new Found();
        for (int at = 0; at < ids.size(); at++) {
            Reply result = done.results.get(readAt(at));
            if (result != null) {
                found.add(keyAt(at), result, false);
            } else if (isIsolated || !empty.contains(lookAt(at))) {
                return null;
            }
        }
        return found.isSmallReply() ? found.reply() : null;
    }

    private Command readAt(int place) {
        return Command.of(Verbs.XREAD, keyAt(place), ids.get(place), Argument.of(asked.count()));
    }

    private Command lookAt(int place) {
        return Command.of(Verbs.XNEWS, keyAt(place), ids.get(place));
    }

    private CompletionStage<Reply> read(Keyspace keyspace) {
        List<Command> reads = places().map(this::readAt).toList();
        return keyspace.require(reads).thenApply(replies -> {
            ids = replies.stream()
                    .map(reply -> ((Reply.Bulk) itemsOf(reply).getLast()).bytes())
                    .toList();
            Found found = new Found();
            places().forEach(at -> found.add(keyAt(at), replies.get(at), false));
            if (asked.blockMillis() >= 0) {
                results = found.isSmallReply()
                        ? places().collect(Collectors.toMap(reads::get, replies::get, (one, _) -> one))
                        : Map.of();
            }
            return found.reply();
        });
    }

    /**
     * Reads one stream after the other. Entries count as delivered once they are read, so they must not be lost when a
     * later stream exceeds the size of a reply or fails with {@code TRYAGAIN}.
     */
    private CompletionStage<Reply> deliver(Keyspace keyspace, StreamRequest.Member member) {
        Found found = new Found();
        Iterator<Integer> rest = places().iterator();
        return Requester.repeat(() -> {
                    int at = rest.next();
                    List<Bytes> words = List.of(
                            member.group(),
                            member.consumer(),
                            ids.get(at),
                            Argument.of(asked.count()),
                            Bytes.utf8("noack"));
                    return keyspace.run(new Command(
                                    Verbs.XREADGROUP, keyAt(at), member.acknowledges() ? words.subList(0, 4) : words))
                            .thenApply(reply -> {
                                // This stream may fail after others have delivered entries. If a fault has kept it from
                                // changing anything, reply with those entries. Any other error becomes the reply: the
                                // entries stay pending, so the client can still get them. With NOACK they are not
                                // pending and would be lost, so they are the reply after any error.
                                boolean endsEarly = member.acknowledges()
                                        ? Reply.hasCause(reply, Reply.Cause.NOT_APPLIED)
                                        : reply instanceof Reply.Failed;
                                if (endsEarly && !found.items.isEmpty()) {
                                    return false;
                                }
                                found.add(
                                        keyAt(at),
                                        Errors.orThrow(explained(reply, keyAt(at))),
                                        !ids.get(at).equals(UNDELIVERED));
                                return rest.hasNext() && found.items.sizeBytes() < Allowance.MAX_BYTES;
                            });
                })
                .thenApply(_ -> found.reply());
    }

    private Reply explained(Reply reply, Key key) {
        return MissingGroup.OF_READ.explain(
                reply, key, Objects.requireNonNull(asked.member()).group());
    }

    private Stream<Integer> places() {
        return IntStream.range(0, asked.keys().size()).boxed();
    }

    private Key keyAt(int place) {
        return asked.keys().get(place);
    }

    private static List<Reply> itemsOf(Reply reply) {
        return ((Reply.Items) reply).items();
    }

    /** The streams that were read so far, as keys and their entries for the reply. */
    private static final class Found {
        final PackedItems items = new PackedItems();

        void add(Key key, Reply ofVerb, boolean showsEmpty) {
            Reply entries = itemsOf(ofVerb).getFirst();
            if (showsEmpty || !itemsOf(entries).isEmpty()) {
                items.add(Reply.of(key.bytes()));
                items.add(entries);
            }
        }

        boolean isSmallReply() {
            return !items.isEmpty() && items.sizeBytes() <= ByteBudget.SMALL_BYTES;
        }

        Reply reply() {
            return items.isEmpty() ? Reply.NIL_ARRAY : new Reply.Items(Reply.Shape.PAIRED_MAP, items);
        }
    }
}
