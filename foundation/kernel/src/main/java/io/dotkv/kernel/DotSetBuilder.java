package io.dotkv.kernel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BinaryOperator;

/** Collects the runs of one actor after the other, in ascending order of actor, and gives the set its one form. */
final class DotSetBuilder {
    private final Floors floors;
    private final Actor[] actors;
    private final long[][] runs;
    private int length;
    private boolean hasWhole;

    DotSetBuilder(Floors floors, int maxActors) {
        this.floors = floors;
        actors = new Actor[maxActors];
        runs = new long[maxActors][];
    }

    /** {@link DotSet#ofRuns}. */
    static DotSet checked(List<Actor> floors, List<Actor> actors, List<long[]> runs) {
        if (actors.size() != runs.size()) {
            throw new IllegalArgumentException(
                    "a dot set has the runs of " + runs.size() + " actors for " + actors.size());
        }
        Floors checked = Floors.of(floors);
        DotSetBuilder builder = new DotSetBuilder(checked, actors.size());
        for (int index = 0; index < actors.size(); index++) {
            if (checked.cover(actors.get(index))) {
                throw new IllegalArgumentException("an actor of a dot set is below a floor");
            }
            if (index > 0 && actors.get(index - 1).compareTo(actors.get(index)) >= 0) {
                throw new IllegalArgumentException("the actors of a dot set do not ascend");
            }
            Runs.check(runs.get(index));
            builder.add(actors.get(index), runs.get(index));
        }
        return builder.build();
    }

    /** Of each actor that one of the sets lists, what the operation makes of its counters in both. */
    static DotSet combine(DotSet left, DotSet right, Floors floors, BinaryOperator<long[]> operation) {
        DotSetBuilder builder = new DotSetBuilder(floors, left.actors.length + right.actors.length);
        int l = 0;
        int r = 0;
        while (l < left.actors.length || r < right.actors.length) {
            int order = l == left.actors.length
                    ? 1
                    : r == right.actors.length ? -1 : left.actors[l].compareTo(right.actors[r]);
            Actor actor = order <= 0 ? left.actors[l] : right.actors[r];
            long[] ofLeft = order <= 0 ? left.runs[l++] : left.floors.counters(actor);
            long[] ofRight = order >= 0 ? right.runs[r++] : right.floors.counters(actor);
            builder.add(actor, operation.apply(ofLeft, ofRight));
        }
        return builder.build();
    }

    /** The same of each actor that the first set lists. */
    static DotSet restrict(DotSet set, DotSet other, Floors floors, BinaryOperator<long[]> operation) {
        DotSetBuilder builder = new DotSetBuilder(floors, set.actors.length);
        for (int index = 0; index < set.actors.length; index++) {
            Actor actor = set.actors[index];
            builder.add(actor, operation.apply(set.runs[index], other.counters(actor)));
        }
        return builder.build();
    }

    static <T> T[] insert(T[] array, int index, T element) {
        T[] longer = Arrays.copyOf(array, array.length + 1);
        System.arraycopy(array, index, longer, index + 1, array.length - index);
        longer[index] = element;
        return longer;
    }

    /** Takes well-formed runs; an actor without runs or below a floor is left out. */
    void add(Actor actor, long[] ofActor) {
        if (ofActor.length > 0 && !floors.cover(actor)) {
            actors[length] = actor;
            runs[length++] = ofActor;
            hasWhole |= Runs.isWhole(ofActor);
        }
    }

    DotSet build() {
        Floors raised = hasWhole ? raised() : floors;
        if (hasWhole && !raised.equals(floors)) {
            DotSetBuilder again = new DotSetBuilder(raised, length);
            for (int index = 0; index < length; index++) {
                again.add(actors[index], runs[index]);
            }
            return again.built();
        }
        return built();
    }

    /** What is listed whole right above a floor belongs below it. */
    private Floors raised() {
        Floors raised = floors;
        for (int index = 0; index < length; index++) {
            Actor actor = actors[index];
            boolean isNext = actor.boot() == Math.max(1, raised.of(actor.node()));
            if (isNext && Runs.isWhole(runs[index]) && actor.boot() < Integer.MAX_VALUE) {
                raised = raised.union(Floors.of(List.of(new Actor(actor.node(), actor.boot() + 1))));
            }
        }
        return raised;
    }

    private DotSet built() {
        if (length == 0 && floors.areNone()) {
            return DotSet.EMPTY;
        }
        return length == actors.length
                ? new DotSet(floors, actors, runs)
                : new DotSet(floors, Arrays.copyOf(actors, length), Arrays.copyOf(runs, length));
    }

    /** The set of one or more ascending dots, which can repeat, in as many steps as there are dots. */
    static DotSet ofAscending(List<Dot> dots) {
        List<Actor> actors = new ArrayList<>();
        List<long[]> runs = new ArrayList<>();
        long[] ofActor = new long[2 * dots.size()];
        int length = 0;
        for (Dot dot : dots) {
            if (actors.isEmpty() || !actors.getLast().equals(dot.actor())) {
                if (length > 0) {
                    runs.add(Arrays.copyOf(ofActor, length));
                }
                actors.add(dot.actor());
                length = 0;
            }
            if (length > 0 && ofActor[length - 1] >= dot.counter() - 1) {
                ofActor[length - 1] = dot.counter();
            } else {
                ofActor[length++] = dot.counter();
                ofActor[length++] = dot.counter();
            }
        }
        runs.add(Arrays.copyOf(ofActor, length));
        return checked(List.of(), actors, runs);
    }
}
