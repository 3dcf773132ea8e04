package io.dotkv.commands.list;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.FEEDS;
import static io.dotkv.commands.Behavior.POPS;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.EventClass.LIST;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The verbs of lists that work at an end or by index. */
public final class ListVerbs {

    public static final List<Verb> ALL = List.of(
            push("lpush", false, true),
            push("rpush", true, true),
            push("lpushx", false, false),
            push("rpushx", true, false),
            pop("lpop", false),
            pop("rpop", true),
            popMoved("lpop", false),
            popMoved("rpop", true),
            reader("llen", 2, (_, slot) -> Reply.of(list(slot).size())),
            reader("lindex", 3, ListVerbs::get),
            writer("lset", 4, CHANGES, LIST.event("lset"), ListVerbs::set),
            reader("lrange", 4, ListVerbs::range),
            writer("ltrim", 4, TRIMS, LIST.event("ltrim"), ListVerbs::trim).removing(Kind.LIST));

    private ListVerbs() {}

    static SlotElements list(Slot slot) {
        return new SlotElements(slot, Kind.LIST);
    }

    private static Reply values(List<Element> elements) {
        ReplyItems items = new ReplyItems();
        elements.forEach(element -> items.add(element.value()));
        return items.array();
    }

    private static Verb push(String name, boolean isAtTail, boolean creates) {
        return writer(name, -3, creates ? FEEDS : CHANGES, LIST.event(isAtTail ? "rpush" : "lpush"), (words, slot) -> {
            SlotElements list = list(slot);
            if (!creates && !list.exists()) {
                return Reply.of(0);
            }
            Element end = list.end(isAtTail);
            for (int index = 0; index < words.size(); index++) {
                Bytes rank = ListPositions.beyond(end, isAtTail ? index + 1 : -index - 1);
                list.put(new Element(ListPositions.name(slot.id(), index), rank, words.get(index)));
            }
            return Reply.of(list.size() + words.size());
        });
    }

    private static Verb pop(String name, boolean isAtTail) {
        return writer(name, -2, POPS, LIST.event(name), (words, slot) -> {
                    if (words.size() > 1) {
                        throw CommandException.arity(name);
                    }
                    long count = words.isEmpty() ? 1 : Argument.count(words.getFirst());
                    SlotElements list = list(slot);
                    List<Element> popped = list.pop(isAtTail, count);
                    if (words.isEmpty()) {
                        return popped.isEmpty()
                                ? Reply.NIL
                                : Reply.of(popped.getFirst().value());
                    }
                    return list.exists() ? values(popped) : Reply.NIL_ARRAY;
                })
                .removing(Kind.LIST);
    }

    /**
     * The pop that a command such as {@code LMOVE} runs on its source, after it has pushed the value to its target. The
     * pop removes the end element only if that element still has the given value, and replies nil otherwise. The check
     * is needed because a fault can end the latch on the source, and another client can then change that end.
     */
    private static Verb popMoved(String pop, boolean isAtTail) {
        return writer("." + pop + "moved", 3, POPS, LIST.event(pop), (words, slot) -> {
                    SlotElements list = list(slot);
                    Element end = list.end(isAtTail);
                    if (end == null || !end.value().equals(words.getFirst())) {
                        return Reply.NIL;
                    }
                    list.remove(end);
                    return Reply.of(end.value());
                })
                .removing(Kind.LIST);
    }

    private static @Nullable Element at(SlotElements list, Bytes word) {
        long index = Argument.integer(word);
        List<Element> found = list.slice(IndexRange.of(index, index, list.size()), false);
        return found.isEmpty() ? null : found.getFirst();
    }

    private static Reply get(List<Bytes> words, Slot slot) {
        SlotElements list = list(slot);
        Element element = list.exists() ? at(list, words.getFirst()) : null;
        return element == null ? Reply.NIL : Reply.of(element.value());
    }

    private static Reply set(List<Bytes> words, Slot slot) {
        SlotElements list = list(slot);
        CommandException.unless(list.exists(), "ERR no such key");
        Element old = at(list, words.get(0));
        if (old == null) {
            throw new CommandException("ERR index out of range");
        }
        list.put(new Element(old.name(), old.rank(), words.get(1)));
        return Reply.OK;
    }

    private static Reply range(List<Bytes> words, Slot slot) {
        long start = Argument.integer(words.get(0));
        long stop = Argument.integer(words.get(1));
        SlotElements list = list(slot);
        return values(list.slice(IndexRange.of(start, stop, list.size()), false));
    }

    private static Reply trim(List<Bytes> words, Slot slot) {
        long start = Argument.integer(words.get(0));
        long stop = Argument.integer(words.get(1));
        SlotElements list = list(slot);
        long size = list.size();
        IndexRange kept = IndexRange.of(start, stop, size);
        list.removeAt(new IndexRange(0, kept.first()));
        list.removeAt(
                new IndexRange(kept.first() + kept.count(), kept.mirrored(size).first()));
        return Reply.OK;
    }
}
