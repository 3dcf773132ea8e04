package io.dotkv.simulation.redis;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.Excuse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Increments a string, hash fields and scores. New fields and scores come into use as the run goes on. In the end each
 * number must contain all acknowledged increments, and beyond them at most the increments with an unknown outcome. Each
 * further increment needs an {@link Excuse}, which explains why an attempt has counted twice.
 */
final class Increments implements CommandHistory {

    static final String STRING = "counter";
    static final String HASH = "hash";
    static final String SORTED_SET = "ranking";

    private static final int CALLS_OF_NAME = 20;

    private final SortedMap<String, Sum> sums = new TreeMap<>();
    private final int database;
    private final Attempts attempts;
    private int calls;

    private static final class Sum {
        final Command command;
        long acknowledged;
        long unknown;

        long found;

        Sum(Command command) {
            this.command = command;
        }
    }

    Increments(int database, Attempts attempts) {
        this.database = database;
        this.attempts = attempts;
    }

    @Override
    public Pipeline next(RandomSource random) {
        String name = "sum" + Math.max(0, ++calls / CALLS_OF_NAME - random.nextInt(3));
        return switch (random.nextInt(3)) {
            case 0 -> increment("INCR " + STRING, "GET " + STRING);
            case 1 -> increment("HINCRBY " + HASH + " " + name + " 1", "HGET " + HASH + " " + name);
            default -> increment("ZINCRBY " + SORTED_SET + " 1 " + name, "ZSCORE " + SORTED_SET + " " + name);
        };
    }

    private Pipeline increment(String line, String read) {
        Sum sum = sums.computeIfAbsent(read, _ -> new Sum(commandOf(line)));
        return new Pipeline(0, List.of(line), answer -> {
            sum.acknowledged += answer.isDone() ? 1 : 0;
            sum.unknown += answer.ending() == PipelineAnswer.Ending.UNKNOWN ? 1 : 0;
        });
    }

    private Command commandOf(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return Command.of(
                Verbs.named(words.getFirst().toLowerCase(Locale.ROOT)),
                DatabaseKeys.stored(database, Key.of(words.get(1))),
                words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new));
    }

    @Override
    public List<Pipeline> lastReads() {
        return sums.entrySet().stream()
                .map(entry -> new Pipeline(
                        0,
                        List.of(entry.getKey()),
                        answer -> entry.getValue().found = answer.values().stream()
                                .mapToLong(Long::parseLong)
                                .sum()))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        for (Map.Entry<String, Sum> entry : sums.entrySet()) {
            Sum sum = entry.getValue();
            long surplus = sum.found - sum.acknowledged - sum.unknown;
            List<Excuse> excuses = surplus > 0 ? attempts.surplusOf(sum.command) : List.of();
            if (sum.found < sum.acknowledged || surplus > excuses.size()) {
                return Optional.of(entry.getKey() + " is " + sum.found + " after " + sum.acknowledged
                        + " acknowledged increments, " + sum.unknown + " with an unknown outcome, and the excuses "
                        + excuses);
            }
            excuses.forEach(excuse -> attempts.excuses().use(excuse, database + " " + entry.getKey()));
        }
        return Optional.empty();
    }
}
