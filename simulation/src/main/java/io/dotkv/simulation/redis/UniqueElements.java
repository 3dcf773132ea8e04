package io.dotkv.simulation.redis;

import com.google.common.collect.Sets;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Adds unique elements to one collection, and removes elements whose addition was acknowledged (from a list, by pops).
 * In the end the collection has each acknowledged element once, except that a removed or refused element is absent.
 */
final class UniqueElements implements CommandHistory {

    private static final int MANY = 40;
    private static final int LARGE = 150;

    private final Kind kind;
    private final String key;
    private final Predicate<String> mayBeBack;

    /** The acknowledged elements that no removal has named or returned. */
    private final TreeSet<String> kept = new TreeSet<>();

    private final Set<String> absent = new TreeSet<>();

    private List<String> found = List.of();
    private int foundSize;
    private int issued;

    /** How many elements the pops with an unknown outcome may have taken. */
    private int mayBePopped;

    private boolean shrinks;

    UniqueElements(Kind kind, String key, int database, Attempts attempts) {
        this.mayBeBack =
                name -> kind != Kind.LIST && attempts.excusesReturn(DatabaseKeys.stored(database, Key.of(key)), name);
        this.kind = kind;
        this.key = key;
    }

    @Override
    public Pipeline next(RandomSource random) {
        shrinks = kept.size() > LARGE || (shrinks && !kept.isEmpty());
        int count = random.nextInt(2) == 0 ? 1 : 1 + random.nextInt(MANY);
        if (kept.isEmpty() || shrinks == (random.nextInt(4) == 0)) {
            return add(IntStream.range(0, count).mapToObj(_ -> "e" + ++issued).toList());
        }
        return kind == Kind.LIST
                ? pop(count)
                : remove(kept.stream()
                        .skip(random.nextInt(kept.size()))
                        .limit(count)
                        .toList());
    }

    private Pipeline add(List<String> names) {
        String line = switch (kind) {
            case SET -> "SADD " + key + " " + String.join(" ", names);
            case HASH -> "HSET " + key + " " + String.join(" v ", names) + " v";
            case SORTED_SET -> "ZADD " + key + " 1 " + String.join(" 1 ", names);
            case LIST, STRING, STREAM -> "RPUSH " + key + " " + String.join(" ", names);
        };
        return new Pipeline(0, List.of(line), answer -> {
            switch (answer.ending()) {
                case DONE ->
                    names.stream().filter(name -> !absent.contains(name)).forEach(kept::add);
                case NOT_APPLIED -> absent.addAll(names);
                case UNKNOWN -> {}
            }
        });
    }

    private Pipeline remove(List<String> names) {
        names.forEach(kept::remove);
        String verb = kind == Kind.SET ? "SREM " : kind == Kind.HASH ? "HDEL " : "ZREM ";
        return new Pipeline(0, List.of(verb + key + " " + String.join(" ", names)), answer -> {
            // A replica removes only the elements that it has, so they are surely gone only if the reply counts all.
            if (answer.isDone() && answer.words().equals(List.of(Integer.toString(names.size())))) {
                absent.addAll(names);
            } else if (answer.ending() == PipelineAnswer.Ending.NOT_APPLIED) {
                kept.addAll(names);
            }
        });
    }

    private Pipeline pop(int count) {
        return new Pipeline(0, List.of("LPOP " + key + " " + count), answer -> {
            if (answer.isDone()) {
                answer.values().forEach(kept::remove);
                absent.addAll(answer.values());
            }
            mayBePopped += answer.ending() == PipelineAnswer.Ending.UNKNOWN ? count : 0;
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        List<String> lines = switch (kind) {
            case SET -> List.of("SCARD " + key, "SMEMBERS " + key);
            case HASH -> List.of("HLEN " + key, "HKEYS " + key);
            case SORTED_SET -> List.of("ZCARD " + key, "ZRANGE " + key + " 0 -1");
            case LIST, STRING, STREAM -> List.of("LLEN " + key, "LRANGE " + key + " 0 -1");
        };
        return List.of(new Pipeline(0, lines, answer -> {
            foundSize = Integer.parseInt(answer.words().getFirst());
            found = answer.words().subList(1, answer.words().size());
        }));
    }

    @Override
    public Optional<String> violation() {
        Set<String> shown = new TreeSet<>(found);
        Set<String> lost = Sets.difference(kept, shown);
        List<String> back = Sets.intersection(absent, shown).stream()
                .filter(name -> !mayBeBack.test(name))
                .toList();
        if (foundSize != found.size() || shown.size() != found.size()) {
            return Optional.of(key + " has the size " + foundSize + " and the elements " + found);
        }
        if (lost.size() > mayBePopped) {
            return Optional.of(key + " has lost " + lost + ", of which unknown pops explain " + mayBePopped);
        }
        return back.isEmpty()
                ? Optional.empty()
                : Optional.of(key + " has " + back + ", which were removed or refused");
    }
}
