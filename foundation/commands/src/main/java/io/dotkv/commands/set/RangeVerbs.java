package io.dotkv.commands.set;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.POPS;
import static io.dotkv.commands.Behavior.TRIMS;
import static io.dotkv.commands.EventClass.ZSET;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;
import static io.dotkv.commands.set.ScoreVerbs.sorted;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Sampling;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.commands.set.MemberQuery.By;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The verbs of sorted sets that find their members by order or at random. */
public final class RangeVerbs {

    public static final List<Verb> ALL = List.of(
            range("zrange", null, false),
            range("zrevrange", By.INDEX, true),
            range("zrangebyscore", By.SCORE, false),
            range("zrevrangebyscore", By.SCORE, true),
            range("zrangebylex", By.NAME, false),
            range("zrevrangebylex", By.NAME, true),
            count("zcount", MemberBounds::byScore),
            count("zlexcount", MemberBounds::byName),
            remove("zremrangebyscore", MemberBounds::byScore),
            remove("zremrangebylex", MemberBounds::byName),
            writer("zremrangebyrank", 4, TRIMS, ZSET.event("zremrangebyrank"), RangeVerbs::removeByIndex)
                    .removing(Kind.SORTED_SET),
            writer("zpopmin", -2, POPS, ZSET.event("zpopmin"), (words, slot) -> pop(words, slot, false))
                    .removing(Kind.SORTED_SET),
            writer("zpopmax", -2, POPS, ZSET.event("zpopmax"), (words, slot) -> pop(words, slot, true))
                    .removing(Kind.SORTED_SET),
            reader("zrandmember", -2, RangeVerbs::random));

    private RangeVerbs() {}

    private static ReplyItems listed(List<Element> members, boolean hasScores) {
        ReplyItems items = new ReplyItems();
        for (Element member : members) {
            items.add(member.name());
            if (hasScores) {
                items.add(new Reply.Real(member.score()));
            }
        }
        return items;
    }

    private static Reply replyOf(List<Element> members, boolean hasScores) {
        return listed(members, hasScores).as(hasScores ? Reply.Shape.PAIRS : Reply.Shape.ARRAY);
    }

    private static Verb range(String name, @Nullable By by, boolean isReverse) {
        return reader(name, -4, (words, slot) -> {
            MemberQuery query = MemberQuery.parse(words.listIterator(2), by, isReverse);
            return replyOf(query.members(words.get(0), words.get(1), slot), query.hasScores());
        });
    }

    private static Verb count(String name, BiFunction<Bytes, Bytes, MemberBounds> parser) {
        return reader(name, 4, (words, slot) -> {
            MemberBounds bounds = parser.apply(words.get(0), words.get(1));
            SlotElements sorted = sorted(slot);
            Range range = bounds.in(sorted);
            return Reply.of(range == null ? 0 : sorted.count(range));
        });
    }

    private static Verb remove(String name, BiFunction<Bytes, Bytes, MemberBounds> parser) {
        return writer(name, 4, CHANGES, ZSET.event(name), (words, slot) -> {
                    MemberBounds bounds = parser.apply(words.get(0), words.get(1));
                    SlotElements sorted = sorted(slot);
                    Range range = bounds.in(sorted);
                    if (range != null && coversAll(range, sorted)) {
                        sorted.removeAt(new IndexRange(0, sorted.size()));
                        return Reply.of(sorted.size());
                    }
                    if (range != null) {
                        sorted.walk(range, false, 0).forEach(sorted::remove);
                    }
                    return Reply.of(slot.edit().elements().size());
                })
                .removing(Kind.SORTED_SET);
    }

    /**
     * Whether a range covers the whole set. The first and last member are checked only if the set is too large for one
     * write to remove its members one by one.
     */
    private static boolean coversAll(Range range, SlotElements sorted) {
        return range.equals(Range.ALL)
                || (sorted.size() > Allowance.MAX_WRITTEN
                        && Stream.of(sorted.end(false), sorted.end(true))
                                .allMatch(end -> end != null && range.contains(end.order())));
    }

    private static Reply removeByIndex(List<Bytes> words, Slot slot) {
        long start = Argument.integer(words.get(0));
        long stop = Argument.integer(words.get(1));
        SlotElements sorted = sorted(slot);
        IndexRange range = IndexRange.of(start, stop, sorted.size());
        sorted.removeAt(range);
        return Reply.of(range.count());
    }

    private static Reply pop(List<Bytes> words, Slot slot, boolean isReverse) {
        if (words.size() > 1) {
            throw CommandException.syntax();
        }
        long count = words.isEmpty() ? 1 : Argument.count(words.getFirst());
        List<Element> popped = sorted(slot).pop(isReverse, count);
        return listed(popped, true).as(words.isEmpty() ? Reply.Shape.ARRAY : Reply.Shape.PAIRS);
    }

    private static Reply random(List<Bytes> words, Slot slot) {
        if (words.isEmpty()) {
            return new Sampling(sorted(slot), slot.id()).oneName();
        }
        long count = Sampling.countBefore("withscores", words);
        return replyOf(new Sampling(sorted(slot), slot.id()).pick(count), words.size() == 2);
    }
}
