package io.dotkv.commands;

import static io.dotkv.commands.Verb.Effect.READ;
import static io.dotkv.commands.Verb.Effect.READ_WRITE;
import static io.dotkv.commands.Verb.Effect.WRITE;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;

/** The verbs of sets. */
final class SetVerbs {

    static final List<Verb> ALL = List.of(
            new Verb("sadd", -3, WRITE, SetVerbs::add),
            new Verb("srem", -3, WRITE, (words, slot) -> set(slot).removeNamed(words)),
            new Verb("scard", 2, READ, (_, slot) -> Reply.of(set(slot).size())),
            new Verb("sismember", 3, READ, (words, slot) -> Reply.of(set(slot).get(words.getFirst()) != null)),
            new Verb("smismember", -3, READ, SetVerbs::areMembers),
            new Verb("smembers", 2, READ, (_, slot) -> names(set(slot).all()).as(Reply.Shape.SET)),
            new Verb("spop", -2, READ_WRITE, SetVerbs::pop),
            new Verb("srandmember", -2, READ, SetVerbs::random));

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
