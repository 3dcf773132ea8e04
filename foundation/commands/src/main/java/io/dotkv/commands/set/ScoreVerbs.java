package io.dotkv.commands.set;

import static io.dotkv.commands.Behavior.ADDS_TO_SCORE;
import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.FEEDS;
import static io.dotkv.commands.EventClass.ZSET;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Behavior;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyEvent;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The verbs of sorted sets whose arguments name the members, such as {@code ZADD} and {@code ZSCORE}. */
public final class ScoreVerbs {

    public static final List<Verb> ALL = List.of(
            writer("zadd", -4, ScoreVerbs::behaviorOf, ScoreVerbs::eventsOf, ScoreVerbs::add),
            writer("zincrby", 4, ADDS_TO_SCORE, ZSET.event("zincr"), ScoreVerbs::addToScore),
            writer(
                            "zrem",
                            -3,
                            CHANGES,
                            ZSET.event("zrem"),
                            (words, slot) -> sorted(slot).removeNamed(words))
                    .removing(Kind.SORTED_SET),
            reader("zcard", 2, (_, slot) -> Reply.of(sorted(slot).size())),
            reader("zscore", 3, (words, slot) -> scoreOf(sorted(slot).get(words.getFirst()))),
            reader("zmscore", -3, ScoreVerbs::scores),
            rank("zrank", false),
            rank("zrevrank", true));

    private enum AddOption {
        NX,
        XX,
        GT,
        LT,
        CH,
        INCR;

        static @Nullable AddOption named(Bytes word) {
            return switch (word.length() > 4 ? "" : Argument.option(word)) {
                case "nx" -> NX;
                case "xx" -> XX;
                case "gt" -> GT;
                case "lt" -> LT;
                case "ch" -> CH;
                case "incr" -> INCR;
                default -> null;
            };
        }
    }

    private ScoreVerbs() {}

    public static SlotElements sorted(Slot slot) {
        return new SlotElements(slot, Kind.SORTED_SET);
    }

    private static Reply scoreOf(@Nullable Element member) {
        return member == null ? Reply.NIL : new Reply.Real(member.score());
    }

    private static Reply scores(List<Bytes> words, Slot slot) {
        SlotElements sorted = sorted(slot);
        ReplyItems items = new ReplyItems();
        words.forEach(name -> items.add(scoreOf(sorted.get(name))));
        return items.array();
    }

    private static Behavior behaviorOf(List<Bytes> words) {
        return increments(words) ? ADDS_TO_SCORE : FEEDS;
    }

    private static List<KeyEvent> eventsOf(List<Bytes> words, Executed executed) {
        return List.of(new KeyEvent(ZSET, increments(words) ? "zincr" : "zadd"));
    }

    private static boolean increments(List<Bytes> words) {
        EnumSet<AddOption> options = EnumSet.noneOf(AddOption.class);
        readOptions(words, options);
        return options.contains(AddOption.INCR);
    }

    /** Returns how many words are options. */
    private static int readOptions(List<Bytes> words, EnumSet<AddOption> options) {
        int count = 0;
        for (Bytes word : words) {
            AddOption option = AddOption.named(word);
            if (option == null) {
                break;
            }
            options.add(option);
            count++;
        }
        return count;
    }

    private static Reply addToScore(List<Bytes> words, Slot slot) {
        return add(EnumSet.of(AddOption.INCR), words, slot);
    }

    public static Reply add(List<Bytes> words, Slot slot) {
        return add(EnumSet.noneOf(AddOption.class), words, slot);
    }

    private static Reply add(EnumSet<AddOption> options, List<Bytes> words, Slot slot) {
        List<Bytes> pairs = words.subList(readOptions(words, options), words.size());
        check(options, pairs.size());
        double[] scores = new double[pairs.size() / 2];
        Arrays.setAll(scores, pair -> Doubles.parse(pairs.get(2 * pair)));
        SlotElements sorted = sorted(slot);
        if (options.contains(AddOption.INCR)) {
            return increment(options, sorted, pairs.get(1), scores[0]);
        }
        long counted = 0;
        for (int pair = 0; pair < scores.length; pair++) {
            Element wanted = Element.scored(pairs.get(2 * pair + 1), scores[pair]);
            Element old = sorted.get(wanted.name());
            if (!allows(options, old, scores[pair])) {
                continue;
            }
            if (Objects.equals(wanted, old)) {
                sorted.keep(wanted);
            } else {
                sorted.put(wanted);
                counted += old == null || options.contains(AddOption.CH) ? 1 : 0;
            }
        }
        return Reply.of(counted);
    }

    private static void check(EnumSet<AddOption> options, int words) {
        if (words == 0 || words % 2 != 0) {
            throw CommandException.syntax();
        }
        CommandException.unless(
                !options.contains(AddOption.NX) || !options.contains(AddOption.XX),
                "ERR XX and NX options at the same time are not compatible");
        CommandException.unless(
                options.size() <= 1
                        || Stream.of(AddOption.GT, AddOption.LT, AddOption.NX)
                                        .filter(options::contains)
                                        .count()
                                <= 1,
                "ERR GT, LT, and/or NX options at the same time are not compatible");
        CommandException.unless(
                !options.contains(AddOption.INCR) || words == 2,
                "ERR INCR option supports a single increment-element pair");
    }

    private static boolean allows(EnumSet<AddOption> options, @Nullable Element old, double score) {
        if (old == null) {
            return !options.contains(AddOption.XX);
        }
        return !options.contains(AddOption.NX)
                && !(options.contains(AddOption.GT) && score <= old.score())
                && !(options.contains(AddOption.LT) && score >= old.score());
    }

    private static Reply increment(EnumSet<AddOption> options, SlotElements sorted, Bytes name, double amount) {
        Element old = sorted.get(name);
        double before = old == null ? 0 : old.score();
        double score = old == null ? amount : before + amount;
        if (!allows(options, old, score)) {
            return Reply.NIL;
        }
        CommandException.unless(!Double.isNaN(score), "ERR resulting score is not a number (NaN)");
        Element result = Element.scored(name, score);
        if (!Objects.equals(result, old)) {
            if (Double.isFinite(score)) {
                sorted.add(result, new BigDecimal(score).subtract(new BigDecimal(before)));
            } else {
                sorted.put(result);
            }
        }
        return new Reply.Real(score);
    }

    private static Verb rank(String name, boolean isReverse) {
        return reader(name, -3, (words, slot) -> {
            if (words.size() > 2) {
                throw CommandException.arity(name);
            }
            boolean hasScore = words.size() == 2;
            if (hasScore && !Argument.option(words.get(1)).equals("withscore")) {
                throw CommandException.syntax();
            }
            SlotElements sorted = sorted(slot);
            Element member = sorted.get(words.getFirst());
            if (member == null) {
                return hasScore ? Reply.NIL_ARRAY : Reply.NIL;
            }
            Reply rank = Reply.of(sorted.count(
                    isReverse ? new Range(Range.above(member.order()), null) : new Range(Bytes.EMPTY, member.order())));
            return hasScore ? Reply.array(List.of(rank, scoreOf(member))) : rank;
        });
    }
}
