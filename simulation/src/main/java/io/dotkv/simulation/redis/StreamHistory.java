package io.dotkv.simulation.redis;

import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import io.dotkv.kernel.ports.RandomSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One stream with a consumer group, during faults. In the end it has each acknowledged entry once, under an id that no
 * other entry had. Removed and refused entries are absent, and the group has delivered all the others.
 *
 * <p>Each entry has one field, whose value is the entry's name here.
 */
public final class StreamHistory implements CommandHistory {

    public static final String KEY = "stream";

    private static final String FIELD = "f";
    private static final Comparator<String> BY_ID = Comparator.comparingLong(
                    (String id) -> Long.parseLong(id.substring(0, id.indexOf('-'))))
            .thenComparingLong(id -> Long.parseLong(id.substring(id.indexOf('-') + 1)));

    private final int database;

    /** All entries that a reply has shown, by id. */
    private final TreeMap<String, Integer> shown = new TreeMap<>(BY_ID);

    /** The acknowledged entries that no {@code XDEL} has named, by id. */
    private final TreeMap<String, Integer> kept = new TreeMap<>(BY_ID);

    private final Set<Integer> absent = new TreeSet<>();
    private final Set<Integer> delivered = new TreeSet<>();
    private final TreeSet<String> unacknowledged = new TreeSet<>();

    /** The bounds of the trims of which it is not known what they have removed. */
    private final List<String> openTrims = new ArrayList<>();

    private final List<String> broken = new ArrayList<>();
    private final Set<Integer> found = new TreeSet<>();

    /** Empty until a creation is acknowledged. */
    private String group = "";

    private int issued;

    public StreamHistory(int database) {
        this.database = database;
    }

    @Override
    public Pipeline next(RandomSource random) {
        if (group.isEmpty() && random.nextInt(2) == 0) {
            // A group that an unknown attempt has left may be on one disk only, so each attempt takes a new name.
            return createGroup("g" + ++issued);
        }
        String consumer = "c" + random.nextInt(2);
        return switch (group.isEmpty() || kept.isEmpty() ? -1 : random.nextInt(16)) {
            case 0 -> delete(Iterables.get(kept.keySet(), random.nextInt(kept.size())));
            case 1 -> trim(Iterables.get(kept.keySet(), random.nextInt(1 + kept.size() / 8)));
            case 2 -> deliver("XAUTOCLAIM " + KEY + " " + group + " " + consumer + " 0 0 COUNT 3");
            case 3, 4 -> acknowledge();
            case 5, 6, 7, 8 -> deliver(read(consumer, 1 + random.nextInt(8), ">"));
            default -> add(++issued, random.nextInt(5) == 0);
        };
    }

    private Pipeline createGroup(String name) {
        return new Pipeline(database, List.of("XGROUP CREATE " + KEY + " " + name + " 0 MKSTREAM"), answer -> {
            if (answer.isDone() && group.isEmpty()) {
                group = name;
            }
        });
    }

    private Pipeline add(int name, boolean isInTransaction) {
        String line = "XADD " + KEY + " * " + FIELD + " " + name;
        return new Pipeline(
                database, isInTransaction ? List.of("MULTI", line, "UNWATCH", "EXEC") : List.of(line), answer -> {
                    if (answer.isDone()) {
                        show(answer.words().getFirst(), name);
                        kept.put(answer.words().getFirst(), name);
                    } else if (answer.ending() == PipelineAnswer.Ending.NOT_APPLIED) {
                        absent.add(name);
                    }
                });
    }

    private Pipeline delete(String id) {
        int name = Objects.requireNonNull(kept.remove(id));
        return new Pipeline(database, List.of("XDEL " + KEY + " " + id), answer -> {
            if (answer.words().equals(List.of("1"))) {
                absent.add(name);
            }
        });
    }

    /** The range tells which entries the replica has removed, unless others have arrived there meanwhile. */
    private Pipeline trim(String bound) {
        openTrims.add(bound);
        List<String> lines =
                List.of("MULTI", "XRANGE " + KEY + " - (" + bound, "XTRIM " + KEY + " MINID " + bound, "EXEC");
        return new Pipeline(database, lines, answer -> {
            Collection<Integer> removed = entriesIn(answer).values();
            if (answer.ending() == PipelineAnswer.Ending.NOT_APPLIED
                    || answer.words().getLast().equals(Integer.toString(removed.size()))) {
                absent.addAll(removed);
                openTrims.remove(bound);
            }
        });
    }

    private String read(String consumer, int count, String from) {
        return "XREADGROUP GROUP " + group + " " + consumer + " COUNT " + count + " STREAMS " + KEY + " " + from;
    }

    private Pipeline deliver(String... lines) {
        return new Pipeline(
                database,
                List.of(lines),
                answer -> entriesIn(answer).forEach((id, name) -> {
                    delivered.add(name);
                    unacknowledged.add(id);
                }));
    }

    private Pipeline acknowledge() {
        String ids = unacknowledged.isEmpty() ? "0-1" : String.join(" ", unacknowledged);
        unacknowledged.clear();
        return new Pipeline(database, List.of("XACK " + KEY + " " + group + " " + ids), _ -> {});
    }

    private SortedMap<String, Integer> entriesIn(PipelineAnswer answer) {
        SortedMap<String, Integer> entries = new TreeMap<>(BY_ID);
        List<String> words = answer.words();
        for (int at = 1; at < words.size() - 1; at++) {
            if (words.get(at).equals(FIELD)) {
                int name = Integer.parseInt(words.get(at + 1));
                show(words.get(at - 1), name);
                entries.put(words.get(at - 1), name);
            }
        }
        return entries;
    }

    private void show(String id, int name) {
        Integer other = shown.put(id, name);
        if (other != null && other != name) {
            broken.add("has the entries " + other + " and " + name + " under the id " + id);
        }
    }

    /** An entry whose delivery got no answer is pending, where its consumer finds it. */
    @Override
    public List<Pipeline> lastReads() {
        Pipeline all = new Pipeline(database, List.of("XLEN " + KEY, "XRANGE " + KEY + " - +"), answer -> {
            Collection<Integer> names = entriesIn(answer).values();
            found.addAll(names);
            if (found.size() != names.size()
                    || found.size() != Integer.parseInt(answer.words().getFirst())) {
                broken.add("has this length and these entries: " + answer.words());
            }
        });
        return group.isEmpty()
                ? List.of(all)
                : List.of(all, deliver(read("c0", issued, ">"), read("c0", issued, "0"), read("c1", issued, "0")));
    }

    @Override
    public Optional<String> violation() {
        Set<Integer> owed = new TreeSet<>(
                kept.tailMap(openTrims.stream().max(BY_ID).orElse("0-0")).values());
        requireNone("has lost", Sets.difference(owed, Sets.union(found, absent)));
        requireNone("has the removed or refused entries", Sets.intersection(absent, found));
        if (!group.isEmpty()) {
            requireNone("has never delivered", Sets.difference(found, delivered));
        }
        return broken.stream().findFirst().map(how -> "the stream of database " + database + " " + how);
    }

    private void requireNone(String how, Set<Integer> names) {
        if (!names.isEmpty()) {
            broken.add(how + " " + names);
        }
    }
}
