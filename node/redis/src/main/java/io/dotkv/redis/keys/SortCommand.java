package io.dotkv.redis.keys;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.EventClass;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.ReplyRoom;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.StepEvents;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * {@code SORT} and {@code SORT_RO}. They sort in memory, which their client reserves. Text is ordered by its bytes.
 */
final class SortCommand {

    private static final Bytes SELF = Bytes.utf8("#");

    /** What an element, or the lookup of a pattern for it, takes beside its bytes. */
    private static final int ITEM_BYTES = 128;

    private static final long LEAST_BYTES = 48 << 20;

    /** A sort of this much takes about a second, in which its thread serves no other client. */
    private static final long MOST_BYTES = 192 << 20;

    private final Keyspace keyspace;
    private final ReplyRoom room;
    private final ReplyRoom.Hold hold;
    private final long maxBytes;
    private final List<Bytes> gets = new ArrayList<>();
    private Bytes by = SELF;
    private boolean sorts = true;
    private boolean isDescending;
    private boolean isAlphabetic;
    private long offset;
    private long count = -1;
    private @Nullable Key store;

    private record Weighed(
            Bytes element, double score, @Nullable Bytes text) {}

    private SortCommand(Session session, Keyspace keyspace) {
        this.keyspace = keyspace;
        this.room = session.caller().room();
        this.hold = room.hold();
        this.maxBytes =
                Math.clamp(session.databases().settings().memory().replies().maxBytes(), LEAST_BYTES, MOST_BYTES);
    }

    static void addTo(CommandTable table) {
        table.add(
                CommandSpec.program(
                        "sort",
                        -2,
                        KeyPositions.firstAndStored(2),
                        (session, request, keyspace) -> new SortCommand(session, keyspace).start(request, true),
                        Flag.WRITE),
                StepEvents.storing(EventClass.LIST, "sortstore"));
        table.add(CommandSpec.program(
                "sort_ro",
                -2,
                KeyPositions.FIRST,
                (session, request, keyspace) -> new SortCommand(session, keyspace).start(request, false),
                Flag.READONLY));
    }

    private void readOptions(Iterator<Bytes> rest, boolean mayStore) {
        while (rest.hasNext()) {
            switch (Argument.option(rest.next())) {
                case "asc" -> isDescending = false;
                case "desc" -> isDescending = true;
                case "alpha" -> isAlphabetic = true;
                case "get" -> gets.add(Argument.next(rest));
                case "by" -> {
                    by = Argument.next(rest);
                    sorts &= textOf(by).contains("*");
                }
                case "limit" -> {
                    List<Bytes> both = List.of(Argument.next(rest), Argument.next(rest));
                    offset = Math.max(0, Argument.integer(both.getFirst()));
                    count = Argument.integer(both.getLast());
                }
                case String option
                when option.equals("store") && mayStore -> store = KeyNames.keyOf(Argument.next(rest));
                default -> throw CommandException.syntax();
            }
        }
    }

    private CompletionStage<Reply> start(Request request, boolean mayStore) {
        return CompletableFuture.completedFuture(request)
                .thenCompose(_ -> run(request, mayStore))
                .whenComplete((_, _) -> hold.close());
    }

    private CompletionStage<Reply> run(Request request, boolean mayStore) {
        readOptions(request.after(1).iterator(), mayStore);
        return Described.all(KeyPositions.FIRST.in(request), keyspace)
                .thenCompose(one -> elementsOf(one.getFirst()))
                .thenCompose(this::sorted)
                .thenCompose(all -> lookUp(
                        all.stream()
                                .skip(offset)
                                .limit(count < 0 ? Long.MAX_VALUE : count)
                                .toList(),
                        gets.isEmpty() ? List.of(SELF) : gets))
                .thenCompose(found -> store == null
                        ? CompletableFuture.completedFuture(replyOf(found))
                        : new Destination(keyspace, store, Kind.LIST, 0)
                                .finish(found.stream()
                                        .map(one -> Element.field(
                                                Bytes.EMPTY,
                                                one instanceof Reply.Bulk(Bytes value) ? value : Bytes.EMPTY))
                                        .toList()));
    }

    private Reply replyOf(List<Reply> found) {
        Reply reply = Reply.array(found);
        hold.resizeReply(Reply.weightBytes(reply));
        return reply;
    }

    private long bounded(long bytes) {
        if (bytes > maxBytes) {
            throw new CommandException("ERR sorting needs more than the " + (maxBytes >> 20)
                    + " MiB that this node has for it: use a sorted set");
        }
        return bytes;
    }

