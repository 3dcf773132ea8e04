package io.dotkv.commands.set;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.POPS;
import static io.dotkv.commands.EventClass.SET;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Sampling;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;

/** The verbs of sets. */
public final class SetVerbs {

    public static final List<Verb> ALL = List.of(
            writer("sadd", -3, CHANGES, SetVerbs::eventsOfAdd, SetVerbs::add),
            writer(
                            "srem",
                            -3,
                            CHANGES,
                            SET.event("srem"),
                            (words, slot) -> set(slot).removeNamed(words))
                    .removing(Kind.SET),
            reader("scard", 2, (_, slot) -> Reply.of(set(slot).size())),
            reader("sismember", 3, (words, slot) -> Reply.of(set(slot).get(words.getFirst()) != null)),
            reader("smismember", -3, SetVerbs::areMembers),
            reader("smembers", 2, (_, slot) -> names(set(slot).allToReply(1)).as(Reply.Shape.SET)),
            writer("spop", -2, POPS, SET.event("spop"), SetVerbs::pop).removing(Kind.SET),
            reader("srandmember", -2, SetVerbs::random));

    private SetVerbs() {}

    private static SlotElements set(Slot slot) {
        return new SlotElements(slot, Kind.SET);
    }

    private static ReplyItems names(Iterable<Element> members) {
        ReplyItems items = new ReplyItems();
        members.forEach(member -> items.add(member.name()));
        return items;
    }

    private static Reply add(List<Bytes> words, Slot slot) {
        SlotElements set = set(slot);
        long added = 0;
        for (Bytes name : words) {
            if (set.get(name) == null) {
                set.put(Element.member(name));
                added++;
            } else {
                set.keep(Element.member(name));
            }
        }
        return Reply.of(added);
    }

    /**
     * Notifies only if a member was new. An existing member is written again, so that it wins over a concurrent
     * removal, but that write causes no keyspace notification.
     */
    private static List<KeyEvent> eventsOfAdd(List<Bytes> words, Executed executed) {
        return executed.reply().equals(Reply.of(0)) ? List.of() : List.of(new KeyEvent(SET, "sadd"));
    }

    private static Reply areMembers(List<Bytes> words, Slot slot) {
        SlotElements set = set(slot);
        ReplyItems items = new ReplyItems();
        words.forEach(name -> items.add(Reply.of(set.get(name) != null)));
        return items.array();
    }

    private static Reply pop(List<Bytes> words, Slot slot) {
        if (words.size() > 1) {
            throw CommandException.syntax();
        }
        long count = words.isEmpty() ? 1 : Argument.count(words.getFirst());
        SlotElements set = set(slot);
        List<Element> popped = new Sampling(set, slot.id()).pick(count);
        popped.forEach(set::remove);
        if (words.isEmpty()) {
            return popped.isEmpty() ? Reply.NIL : Reply.of(popped.getFirst().name());
        }
        return names(popped).as(Reply.Shape.SET);
    }

    private static Reply random(List<Bytes> words, Slot slot) {
        if (words.size() > 1) {
            throw CommandException.syntax();
        }
        if (words.isEmpty()) {
            return new Sampling(set(slot), slot.id()).oneName();
        }
        long count = Argument.signedCount(words.getFirst());
        return names(new Sampling(set(slot), slot.id()).pick(count)).array();
    }
}
