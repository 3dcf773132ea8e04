package io.dotkv.commands.verbs;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.FEEDS;
import static io.dotkv.commands.Behavior.POPS;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Executed;
import io.dotkv.commands.HashOrderPage;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.commands.list.ListPositions;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.CopyContext;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Patches;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The internal verbs that read and write a key of any type in parts. {@code KIND} is the name of a {@link Kind}. An
 * element is three words: name, rank and value. A string is one element with only a value. The <i>rank</i> is the score
 * in a sorted set, the position in a list or stream, or the expiry of a field of a hash. Each verb replies with:
 *
 * <pre>
 * .describe [KIND [ALONE]]                 kind or nil, size or length, expiry. ALONE refuses a key of several kinds
 * .page KIND CURSOR COUNT [option...]      next cursor, size, expiry, elements. The first and last cursor are empty
 * .pop KIND COUNT [REV]                    the elements of a first page, which it removes
 * .load KIND REPLACE EXPIRY element...     the new size. REPLACE is 0 or 1; EXPIRY is a time, 0 for none, -1 to keep it
 * .loadpart OFFSET BYTES                   the new length of the string. An absent key stays absent, and has 0
 * .pagetomove KIND CURSOR COUNT CONTEXT    a page, and the context of all pages so far. The first CONTEXT is empty
 * .delmoved KIND CONTEXT                   whether the key existed. It deletes what .pagetomove has read
 * </pre>
 *
 * <p>The size of a stream also counts the records of its consumer groups and other bookkeeping, so {@code .describe}
 * appends the number of entries. The options of {@code .page} are for ordered kinds: {@code REV}, {@code SKIP} with a
 * number of elements, and {@code FROM} and {@code TO} with the bounds of a {@link Range}. If the cursor
 * of a string is not empty, it is an offset, and the string is read in {@link StringParts}.
 */
final class TransferVerbs {

    static final List<Verb> ALL = List.of(
            reader(".describe", -2, TransferVerbs::describe),
            reader(".page", -5, TransferVerbs::page),
            writer(".pop", -4, POPS, Verb.Events.NONE, TransferVerbs::pop),
            writer(".load", -5, FEEDS, TransferVerbs::eventsOfLoad, TransferVerbs::load),
            writer(".loadpart", 4, CHANGES, Verb.Events.NONE, TransferVerbs::loadPart),
            reader(".pagetomove", 6, TransferVerbs::pageToMove),
            writer(".delmoved", 4, CHANGES, Verb.Events.DELETION, TransferVerbs::deleteMoved));

    private record Part(List<Element> elements, Bytes next) {

        Reply triples() {
            return Reply.array(elements.stream()
                    .flatMap(element -> Stream.of(element.name(), element.rank(), element.value()))
                    .map(Reply::of)
                    .toList());
        }
    }

    private record Walk(Bytes from, @Nullable Bytes to, boolean isReverse, long skipped) {

        static Walk parse(List<Bytes> options) {
            Bytes from = Bytes.EMPTY;
            Bytes to = null;
            boolean isReverse = false;
            long skipped = 0;
            for (Iterator<Bytes> words = options.iterator(); words.hasNext(); ) {
                switch (Argument.option(words.next())) {
                    case "from" -> from = Argument.next(words);
                    case "to" -> to = Argument.next(words);
                    case "rev" -> isReverse = true;
                    case "skip" -> skipped = Argument.count(Argument.next(words));
                    default -> throw CommandException.syntax();
                }
            }
            return new Walk(from, to, isReverse, skipped);
        }

        /** The rest of this walk after a cursor. The cursor replaces the bound at which the walk began. */
        Walk after(Bytes cursor) {
            if (cursor.isEmpty()) {
                return this;
            }
            return isReverse
                    ? new Walk(from, cursor, true, skipped)
                    : new Walk(Range.above(cursor), to, false, skipped);
        }

        Iterable<Element> over(SlotElements elements) {
            boolean isEmpty = (to != null && from.compareTo(to) >= 0) || (skipped > 0 && skipped >= elements.size());
            return isEmpty ? List.of() : elements.walk(new Range(from, to), isReverse, skipped);
        }
    }

    private TransferVerbs() {}

    static Kind kindOf(Bytes word) {
        try {
            return Kind.valueOf(Argument.shown(word));
        } catch (IllegalArgumentException _) {
            throw CommandException.syntax();
        }
    }