    /** Reads the elements of a key. A set has no order of its own, so its members are sorted by their bytes. */
    private CompletionStage<List<Bytes>> elementsOf(Described key) {
        key.requireOneOf(Kind.LIST, Kind.SET, Kind.SORTED_SET);
        hold.resize(bounded(key.size() * ITEM_BYTES));
        List<Bytes> all = new ArrayList<>();
        return key.read(keyspace, page -> {
                    long bytes = hold.bytes();
                    for (Element element : page) {
                        all.add(key.kind() == Kind.LIST ? element.value() : element.name());
                        bytes += all.getLast().length();
                    }
                    hold.resize(bounded(bytes));
                    return CompletableFuture.completedFuture(true);
                })
                .thenApply(_ -> key.kind() == Kind.SET ? all.stream().sorted().toList() : all);
    }

    private CompletionStage<List<Bytes>> sorted(List<Bytes> elements) {
        if (!sorts) {
            return CompletableFuture.completedFuture(isDescending ? elements.reversed() : elements);
        }
        Comparator<Weighed> order = isAlphabetic
                ? Comparator.comparing(Weighed::text, Comparator.nullsFirst(Comparator.<Bytes>naturalOrder()))
                : Comparator.comparingDouble(Weighed::score).thenComparing(Weighed::element);
        return lookUp(elements, List.of(by))
                .thenApply(weights -> IntStream.range(0, elements.size())
                        .mapToObj(at -> weigh(
                                elements.get(at), weights.get(at) instanceof Reply.Bulk(Bytes text) ? text : null))
                        .sorted(isDescending ? order.reversed() : order)
                        .map(Weighed::element)
                        .toList());
    }

    private Weighed weigh(Bytes element, @Nullable Bytes text) {
        boolean isNumber = !isAlphabetic && text != null && !text.isEmpty();
        return new Weighed(
                element,
                isNumber
                        ? 0.0
                                + Doubles.parse(
                                        Objects.requireNonNull(text),
                                        "ERR One or more scores can't be converted into double")
                        : 0,
                text);
    }

    /** Looks up each pattern for each element. Each result is a bulk string or nil. */
    private CompletionStage<List<Reply>> lookUp(List<Bytes> elements, List<Bytes> patterns) {
        if (patterns.equals(List.of(SELF))) {
            return CompletableFuture.completedFuture(
                    elements.stream().map(Reply::of).toList());
        }
        long elementBytes = elements.stream().mapToLong(Bytes::length).sum();
        long lookupBytes = 0;
        for (Bytes pattern : patterns) {
            lookupBytes =
                    bounded(lookupBytes + elementBytes + (long) elements.size() * (ITEM_BYTES + pattern.length()));
        }
        hold.resize(hold.bytes() + lookupBytes);
        return room.cover().thenCompose(_ -> read(elements, patterns));
    }

    private CompletionStage<List<Reply>> read(List<Bytes> elements, List<Bytes> patterns) {
        List<Optional<Command>> lookups = new ArrayList<>();
        for (Bytes element : elements) {
            patterns.forEach(pattern -> lookups.add(commandOf(textOf(pattern), element)));
        }
        return keyspace.run(lookups.stream().flatMap(Optional::stream).toList()).thenApply(replies -> {
            hold.resize(hold.bytes()
                    + replies.stream().mapToLong(Reply::weightBytes).sum());
            Iterator<Reply> read = replies.iterator();
            List<Reply> found = new ArrayList<>(lookups.size());
            for (int at = 0; at < lookups.size(); at++) {
                Reply value = lookups.get(at).isPresent()
                        ? read.next()
                        : Reply.of(
                                patterns.get(at % patterns.size()).equals(SELF)
                                        ? elements.get(at / patterns.size())
                                        : null);
                found.add(Errors.hasCode(value, CommandException.WRONG_TYPE) ? Reply.NIL : Errors.orThrow(value));
            }
            return found;
        });
    }

    /**
     * The command that looks up a {@code BY} or {@code GET} pattern for an element. The element replaces the first
     * {@code *}, and the text after {@code ->} names a field of a hash.
     */
    private static Optional<Command> commandOf(String pattern, Bytes element) {
        int star = pattern.indexOf('*');
        if (star < 0) {
            return Optional.empty();
        }
        int arrow = pattern.indexOf("->", star);
        int end = arrow >= 0 && arrow + 2 < pattern.length() ? arrow : pattern.length();
        return Optional.of(bytesOf(pattern.substring(0, star))
                        .concat(element)
                        .concat(bytesOf(pattern.substring(star + 1, end))))
                .filter(KeyNames::isValid)
                .map(name -> end == arrow
                        ? Command.of(Verbs.HGET, new Key(name), bytesOf(pattern.substring(end + 2)))
                        : Command.of(Verbs.GET, new Key(name)));
    }

    private static String textOf(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    private static Bytes bytesOf(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
