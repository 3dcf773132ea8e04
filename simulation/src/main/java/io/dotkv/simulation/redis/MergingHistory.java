package io.dotkv.simulation.redis;

import com.google.common.collect.Iterables;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import java.util.List;
import java.util.Optional;

/**
 * Commands on database 0 during faults. Afterwards no acknowledged increment or element is missing, nothing removed is
 * back, and nothing refused has happened. The collections grow beyond the rows of their keys, and shrink again.
 */
public final class MergingHistory implements CommandHistory {

    /** The string that it increments. */
    public static final String INCREMENTED = Increments.STRING;

    /** All keys that it writes. */
    public static final List<String> KEYS =
            List.of(Increments.STRING, "set", Increments.HASH, Increments.SORTED_SET, "list", ReplacedKey.KEY);

    private final List<CommandHistory> parts;

    /** @param database to which its commands are sent */
    public MergingHistory(int database, Attempts attempts) {
        parts = List.of(
                new Increments(database, attempts),
                new UniqueElements(Kind.SET, "set", database, attempts),
                new UniqueElements(Kind.HASH, Increments.HASH, database, attempts),
                new UniqueElements(Kind.SORTED_SET, Increments.SORTED_SET, database, attempts),
                new UniqueElements(Kind.LIST, "list", database, attempts),
                new ReplacedKey());
    }

    @Override
    public Pipeline next(RandomSource random) {
        Pipeline plain = parts.get(random.nextInt(3) == 0 ? 0 : random.nextInt(parts.size()))
                .next(random);
        String line = Iterables.getOnlyElement(plain.lines());
        // The added requests reply with a status, which is no word of the answer.
        List<String> lines = switch (random.nextInt(6)) {
            case 0 -> List.of("MULTI", line, "UNWATCH", "EXEC"); // Its change is staged, as that of a script.
            case 1 -> List.of("TYPE set", "TYPE list", "TYPE other", line); // It is split among the replicas.
            default -> plain.lines();
        };
        return new Pipeline(0, lines, plain.ended());
    }

    @Override
    public List<Pipeline> lastReads() {
        return parts.stream().flatMap(part -> part.lastReads().stream()).toList();
    }

    @Override
    public Optional<String> violation() {
        return parts.stream().flatMap(part -> part.violation().stream()).findFirst();
    }
}
