package io.dotkv.cli.collections;

import com.google.common.collect.Lists;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.ElementRange;
import io.dotkv.client.collections.Scored;
import io.dotkv.client.collections.StoredCollection;
import io.dotkv.client.collections.StoredSortedSet;
import io.dotkv.client.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code dotkv sorted-set}. */
@Command(
        name = "sorted-set",
        description = "Reads and changes sorted sets of any size: members in the order of their scores.",
        subcommands = {
            SortedSetCommand.Add.class,
            SortedSetCommand.Increment.class,
            SortedSetCommand.Remove.class,
            SortedSetCommand.Score.class,
            SortedSetCommand.Rank.class,
            SortedSetCommand.Pop.class,
            SortedSetCommand.Size.class,
            SortedSetCommand.Elements.class
        })
public final class SortedSetCommand extends KindCommand<Scored<Bytes>> {
    @Override
    StoredCollection<Scored<Bytes>> collection(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
        return collections.sortedSet(key);
    }

    @Override
    ElementLine line(Scored<Bytes> element) {
        return ElementLine.scored(element);
    }

    @Command(name = "add", description = "Adds members or changes their scores, and prints how many are new.")
    static final class Add extends OnCollection.Write {

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "MEMBER SCORE",
                description = "Up to 1000 members, each followed by its score. (Use -- before -inf.)")
        private List<String> words = new ArrayList<>();

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            UsageException.refuse(words.size() % 2 != 0, "the last MEMBER has no SCORE");
            return show(
                    "added",
                    collections
                            .sortedSet(key)
                            .addAll(Lists.partition(words, 2).stream()
                                    .map(Add::scored)
                                    .toList()));
        }

        private static Scored<Bytes> scored(List<String> pair) {
            try {
                return new Scored<>(Bytes.of(pair.getFirst()), ScoreText.parse(pair.getLast()));
            } catch (TypeConversionException wrong) {
                throw new UsageException("each MEMBER is followed by its SCORE, and " + wrong.getMessage());
            }
        }
    }

    @Command(name = "increment", description = "Adds to the score of a member. A missing member counts as 0.")
    static final class Increment extends OnCollection.Write {

        @Parameters(index = "1", paramLabel = "MEMBER", description = "The member.")
        private String member = "";

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "AMOUNT",
                converter = ScoreText.class,
                description = "Negative to subtract. Default: 1.")
        private double amount = 1;

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("score", ScoreText.shown(collections.sortedSet(key).increment(Bytes.of(member), amount)));
        }
    }

    @Command(name = "remove", description = "Removes members from a sorted set, and prints how many were there.")
    static final class Remove extends WriteMembers {
        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            return show("removed", collections.sortedSet(key).removeAll(bytes(members)));
        }
    }

    @Command(name = "score", description = "Prints the score of a member.")
    static final class Score extends LookUpMember {
        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            OptionalDouble score = collections.sortedSet(key).score(Bytes.of(member));
            return score.isPresent()
                    ? show("score", ScoreText.shown(score.getAsDouble()))
                    : lacks("no member " + DisplayText.line(member));
        }
    }

    @Command(name = "rank", description = "Prints how many members come before one, at the cost of a step for each.")
    static final class Rank extends LookUpMember {
        @Option(names = "--reverse", description = "Count from the highest score.")
        private boolean reverse;

        @Override
        int run(CollectionKeys<Bytes, Bytes> collections, Bytes key) {
            StoredSortedSet<Bytes> set = collections.sortedSet(key);
            OptionalLong rank = reverse ? set.reverseRank(Bytes.of(member)) : set.rank(Bytes.of(member));
            return rank.isPresent() ? show("rank", rank.getAsLong()) : lacks("no member " + DisplayText.line(member));
        }
    }

    @Command(name = "pop", description = "Removes and prints the member with the lowest score.")
    static final class Pop extends PopElements {

        @Option(names = "--highest", description = "Pop the highest score instead.")
        private boolean highest;

        @Override
        Stream<ElementLine> pop(CollectionKeys<Bytes, Bytes> collections, Bytes key, int most) {
            StoredSortedSet<Bytes> set = collections.sortedSet(key);
            return (highest ? set.popMax(most) : set.popMin(most)).stream().map(ElementLine::scored);
        }
    }

    @Command(name = "size", description = "Prints the number of members of a sorted set.")
    static final class Size extends CountElements {}

    @Command(
            name = "scan",
            description = "Lists members with their scores, the lowest first: all, or a range by score or by rank.")
    static final class Elements extends ScanElements.InOrder {

        @Option(
                names = "--min",
                paramLabel = "SCORE",
                converter = ScoreText.class,
                description = "Only scores from this one on.")
        private @Nullable Double min;

        @Option(
                names = "--above",
                paramLabel = "SCORE",
                converter = ScoreText.class,
                description = "Only scores above this one.")
        private @Nullable Double above;

        @Option(
                names = "--max",
                paramLabel = "SCORE",
                converter = ScoreText.class,
                description = "Only scores up to this one.")
        private @Nullable Double max;

        @Option(
                names = "--below",
                paramLabel = "SCORE",
                converter = ScoreText.class,
                description = "Only scores below this one.")
        private @Nullable Double below;

        @Override
        ElementRange range() {
            UsageException.refuse(min != null && above != null, "give either --min or --above");
            UsageException.refuse(max != null && below != null, "give either --max or --below");
            ElementRange range = super.range();
            range = min == null ? range : range.withMinScore(min);
            range = above == null ? range : range.above(above);
            range = max == null ? range : range.withMaxScore(max);
            return below == null ? range : range.below(below);
        }
    }
}