    private static Reply sizeOf(Kind kind, Slot slot) {
        return Reply.of(
                kind == Kind.STRING ? slot.state().stringLength() : slot.state().size(kind));
    }

    private static Reply describe(List<Bytes> words, Slot slot) {
        if (words.size() >= 2) {
            requireOneKind(slot);
        }
        Kind kind = words.isEmpty() ? slot.state().kind() : kindOf(words.getFirst());
        if (kind == null || !slot.holds(kind)) {
            return Reply.array(List.of(Reply.NIL, Reply.of(0), Reply.of(0)));
        }
        List<Reply> facts = new ArrayList<>(List.of(
                Reply.text(kind.name()),
                sizeOf(kind, slot),
                Reply.of(slot.state().expiresMillis())));
        if (kind == Kind.STREAM) {
            facts.add(Reply.of(slot.state().count(kind, StreamRecords.ENTRIES)));
        }
        return Reply.array(facts);
    }

    private static void requireOneKind(Slot slot) {
        CommandException.unless(
                Stream.of(Kind.values()).filter(slot.state()::has).count() < 2, CommandException.SEVERAL_KINDS);
    }

    /**
     * Reads a page of a key that is being moved, as by {@code RENAME}. The reply includes a context, which limits the
     * later delete of the key to the writes that were read. After a fault, another replica reads the next pages, so the
     * context keeps only the writes that all of the reading replicas had.
     */
    private static Reply pageToMove(List<Bytes> words, Slot slot) {
        Kind kind = kindOf(words.getFirst());
        CopyContext context = slot.holds(kind) ? slot.state().copyContext(kind) : CopyContext.NONE;
        if (words.getLast().isEmpty()) {
            requireOneKind(slot);
        } else {
            context = context.intersect(contextOf(words.getLast()));
        }
        List<Reply> parts = new ArrayList<>(partsOfPage(words.subList(0, 3), slot));
        parts.add(Reply.of(context.encode()));
        return Reply.array(parts);
    }

    private static Reply deleteMoved(List<Bytes> words, Slot slot) {
        Edit.Moved moved = new Edit.Moved(kindOf(words.getFirst()), contextOf(words.getLast()));
        boolean exists = slot.exists();
        if (exists) {
            slot.edit().clear(moved);
        }
        return Reply.of(exists);
    }

    private static CopyContext contextOf(Bytes word) {
        try {
            return CopyContext.decode(word);
        } catch (MalformedException _) {
            throw CommandException.syntax();
        }
    }

    private static Reply page(List<Bytes> words, Slot slot) {
        return Reply.array(partsOfPage(words, slot));
    }

    private static List<Reply> partsOfPage(List<Bytes> words, Slot slot) {
        Kind kind = kindOf(words.get(0));
        long count = countOf(words.get(2));
        Walk walk = Walk.parse(words.subList(3, words.size()));
        Part part;
        if (kind == Kind.STRING && !words.get(1).isEmpty()) {
            part = ofString(Argument.count(words.get(1)), slot);
        } else if (kind == Kind.STRING) {
            Bytes string = slot.string();
            part = new Part(string == null ? List.of() : List.of(Element.field(Bytes.EMPTY, string)), Bytes.EMPTY);
        } else if (kind.isOrdered()) {
            part = inOrder(new SlotElements(slot, kind), walk.after(words.get(1)), count);
        } else {
            part = byHash(new SlotElements(slot, kind), words.get(1), count);
        }
        return List.of(
                Reply.of(part.next()), sizeOf(kind, slot), Reply.of(slot.state().expiresMillis()), part.triples());
    }

    private static Part ofString(long offset, Slot slot) {
        int length = slot.stringLength();
        if (!slot.exists() || offset > length) {
            return new Part(List.of(), Bytes.EMPTY);
        }
        long end = Math.min(length, offset + StringParts.BYTES);
        Element part = StringParts.of(offset, Bytes.wrap(slot.stringPart(offset, end - offset)), length);
        return new Part(part == null ? List.of() : List.of(part), end == length ? Bytes.EMPTY : Argument.of(end));
    }

    private static Reply pop(List<Bytes> words, Slot slot) {
        Kind kind = kindOf(words.get(0));
        if (!kind.isOrdered() || kind == Kind.STREAM) {
            throw CommandException.syntax();
        }
        SlotElements elements = new SlotElements(slot, kind);
        Part part = inOrder(elements, Walk.parse(words.subList(2, words.size())), countOf(words.get(1)));
        part.elements().forEach(elements::remove);
        return part.triples();
    }

