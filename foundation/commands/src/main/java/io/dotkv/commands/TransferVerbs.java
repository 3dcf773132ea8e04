package io.dotkv.commands;

import static io.dotkv.commands.Verb.Effect.READ;
import static io.dotkv.commands.Verb.Effect.WRITE;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The internal verbs that read and write a key of any kind in parts. A kind is the name of a {@link Kind}. An element
 * is three words: name, rank and value. A string is one element with only a value.
 *
 * <pre>
 * .describe                                kind or nil, size or length, expiry
 * .page KIND CURSOR COUNT [REV]            next cursor, size, expiry, elements. The first and last cursor are empty
 * .load KIND REPLACE EXPIRY element...     the new size. REPLACE is 0 or 1; EXPIRY is a time, 0 for none, -1 to keep it
 * </pre>
 */
final class TransferVerbs {

    static final List<Verb> ALL = List.of(
            new Verb(".describe", 2, READ, TransferVerbs::describe),
            new Verb(".page", -5, READ, TransferVerbs::page),
            new Verb(".load", -5, WRITE, TransferVerbs::load));

    private record Part(List<Element> elements, Bytes next) {}

    private TransferVerbs() {}

    private static Kind kindOf(Bytes word) {
        try {
            return Kind.valueOf(Argument.shown(word));
        } catch (IllegalArgumentException _) {
            throw CommandException.syntax();
        }
    }

    private static Reply sizeOf(Kind kind, Slot slot) {
        return Reply.of(
                kind == Kind.STRING
                        ? slot.state().string().length()
                        : slot.state().size(kind));
    }

    private static Reply describe(List<Bytes> words, Slot slot) {
        Kind kind = slot.state().kind();
        return Reply.array(
                kind == null
                        ? List.of(Reply.NIL, Reply.of(0), Reply.of(0))
                        : List.of(
                                Reply.text(kind.name()),
                                sizeOf(kind, slot),
                                Reply.of(slot.state().expiresMillis())));
    }

    private static Reply page(List<Bytes> words, Slot slot) {
        Kind kind = kindOf(words.get(0));
        long count = Math.min(HashOrderPage.MAX_COUNT, Argument.integer(words.get(2), 1, Argument.NOT_AN_INTEGER));
        boolean isReverse = words.size() == 4 && Argument.option(words.get(3)).equals("rev");
        if (words.size() > 3 && !isReverse) {
            throw CommandException.syntax();
        }
        Part part = switch (kind) {
            case STRING ->
                new Part(
                        slot.holds(kind)
                                ? List.of(
                                        Element.field(Bytes.EMPTY, slot.state().string()))
                                : List.of(),
                        Bytes.EMPTY);
            case SET, HASH -> byHash(new SlotElements(slot, kind), words.get(1), count);
            case SORTED_SET, LIST -> inOrder(new SlotElements(slot, kind), words.get(1), count, isReverse);
        };
        List<Reply> items = part.elements().stream()
                .flatMap(element -> Stream.of(element.name(), element.rank(), element.value()))
                .map(Reply::of)
                .toList();
        return Reply.array(List.of(
                Reply.of(part.next()), sizeOf(kind, slot), Reply.of(slot.state().expiresMillis()), Reply.array(items)));
    }

    private static Part byHash(SlotElements elements, Bytes cursor, long count) {
        HashOrderPage page = HashOrderPage.read(
                elements, cursor.isEmpty() ? 0 : Argument.cursor(cursor), count, HashOrderPage.BYTES);
        return new Part(page.elements(), page.next() == 0 ? Bytes.EMPTY : Argument.of(page.next()));
    }

    /** The cursor is the order of the last element that was read. */
    private static Part inOrder(SlotElements elements, Bytes cursor, long count, boolean isReverse) {
        Range rest = isReverse ? new Range(Bytes.EMPTY, cursor) : new Range(Range.above(cursor), null);
        List<Element> read = new ArrayList<>();
        long bytes = 0;
        for (Element element : elements.walk(cursor.isEmpty() ? Range.ALL : rest, isReverse, 0)) {
            if (read.size() == count || bytes > HashOrderPage.BYTES) {
                return new Part(read, read.getLast().order());
            }
            read.add(element);
            bytes += element.sizeBytes();
        }
        return new Part(read, Bytes.EMPTY);
    }

    private static Reply load(List<Bytes> words, Slot slot) {
        Kind kind = kindOf(words.get(0));
        boolean replaces = Argument.integer(words.get(1)) != 0;
        long expiry = Argument.integer(words.get(2), -1, Argument.NOT_AN_INTEGER);
        List<Bytes> triples = words.subList(3, words.size());
        if (triples.size() % 3 != 0 || (kind == Kind.STRING && triples.size() != 3)) {
            throw CommandException.syntax();
        }
        boolean extendsOld = !replaces && slot.holds(kind);
        if (replaces || (expiry > 0 && expiry <= slot.nowMillis())) {
            slot.edit().clear();
        }
        if ((expiry > 0 && expiry <= slot.nowMillis()) || (triples.isEmpty() && !extendsOld)) {
            return Reply.of(0);
        }
        long expiresMillis = expiry < 0 && replaces ? slot.state().expiresMillis() : expiry;
        if (expiresMillis > 0) {
            slot.edit().expireAt(expiresMillis);
        } else if (expiresMillis == 0 && extendsOld) {
            slot.persist();
        }
        if (kind == Kind.STRING) {
            slot.putString(triples.get(2));
            return Reply.of(triples.get(2).length());
        }
        return Reply.of(write(kind, triples, new SlotElements(slot, kind, extendsOld), slot.id()));
    }

    /** Returns the new size. */
    private static long write(Kind kind, List<Bytes> triples, SlotElements elements, CommandId id) {
        Element tail = kind == Kind.LIST ? elements.end(true) : null;
        long size = elements.size();
        for (int index = 0; index < triples.size() / 3; index++) {
            Bytes name = triples.get(3 * index);
            Bytes value = triples.get(3 * index + 2);
            size += kind == Kind.LIST || elements.get(name) == null ? 1 : 0;
            elements.put(
                    switch (kind) {
                        case SET -> Element.member(name);
                        case HASH, STRING -> Element.field(name, value);
                        case SORTED_SET -> Element.scored(name, scoreOf(triples.get(3 * index + 1)));
                        case LIST ->
                            new Element(ListPositions.name(id, index), ListPositions.beyond(tail, index + 1L), value);
                    });
        }
        return size;
    }

    private static double scoreOf(Bytes rank) {
        CommandException.unless(
                rank.length() == Scores.BYTES && !Double.isNaN(Scores.decode(rank)), Doubles.NOT_A_FLOAT);
        return Scores.decode(rank);
    }
}
