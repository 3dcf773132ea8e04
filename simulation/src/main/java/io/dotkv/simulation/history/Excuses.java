package io.dotkv.simulation.history;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The excuses without which a check of a run would have failed. */
public final class Excuses {
    private final Map<Excuse, Set<String>> subjects = new EnumMap<>(Excuse.class);

    /** @param subject the write or the counter that is excused. It counts once, however often it is checked */
    public void use(Excuse excuse, String subject) {
        subjects.computeIfAbsent(excuse, _ -> new TreeSet<>()).add(subject);
    }

    /** How often each excuse was used, without those that were not. */
    public Map<Excuse, Integer> counts() {
        Map<Excuse, Integer> counts = new EnumMap<>(Excuse.class);
        subjects.forEach((excuse, all) -> counts.put(excuse, all.size()));
        return counts;
    }
}
