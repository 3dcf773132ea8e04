package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Increments of a string, and of fields and scores that come into use one after the other. In the end each number has
 * all acknowledged increments, and beyond them at most those with an unknown outcome.
 */
final class Increments implements CommandHistory {

    static final String STRING = "counter";
    static final String HASH = "hash";
    static final String SORTED_SET = "ranking";

    private static final int CALLS_OF_NAME = 20;

    private final SortedMap<String, Sum> sums = new TreeMap<>();
    private int calls;

    private static final class Sum {
        long acknowledged;
        long unknown;
        long found;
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
        Sum sum = sums.computeIfAbsent(read, _ -> new Sum());
        return new Pipeline(0, List.of(line), answer -> {
            sum.acknowledged += answer.isDone() ? 1 : 0;
            sum.unknown += answer.ending() == PipelineAnswer.Ending.UNKNOWN ? 1 : 0;
        });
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
            if (sum.found < sum.acknowledged || sum.found > sum.acknowledged + sum.unknown) {
                return Optional.of(entry.getKey() + " is " + sum.found + " after " + sum.acknowledged
                        + " acknowledged increments, and " + sum.unknown + " with an unknown outcome");
            }
        }
        return Optional.empty();
    }
}
