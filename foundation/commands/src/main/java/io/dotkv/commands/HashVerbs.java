package io.dotkv.commands;

import static io.dotkv.commands.Verb.Effect.READ;
import static io.dotkv.commands.Verb.Effect.READ_WRITE;
import static io.dotkv.commands.Verb.Effect.WRITE;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The verbs of hashes. */
final class HashVerbs {

    static final List<Verb> ALL = List.of(
            new Verb("hset", -4, WRITE, (words, slot) -> Reply.of(set("hset", words, slot))),
            new Verb("hmset", -4, WRITE, (words, slot) -> {
                set("hmset", words, slot);
                return Reply.OK;
            }),
            new Verb("hsetnx", 4, WRITE, HashVerbs::setIfAbsent),
            new Verb(
                    "hget",
                    3,
                    READ,
                    (words, slot) -> Reply.of(valueOf(hash(slot).get(words.getFirst())))),
            new Verb("hmget", -3, READ, (words, slot) -> values(words, slot, false)),
            new Verb("hgetdel", -5, READ_WRITE, HashVerbs::getAndDelete),
            new Verb("hdel", -3, WRITE, (words, slot) -> hash(slot).removeNamed(words)),
            new Verb("hlen", 2, READ, (_, slot) -> Reply.of(hash(slot).size())),
            new Verb("hstrlen", 3, READ, HashVerbs::length),
            new Verb("hexists", 3, READ, (words, slot) -> Reply.of(hash(slot).get(words.getFirst()) != null)),
            new Verb(
                    "hkeys",
                    2,
                    READ,
                    (_, slot) -> listed(hash(slot).all(), true, false).array()),
            new Verb(
                    "hvals",
                    2,
                    READ,
                    (_, slot) -> listed(hash(slot).all(), false, true).array()),
            new Verb(
                    "hgetall",
                    2,
                    READ,
                    (_, slot) -> listed(hash(slot).all(), true, true).as(Reply.Shape.MAP)),
            new Verb("hrandfield", -2, READ, HashVerbs::random));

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
        CommandException.unless(
                Argument.integer(words.get(1)) == words.size() - 2,
                "ERR numfields should be greater than 0 and match the provided number of fields");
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
