package io.dotkv.commands.hash;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.EXCHANGES;
import static io.dotkv.commands.EventClass.HASH;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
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
import org.jspecify.annotations.Nullable;

/** The verbs of hashes. */
public final class HashVerbs {

    public static final List<Verb> ALL = List.of(
            writer("hset", -4, CHANGES, HASH.event("hset"), (words, slot) -> Reply.of(set("hset", words, slot))),
            writer("hmset", -4, CHANGES, HASH.event("hset"), (words, slot) -> {
                set("hmset", words, slot);
                return Reply.OK;
            }),
            writer("hsetnx", 4, CHANGES, HASH.event("hset"), HashVerbs::setIfAbsent),
            reader("hget", 3, (words, slot) -> Reply.of(valueOf(hash(slot).get(words.getFirst())))),
            reader("hmget", -3, (words, slot) -> values(words, slot, false)),
            writer("hgetdel", -5, EXCHANGES, HASH.event("hdel"), HashVerbs::getAndDelete),
            writer(
                    "hdel",
                    -3,
                    CHANGES,
                    HASH.event("hdel"),
                    (words, slot) -> hash(slot).removeNamed(words)),
            reader("hlen", 2, (_, slot) -> Reply.of(hash(slot).size())),
            reader("hstrlen", 3, HashVerbs::length),
            reader("hexists", 3, (words, slot) -> Reply.of(hash(slot).get(words.getFirst()) != null)),
            reader(
                    "hkeys",
                    2,
                    (_, slot) -> listed(hash(slot).allToReply(1), true, false).array()),
            reader(
                    "hvals",
                    2,
                    (_, slot) -> listed(hash(slot).allToReply(1), false, true).array()),
            reader(
                    "hgetall",
                    2,
                    (_, slot) -> listed(hash(slot).allToReply(2), true, true).as(Reply.Shape.MAP)),
            reader("hrandfield", -2, HashVerbs::random));

    private HashVerbs() {}

    private static SlotElements hash(Slot slot) {
        return new SlotElements(slot, Kind.HASH);
    }

    private static @Nullable Bytes valueOf(@Nullable Element field) {
        return field == null ? null : field.value();
    }

    /** Returns how many fields are new. */
    private static long set(String verb, List<Bytes> words, Slot slot) {
        if (words.size() % 2 != 0) {
            throw CommandException.arity(verb);
        }
        SlotElements hash = hash(slot);
        long added = 0;
        for (int at = 0; at < words.size(); at += 2) {
            added += hash.get(words.get(at)) == null ? 1 : 0;
            hash.put(Element.field(words.get(at), words.get(at + 1)));
        }
        return added;
    }

    private static Reply setIfAbsent(List<Bytes> words, Slot slot) {
        SlotElements hash = hash(slot);
        boolean isAbsent = hash.get(words.get(0)) == null;
        if (isAbsent) {
            hash.put(Element.field(words.get(0), words.get(1)));
        }
        return Reply.of(isAbsent);
    }

    private static Reply values(List<Bytes> names, Slot slot, boolean removes) {
        SlotElements hash = hash(slot);
        ReplyItems items = new ReplyItems();
        for (Bytes name : names) {
            Element field = hash.get(name);
            items.add(valueOf(field));
            if (removes && field != null) {
                hash.remove(field);
            }
        }
        return items.array();
    }

    private static Reply getAndDelete(List<Bytes> words, Slot slot) {
        if (!Argument.option(words.get(0)).equals("fields")) {
            throw CommandException.syntax();
        }
        CommandException.unless(Argument.integer(words.get(1)) == words.size() - 2, FieldList.WRONG_COUNT);
        return values(words.subList(2, words.size()), slot, true);
    }

    private static Reply length(List<Bytes> words, Slot slot) {
        Element field = hash(slot).get(words.getFirst());
        return Reply.of(field == null ? 0 : field.value().length());
    }

    private static ReplyItems listed(Iterable<Element> fields, boolean hasNames, boolean hasValues) {
        ReplyItems items = new ReplyItems();
        for (Element field : fields) {
            if (hasNames) {
                items.add(field.name());
            }
            if (hasValues) {
                items.add(field.value());
            }
        }
        return items;
    }

    private static Reply random(List<Bytes> words, Slot slot) {
        if (words.isEmpty()) {
            return new Sampling(hash(slot), slot.id()).oneName();
        }
        long count = Sampling.countBefore("withvalues", words);
        boolean hasValues = words.size() == 2;
        return listed(new Sampling(hash(slot), slot.id()).pick(count), true, hasValues)
                .as(hasValues ? Reply.Shape.PAIRS : Reply.Shape.ARRAY);
    }
}
