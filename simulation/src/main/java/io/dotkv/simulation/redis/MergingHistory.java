package io.dotkv.simulation.redis;

import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.Optional;

/**
 * Commands on database 0 during faults. Afterwards no acknowledged increment or element is missing, nothing removed is
 * back, and nothing refused has happened. The collections grow beyond the rows of their keys, and shrink again.
 */
public final class MergingHistory implements CommandHistory {

    /** All keys that it writes. */
    public static final List<String> KEYS =
            List.of(Increments.STRING, "set", Increments.HASH, Increments.SORTED_SET, "list", ReplacedKey.KEY);

    private final List<CommandHistory> parts = List.of(
            new Increments(),
            new UniqueElements(Kind.SET, "set"),
            new UniqueElements(Kind.HASH, Increments.HASH),
            new UniqueElements(Kind.SORTED_SET, Increments.SORTED_SET),
            new UniqueElements(Kind.LIST, "list"),
            new ReplacedKey());

    @Override
    public Pipeline next(RandomSource random) {
        return parts.get(random.nextInt(3) == 0 ? 0 : random.nextInt(parts.size()))
                .next(random);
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