    private static long countOf(Bytes word) {
        return Math.min(HashOrderPage.MAX_COUNT, Argument.integer(word, 1, Argument.NOT_AN_INTEGER));
    }

    private static Part byHash(SlotElements elements, Bytes cursor, long count) {
        HashOrderPage page = HashOrderPage.read(
                elements, cursor.isEmpty() ? 0 : Argument.cursor(cursor), count, HashOrderPage.BYTES);
        return new Part(page.elements(), page.next() == 0 ? Bytes.EMPTY : Argument.of(page.next()));
    }

    /** The cursor is the {@linkplain Element#order sort key} of the last element that was read. */
    private static Part inOrder(SlotElements elements, Walk walk, long count) {
        List<Element> read = new ArrayList<>();
        long bytes = 0;
        for (Element element : walk.over(elements)) {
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
            return loadString(triples.get(2), slot);
        }
        return Reply.of(write(kind, triples, new SlotElements(slot, kind, extendsOld), slot));
    }

    /**
     * Writes a part as a change of bits, so that pages of zeros get no rows. If the key has expired or was deleted
     * since the first part, a later part must not create it again.
     */
    private static Reply loadPart(List<Bytes> words, Slot slot) {
        long offset = Argument.count(words.get(0));
        if (!slot.holds(Kind.STRING)) {
            return Reply.of(0);
        }
        slot.patchString(Patches.Type.BITS, offset, words.get(1));
        return Reply.of(Math.max(slot.stringLength(), offset + words.get(1).length()));
    }

    /** Loads a whole string or its first part, even one that exceeds the size limit of a value. */
    private static Reply loadString(Bytes string, Slot slot) {
        if (string.length() > slot.maxValueBytes()) {
            slot.patchString(Patches.Type.WHOLE, 0, string);
        } else {
            slot.putString(string);
        }
        return Reply.of(string.length());
    }

    /** Of the parts in which a value is loaded, only the first, which replaces the key, causes a notification. */
    private static List<KeyEvent> eventsOfLoad(List<Bytes> words, Executed executed) {
        if (executed.hasDeleted()) {
            return List.of(KeyEvent.DEL);
        }
        return Argument.integer(words.get(1)) == 0 ? List.of() : List.of(KeyEvent.RESTORE);
    }

    /** Returns the new size. */
    private static long write(Kind kind, List<Bytes> triples, SlotElements elements, Slot slot) {
        Element tail = kind.order() == Kind.Order.POSITION ? elements.end(true) : null;
        long size = elements.size();
        for (int index = 0; index < triples.size() / 3; index++) {
            Bytes name = triples.get(3 * index);
            Bytes value = triples.get(3 * index + 2);
            long millis = kind == Kind.HASH ? expiryOf(triples.get(3 * index + 1)) : 0;
            if (millis != 0 && millis <= slot.nowMillis()) {
                continue;
            }
            size += kind.order() == Kind.Order.POSITION || elements.get(name) == null ? 1 : 0;
            elements.put(
                    switch (kind.order()) {
                        case NONE ->
                            kind.hasValues() ? Element.field(name, value).expiring(millis) : Element.member(name);
                        case SCORE -> Element.scored(name, scoreOf(triples.get(3 * index + 1)));
                        case GIVEN -> checkedRecord(new Element(name, triples.get(3 * index + 1), value));
                        case POSITION ->
                            new Element(
                                    ListPositions.name(slot.id(), index),
                                    ListPositions.beyond(tail, index + 1L),
                                    value);
                    });
        }
        return size;
    }

    private static long expiryOf(Bytes rank) {
        CommandException.unless(rank.isEmpty() || rank.length() == Long.BYTES, "ERR the expiry of a field has 8 bytes");
        return rank.isEmpty() ? 0 : ByteBuffer.wrap(rank.array()).getLong();
    }

    private static Element checkedRecord(Element record) {
        CommandException.unless(StreamRecords.isValid(record), "ERR an element is no record of a stream");
        return record;
    }

    private static double scoreOf(Bytes rank) {
        CommandException.unless(
                rank.length() == Scores.BYTES && !Double.isNaN(Scores.decode(rank)), Doubles.NOT_A_FLOAT);
        return Scores.decode(rank);
    }
}
