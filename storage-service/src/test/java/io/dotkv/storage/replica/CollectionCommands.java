package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The commands on one collection at real replicas. It tells the history what each has done. */
final class CollectionCommands {

    static final Key KEY = Key.of("collection");

    private static final List<Kind> KINDS = List.of(Kind.SET, Kind.HASH, Kind.SORTED_SET, Kind.LIST);
    private static final Requests.Execute.Mode ANYWAY = new Requests.Execute.Mode(
                    Requests.Execute.Retries.ELSEWHERE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    final CollectionHistory history = new CollectionHistory();
    final Kind kind;
    private final RandomSource random;
    private final LongSupplier wallMillis;

    /** Long names cross the inline limit with few elements. */
    private final String padding;

    private final int names;
    private final Map<Dot, String> requestIds = new TreeMap<>();
    private int count;

    CollectionCommands(RandomSource random, LongSupplier wallMillis) {
        boolean hasShortNames = random.nextInt(10) == 0;
        this.random = random;
        this.wallMillis = wallMillis;
        this.kind = KINDS.get(random.nextInt(KINDS.size()));
        this.padding = " ".repeat(hasShortNames ? 0 : 3_000);
        this.names = hasShortNames ? 140 : 12;
    }

    /** One random command, and its change if it made one. */
    Optional<Delta> any(Peer peer) {
        return switch (random.nextInt(12)) {
            case 0 -> delete(peer);
            case 1, 2, 3 -> remove(peer, some(names));
            case 4, 5, 6 ->
                kind == Kind.HASH || kind == Kind.SORTED_SET ? increment(peer, some(1).getFirst()) : put(peer, some(1));
            default -> put(peer, some(names / 2));
        };
    }

    private List<String> some(int most) {
        return IntStream.rangeClosed(0, random.nextInt(most))
                .mapToObj(_ -> "e" + (kind == Kind.LIST ? ++count : random.nextInt(names)))
                .distinct()
                .toList();
    }

    private Optional<Delta> put(Peer peer, List<String> put) {
        long number = kind == Kind.HASH || kind == Kind.SORTED_SET ? 1_000L * ++count : 0;
        String verb = switch (kind) {
            case SET -> "sadd";
            case HASH -> "hset";
            case SORTED_SET -> "zadd";
            case LIST, STRING, STREAM -> random.nextInt(3) == 0 ? "lpush" : "rpush";
        };
        List<String> words = put.stream()
                .flatMap(name -> switch (kind) {
                    case HASH -> Stream.of(name + padding, "" + number);
                    case SORTED_SET -> Stream.of("" + number, name + padding);
                    case SET, LIST, STRING, STREAM -> Stream.of(name + padding);
                })
                .toList();
        return change(peer, verb, words, (done, execution) -> {
            put.forEach(name -> history.replaces(name, done));
            forEachNewLeaf(execution, (row, leaf) -> history.put(nameOf(List.of(leaf)), row, leaf, number));
        });
    }

    private Optional<Delta> increment(Peer peer, String name) {
        List<String> words = kind == Kind.HASH ? List.of(name + padding, "1") : List.of("1", name + padding);
        return change(
                peer,
                kind == Kind.HASH ? "hincrby" : "zincrby",
                words,
                (done, execution) ->
                        forEachNewLeaf(execution, (row, leaf) -> history.increment(name, row, leaf, done)));
    }

    /** Removes some elements, or pops as many of a list. */
    Optional<Delta> remove(Peer peer, List<String> removed) {
        if (kind == Kind.LIST) {
            return change(
                    peer,
                    random.nextInt(3) == 0 ? "rpop" : "lpop",
                    List.of("" + removed.size()),
                    (done, execution) -> history.ends(wordsOf(execution.reply())::contains, done));
        }
        // A removal of what the replica does not show removes nothing.
        List<String> shown = removed.stream().filter(read(peer)::containsKey).toList();
        String verb = kind == Kind.SET ? "srem" : kind == Kind.HASH ? "hdel" : "zrem";
        return change(
                peer,
                verb,
                removed.stream().map(name -> name + padding).toList(),
                (done, _) -> history.ends(shown::contains, done));
    }

    Optional<Delta> delete(Peer peer) {
        return change(peer, "del", List.of(), (done, _) -> history.ends(_ -> true, done));
    }

    /** Sets an expiry, or removes it for 0. */
    Optional<Delta> expire(Peer peer, int millis) {
        history.expires();
        return change(
                peer,
                millis == 0 ? "persist" : "pexpire",
                millis == 0 ? List.of() : List.of("" + millis),
                (_, _) -> {});
    }

    private Optional<Delta> change(
            Peer peer, String verb, List<String> words, BiConsumer<CollectionHistory.Done, Execution> record) {
        CollectionHistory.Sight before = sightOf(peer);
        Execution execution = run(peer, verb, words);
        Optional<Delta> delta = Optional.ofNullable(execution.delta());
        delta.ifPresent(made -> {
            requestIds.put(made.events().getFirst(), execution.requestId());
            List<Dot> events =
                    rowsOf(made).flatMap(part -> part.events().stream()).toList();
            Predicate<Dot> had = before.has().and(dot -> !events.contains(dot));
            record.accept(
                    new CollectionHistory.Done(new CollectionHistory.Sight(had, before.showsRows()), events),
                    execution);
        });
        return delta;
    }

    String requestIdOf(Delta delta) {
        return Objects.requireNonNull(requestIds.get(delta.events().getFirst()));
    }

    CollectionHistory.Sight sightOf(Peer peer) {
        List<Leaf> leaves = peer.present(KEY);
        Row live = new Row(leaves, Row.dotsOf(leaves)).liveAt(wallMillis.getAsLong());
        return new CollectionHistory.Sight(
                peer.replica::has, !LargeCollections.heads(live, kind).isEmpty());
    }

    private void forEachNewLeaf(Execution execution, BiConsumer<Key, Leaf> visitor) {
        rowsOf(Objects.requireNonNull(execution.delta()))
                .forEach(part -> part.leaves().stream()
                        .filter(leaf -> part.events().contains(leaf.dot()) && ElementLeaves.kindOf(leaf) == kind)
                        .filter(leaf -> !Marks.isRecord(leaf))
                        .forEach(leaf -> visitor.accept(part.key(), leaf)));
    }

    private static Stream<Delta> rowsOf(Delta delta) {
        return Stream.concat(delta.parts().stream(), Stream.of(delta));
    }

    /** What clients call the element with these leaves. */
    String nameOf(List<Leaf> leaves) {
        Element element = ElementLeaves.element(kind, leaves);
        return textOf(kind == Kind.LIST ? element.value() : element.name());
    }

    /** The elements in the order of the reply, with their numbers. The size must agree. */
    SequencedMap<String, Long> read(Peer peer) {
        List<String> words = wordsOf(
                switch (kind) {
                    case SET -> run(peer, "smembers", List.of()).reply();
                    case HASH -> run(peer, "hgetall", List.of()).reply();
                    case SORTED_SET ->
                        run(peer, "zrange", List.of("0", "-1", "withscores")).reply();
                    case LIST, STRING, STREAM ->
                        run(peer, "lrange", List.of("0", "-1")).reply();
                });
        int width = kind == Kind.HASH || kind == Kind.SORTED_SET ? 2 : 1;
        SequencedMap<String, Long> elements = new LinkedHashMap<>();
        Lists.partition(words, width)
                .forEach(one -> elements.put(one.getFirst(), width == 1 ? 0 : Long.parseLong(one.getLast())));
        String size = kind == Kind.SET ? "scard" : kind == Kind.HASH ? "hlen" : kind == Kind.LIST ? "llen" : "zcard";
        assertThat(run(peer, size, List.of()).reply())
                .as("the size of %s", words)
                .isEqualTo(Reply.of(elements.size()));
        assertThat(words).as("each element once").hasSize(width * elements.size());
        return elements;
    }

    private Execution run(Peer peer, String verb, List<String> words) {
        long nowMillis = wallMillis.getAsLong();
        // Clocks differ: a later write can have an earlier time.
        Supplier<HybridTime> time = () -> HybridTime.ofMillis(nowMillis + random.nextInt(50));
        Execution execution = peer.replica
                .commands()
                .run(
                        Command.of(
                                Verbs.named(verb),
                                KEY,
                                words.stream().map(Bytes::utf8).toArray(Bytes[]::new)),
                        new CommandRunner.Attempt(
                                new CommandId(random.nextLong(), random.nextLong()),
                                ANYWAY,
                                peer.actor(),
                                time,
                                nowMillis,
                                nowMillis,
                                true));
        assertThat(execution.reply()).isNotInstanceOf(Reply.Failed.class);
        return execution;
    }

    private static List<String> wordsOf(Reply reply) {
        return switch (reply) {
            case Reply.Items items ->
                items.items().stream().flatMap(item -> wordsOf(item).stream()).toList();
            case Reply.Bulk(Bytes bytes) -> List.of(textOf(bytes));
            case Reply.Real(double score) -> List.of(Long.toString((long) score));
            case Reply.Nil _, Reply.Int _, Reply.Status _, Reply.Failed _ -> List.of();
        };
    }

    private static String textOf(Bytes padded) {
        return new String(padded.array(), 0, Math.min(padded.length(), 12), StandardCharsets.US_ASCII).strip();
    }
}
