package io.dotkv.simulation;

import io.dotkv.simulation.history.Excuse;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts how often the checks of many runs have used each excuse, and in how many runs. Any thread. */
public final class ExcuseTally {
    private final Map<Excuse, Integer> uses = new EnumMap<>(Excuse.class);
    private final Map<Excuse, Integer> runsWith = new EnumMap<>(Excuse.class);
    private int runs;
    private int runsCountingTwice;

    public synchronized void add(RunResult result) {
        runs++;
        runsCountingTwice += result.excuses().keySet().stream().anyMatch(Excuse::isForCountingTwice) ? 1 : 0;
        result.excuses().forEach((excuse, count) -> {
            uses.merge(excuse, count, Integer::sum);
            runsWith.merge(excuse, 1, Integer::sum);
        });
    }

    /** In words. */
    @Override
    public synchronized String toString() {
        if (uses.isEmpty()) {
            return "no excuse used";
        }
        String each = uses.keySet().stream()
                .map(excuse -> excuse + " " + uses.get(excuse) + " times in " + runsWith.get(excuse) + " runs")
                .collect(Collectors.joining(", "));
        return String.format(
                Locale.ROOT,
                "excuses: %s; one for counting twice in %.1f %% of the runs",
                each,
                100.0 * runsCountingTwice / runs);
    }
}
