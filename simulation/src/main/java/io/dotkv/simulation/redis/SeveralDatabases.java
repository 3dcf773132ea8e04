package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link MergingHistory} in each of some databases, with the same names of keys. In a further database those keys
 * are overwritten and flushed. A command that reaches another database than its own breaks one of the histories.
 */
public final class SeveralDatabases implements CommandHistory {

    private static final int FLUSHED = 3;

    /** All databases that it writes. */
    public static final List<Integer> NUMBERS = List.of(0, 2, FLUSHED, 15);

    private final SortedMap<Integer, CommandHistory> histories = new TreeMap<>();

    public SeveralDatabases(Attempts attempts) {
        NUMBERS.stream()
                .filter(number -> number != FLUSHED)
                .forEach(number -> histories.put(number, new MergingHistory(number, attempts)));
    }

    @Override
    public Pipeline next(RandomSource random) {
        int database = NUMBERS.get(random.nextInt(NUMBERS.size()));
        CommandHistory history = histories.get(database);
        if (history != null) {
            return in(database, history.next(random));
        }
        String line = switch (random.nextInt(4)) {
            case 0 -> "FLUSHDB";
            case 1 -> "XADD " + StreamHistory.KEY + " MAXLEN 2 * other 0";
            default -> "SET " + MergingHistory.KEYS.get(random.nextInt(MergingHistory.KEYS.size())) + " -1";
        };
        return new Pipeline(FLUSHED, List.of(line), _ -> {});
    }

    private static Pipeline in(int database, Pipeline pipeline) {
        return new Pipeline(database, pipeline.lines(), pipeline.ended());
    }

    @Override
    public List<Pipeline> lastReads() {
        return histories.entrySet().stream()
                .flatMap(each -> each.getValue().lastReads().stream().map(read -> in(each.getKey(), read)))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        return histories.entrySet().stream()
                .flatMap(each ->
                        each.getValue().violation().map(how -> "in database " + each.getKey() + ", " + how).stream())
                .findFirst();
    }
}
