package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sets in a database that evicts, to which clients add members that never repeat. An eviction may take any member, but
 * not without all that were acknowledged before that one was sent. Otherwise the key would show an older state.
 */
public final class CacheHistory implements CommandHistory {
    public static final int DATABASE = 9;
    public static final long MAX_BYTES = 1_000;
    public static final List<String> KEYS =
            IntStream.range(0, 16).mapToObj(number -> "cached" + number).toList();

    private final List<Added> acknowledged = new ArrayList<>();
    private final Set<String> found = new TreeSet<>();
    private int members;

    /** @param before how many members were acknowledged when it was sent */
    private record Added(String key, String member, int before) {}

    @Override
    public Pipeline next(RandomSource random) {
        Added added = new Added(KEYS.get(random.nextInt(KEYS.size())), "m" + members++, acknowledged.size());
        return new Pipeline(DATABASE, List.of("SADD " + added.key + " " + added.member), answer -> {
            if (answer.isDone()) {
                acknowledged.add(added);
            }
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        return List.of(readAll(found::addAll));
    }

    /** Reads the members of all sets. */
    public static Pipeline readAll(Consumer<List<String>> taker) {
        return new Pipeline(
                DATABASE, KEYS.stream().map(key -> "SMEMBERS " + key).toList(), answer -> taker.accept(answer.words()));
    }

    @Override
    public Optional<String> violation() {
        return acknowledged.stream()
                .filter(gone -> !found.contains(gone.member))
                .flatMap(gone -> acknowledged.subList(0, gone.before).stream()
                        .filter(older -> older.key.equals(gone.key) && found.contains(older.member))
                        .map(older -> gone.key + " has lost " + gone.member + ", and has the older " + older.member))
                .findFirst();
    }
}
