package io.dotkv.commands.stream;

import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Run;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a consumer group need not deliver any more. An entry is named by its {@link Origin}: a random
 * <i>token</i> that identifies the actor that added it, and its number among the entries of that actor. The set is
 * stored as runs of numbers that neither overlap nor touch. Used by one thread.
 */
public final class PassedOrigins {

    private final TreeMap<Origin, Run> byFirst = new TreeMap<>();

    public PassedOrigins(List<Run> runs) {
        runs.forEach(run -> add(run.first().token(), run.first().number(), run.lastNumber()));
    }

    public boolean contains(Origin origin) {
        return firstMissing(origin.token(), origin.number()) != origin.number();
    }

    /** The least number of a token, at or above {@code from}, that is not in the set. */
    long firstMissing(long token, long from) {
        Run run = runFrom(token, from);
        return run == null ? from : Math.max(from, run.lastNumber() + 1);
    }

    /** How many numbers of a token, from 1 to {@code last}, are not in the set. */
    long countMissing(long token, long last) {
        long missing = last;
        for (Run run : byFirst.subMap(new Origin(token, 0), true, new Origin(token, last), true)
                .values()) {
            missing -=
                    Math.min(last, run.lastNumber()) - Math.max(1, run.first().number()) + 1;
        }
        return missing;
    }

    void add(long token, long first, long last) {
        if (first > last) {
            return;
        }
        long low = first;
        long high = last;
        for (Run run = runFrom(token, last + 1);
                run != null && run.lastNumber() + 1 >= first;
                run = runFrom(token, last + 1)) {
            byFirst.remove(run.first());
            low = Math.min(low, run.first().number());
            high = Math.max(high, run.lastNumber());
        }
        Origin start = new Origin(token, low);
        byFirst.put(start, new Run(start, high));
    }

    void remove(Origin origin) {
        Run run = runFrom(origin.token(), origin.number());
        if (run != null && run.lastNumber() >= origin.number()) {
            byFirst.remove(run.first());
            add(origin.token(), run.first().number(), origin.number() - 1);
            add(origin.token(), origin.number() + 1, run.lastNumber());
        }
    }

    List<Run> runs() {
        return List.copyOf(byFirst.values());
    }

    /** The last run of a token that begins at or below a number. */
    private @Nullable Run runFrom(long token, long number) {
        Map.Entry<Origin, Run> below = byFirst.floorEntry(new Origin(token, number));
        return below == null || below.getKey().token() != token ? null : below.getValue();
    }
}
