package io.dotkv.simulation.redis;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A hash with fields that expire in seconds, and others that outlive the run. In the end it has each acknowledged field
 * of the second sort, unless that was deleted: a new expiry brings no field back.
 */
public final class ExpiringFields implements CommandHistory {

    public static final String KEY = "sessions";

    private static final int LONG_SECONDS = 10_000_000;

    private final Attempts attempts;
    private final List<String> kept = new ArrayList<>();
    private final Set<String> absent = new TreeSet<>();
    private List<String> found = List.of("0");
    private int issued;

    public ExpiringFields(Attempts attempts) {
        this.attempts = attempts;
    }

    @Override
    public Pipeline next(RandomSource random) {
        String recent = " FIELDS 1 long" + (issued - random.nextInt(4));
        String brief = " FIELDS 1 short" + random.nextInt(5);
        return switch (random.nextInt(8)) {
            case 0 -> unchecked("HSETEX " + KEY + " PX " + random.nextInt(5_000) + brief + " v");
            case 1 -> unchecked("HPEXPIRE " + KEY + " " + random.nextInt(5_000) + brief);
            case 2 -> unchecked("HPERSIST " + KEY + recent);
            case 3, 4 -> unchecked("HGETEX " + KEY + " EX " + LONG_SECONDS + recent);
            case 5 -> kept.isEmpty() ? add() : delete(kept.removeLast());
            default -> add();
        };
    }

    private static Pipeline unchecked(String line) {
        return new Pipeline(0, List.of(line), _ -> {});
    }

    private Pipeline add() {
        String name = "long" + ++issued;
        return new Pipeline(
                0, List.of("HSETEX " + KEY + " EX " + LONG_SECONDS + " FIELDS 1 " + name + " v"), answer -> {
                    switch (answer.ending()) {
                        case DONE -> kept.add(name);
                        case NOT_APPLIED -> absent.add(name);
                        case UNKNOWN -> {}
                    }
                });
    }

    private Pipeline delete(String name) {
        return new Pipeline(0, List.of("HDEL " + KEY + " " + name), answer -> {
            if (answer.words().equals(List.of("1"))) {
                absent.add(name);
            }
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        // A transaction takes place at one instant, so no field expires between the reads.
        return List.of(new Pipeline(
                0, List.of("MULTI", "HLEN " + KEY, "HKEYS " + KEY, "EXEC"), answer -> found = answer.words()));
    }

    @Override
    public Optional<String> violation() {
        return Integer.parseInt(found.getFirst()) == found.size() - 1
                        && found.containsAll(kept)
                        && found.stream()
                                .filter(absent::contains)
                                .allMatch(name -> attempts.excusesReturn(Key.of(KEY), name))
                ? Optional.empty()
                : Optional.of(KEY + " must have " + kept + " and not " + absent
                        + ", but has this size and these fields: " + found);
    }
}
