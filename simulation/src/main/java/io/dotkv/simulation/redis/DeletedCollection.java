package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A sorted set that gets hundreds of members, and is then deleted or expires. What survives depends on what each
 * replica had seen, so only its size is compared with its elements.
 */
public final class DeletedCollection implements CommandHistory {

    public static final String KEY = "deleted";

    private static final int MEMBERS_AT_ONCE = 150;

    private int issued;
    private boolean isFilled;
    private List<String> found = List.of("0");

    @Override
    public Pipeline next(RandomSource random) {
        isFilled = !isFilled || random.nextInt(3) == 0;
        String line = isFilled
                ? IntStream.range(0, MEMBERS_AT_ONCE)
                        .mapToObj(_ -> random.nextInt(100) + " m" + ++issued)
                        .collect(Collectors.joining(" ", "ZADD " + KEY + " ", ""))
                : random.nextInt(4) == 0 ? "PEXPIRE " + KEY + " 1" : "DEL " + KEY;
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
