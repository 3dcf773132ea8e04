package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A key that is filled, popped, deleted and given expiries. What survives depends on what each replica had seen,
 * so only its size is compared with its elements. It keeps the sweeps busy during the faults.
 */
final class ReplacedKey implements CommandHistory {

    static final String KEY = "scratch";

    private static final int MANY = 90;

    private List<String> found = List.of("0");

    @Override
    public Pipeline next(RandomSource random) {
        String line = switch (random.nextInt(10)) {
            case 0, 1 -> "DEL " + KEY;
            case 2 -> "PEXPIRE " + KEY + " " + random.nextInt(5_000);
            case 3 -> "PERSIST " + KEY;
            case 4 -> "ZPOPMIN " + KEY + " " + random.nextInt(MANY);
            default ->
                IntStream.rangeClosed(0, random.nextInt(MANY))
                        .mapToObj(_ -> random.nextInt(9) + " m" + random.nextInt(2 * MANY))
                        .collect(Collectors.joining(" ", "ZADD " + KEY + " ", ""));
        };
        return new Pipeline(0, List.of(line), _ -> {});
    }

    @Override
    public List<Pipeline> lastReads() {
        // It must not expire between the reads.
        List<String> lines = List.of("PERSIST " + KEY, "ZCARD " + KEY, "ZRANGE " + KEY + " 0 -1");
        return List.of(new Pipeline(
                0,
                lines,
                answer -> found = answer.words().subList(1, answer.words().size())));
    }

    @Override
    public Optional<String> violation() {
        return Integer.parseInt(found.getFirst()) == found.size() - 1
                ? Optional.empty()
                : Optional.of(KEY + " has this size and these elements: " + found);
    }
}
