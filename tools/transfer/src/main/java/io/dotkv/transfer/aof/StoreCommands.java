package io.dotkv.transfer.aof;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.commands.set.ScoreAggregate;
import io.dotkv.commands.string.BitCombination;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Computes the destination key of a command in a Redis append-only file, such as {@code BITOP} or {@code ZUNIONSTORE},
 * from the command's source keys.
 */
final class StoreCommands {

    private StoreCommands() {}

    /** @param sources the keys that the command reads, in the order of {@link LoggedCommand#sources} */
    static LoggedKey resultOf(LoggedCommand command, List<LoggedKey> sources) {
        CommandException.unless(!sources.isEmpty(), "ERR wrong number of arguments");
        LoggedKey first = sources.getFirst();
        return switch (command.name()) {
            case "bitop" -> bits(command.option(1), sources);
            case "zrangestore" -> range(first, command.from(3));
            case "geosearchstore" -> places(first.run(".geosearch", command.from(3)));
            case "georadius", "georadiusbymember" -> {
                // A verb works on one key, so the name of the destination is blanked in its arguments.
                List<Bytes> words = new ArrayList<>(command.words());
                command.storeOptions().forEach(at -> words.set(at + 1, Bytes.EMPTY));
                yield places(first.run("." + command.name(), words.subList(2, words.size())));
            }
            default -> combined(command, sources);
        };
    }

    private static LoggedKey bits(String operation, List<LoggedKey> sources) {
        BitCombination bits = new BitCombination(operation);
        for (LoggedKey source : sources) {
            bits.add(source.run("get") instanceof Reply.Bulk(Bytes string) ? string.array() : new byte[0]);
        }
        List<Element> string = bits.length() == 0 ? List.of() : List.of(Element.field(Bytes.EMPTY, bits.finish()));
        return new LoggedKey().fill(Kind.STRING, string, 0);
    }

    private static LoggedKey range(LoggedKey source, List<Bytes> arguments) {
        List<Element> members = wordsOf(source.run("zrange", arguments)).stream()
                .map(name -> Element.scored(name, ((Reply.Real) source.run("zscore", name)).value()))
                .toList();
        return new LoggedKey().fill(Kind.SORTED_SET, members, 0);
    }

    private static LoggedKey places(Reply namesAndRanks) {
        List<Element> members = Lists.transform(
                Lists.partition(wordsOf(namesAndRanks), 2),
                pair -> new Element(pair.getFirst(), pair.getLast(), Bytes.EMPTY));
        return new LoggedKey().fill(Kind.SORTED_SET, members, 0);
    }

    private static List<Bytes> wordsOf(Reply array) {
        return ((Reply.Items) array).items().stream().map(StoreCommands::wordOf).toList();
    }

    private static Bytes wordOf(Reply item) {
        CommandException.unless(item instanceof Reply.Bulk, "ERR syntax error");
        return ((Reply.Bulk) item).bytes();
    }

    /** The union, intersection or difference of sets and sorted sets. */
    private static LoggedKey combined(LoggedCommand command, List<LoggedKey> sources) {
        boolean isSorted = command.name().startsWith("z");
        Weighting weighting = Weighting.of(isSorted ? command.from(3 + sources.size()) : List.of(), sources.size());
        List<Map<Bytes, Double>> operands = IntStream.range(0, sources.size())
                .mapToObj(at -> scoresOf(sources.get(at), weighting.weights.get(at)))
                .toList();
        if (!command.name().endsWith("diffstore")) {
            // Redis adds the smallest source first, and the order decides how the sums are rounded.
            operands =
                    operands.stream().sorted(Comparator.comparingInt(Map::size)).toList();
        }
        Map<Bytes, Double> result = operands.getFirst();
        for (Map<Bytes, Double> other : operands.subList(1, operands.size())) {
            if (command.name().endsWith("diffstore")) {
                other.keySet().forEach(result::remove);
                continue;
            } else if (command.name().endsWith("interstore")) {
                result.keySet().retainAll(other.keySet());
                other.keySet().retainAll(result.keySet());
            }
            other.forEach((name, score) -> result.merge(name, score, weighting.aggregate::combine));
        }
        Iterable<Element> members = Iterables.transform(
                result.entrySet(),
                each -> isSorted ? Element.scored(each.getKey(), each.getValue()) : Element.member(each.getKey()));
        return new LoggedKey().fill(isSorted ? Kind.SORTED_SET : Kind.SET, members, 0);
    }

    private static Map<Bytes, Double> scoresOf(LoggedKey source, double weight) {
        Kind kind = source.kind();
        CommandException.unless(
                kind == null || kind == Kind.SET || kind == Kind.SORTED_SET, CommandException.WRONG_TYPE);
        Map<Bytes, Double> scores = new LinkedHashMap<>();
        source.elements().forEach(each -> scores.put(each.name(), ScoreAggregate.weighted(kind, each, weight)));
        return scores;
    }

    private record Weighting(List<Double> weights, ScoreAggregate aggregate) {

        static Weighting of(List<Bytes> options, int sources) {
            List<Double> weights = new ArrayList<>(Collections.nCopies(sources, 1.0));
            String aggregate = "sum";
            for (Iterator<Bytes> rest = options.iterator(); rest.hasNext(); ) {
                switch (Argument.option(rest.next())) {
                    case "weights" ->
                        weights.replaceAll(
                                _ -> Doubles.asDouble(Argument.next(rest)).orElseThrow(CommandException::syntax));
                    case "aggregate" -> aggregate = Argument.option(Argument.next(rest));
                    default -> throw CommandException.syntax();
                }
            }
            return new Weighting(weights, ScoreAggregate.named(aggregate));
        }
    }
}
