package io.dotkv.kernel;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;

/**
 * An immutable set of dots of one partition, stored as ranges of consecutive counters per actor. The clock of a
 * replica, the context of a row and the context that a client holds are all dot sets.
 *
 * <p>A clock in which nothing is missing is one run from 1 for each actor, which is a version vector; so the usual
 * operations cost as many steps as there are actors. The part of a set that has this form is its
 * {@linkplain #base() base}.
 *
 * <p>Whole boots can be in a set, too: of a node, every dot of all boots below its {@linkplain #floorOf floor}, issued
 * or not. That is what is left of actors that were closed.
 *
 * <p>Invariants: actors ascend and each has a run, none is below a floor, and none of which every dot is listed right
 * above one; the runs of an actor ascend and neither overlap nor touch.
 *
 * <p>Source: Gonçalves, Almeida, Baquero, Fonte, <i>DottedDB</i>, SRDS 2017 (node clocks); kept as intervals instead of
 * bitmaps, so that the size depends on the number of gaps and never on the distance of the farthest dot.
 */
public final class DotSet {
    /** No dots. */
    public static final DotSet EMPTY = new DotSet(Floors.NONE, new Actor[0], new long[0][]);

    private static final int MAX_LISTED = 1000;

    /** So many dots are cheaper to add one by one than as a set. */
    static final int FEW = 8;

    final Floors floors;
    final Actor[] actors;
    /** For each actor its runs: first and last counter of the first run, of the second, and so on. */
    final long[][] runs;

    /** Keeps the arrays, which nobody changes any more. */
    DotSet(Floors floors, Actor[] actors, long[][] runs) {
        this.floors = floors;
        this.actors = actors;
        this.runs = runs;
    }

    /** The set of one dot. */
    public static DotSet of(Dot dot) {
        return new DotSet(Floors.NONE, new Actor[] {dot.actor()}, new long[][] {{dot.counter(), dot.counter()}});
    }

    /** The set of these dots. */
    public static DotSet of(Collection<Dot> dots) {
        if (dots.size() > FEW) {
            return DotSetBuilder.ofAscending(dots.stream().sorted().toList());
        }
        DotSet set = EMPTY;
        for (Dot dot : dots) {
            set = set.with(dot);
        }
        return set;
    }

    /** The set of every dot of the actor up to and including the counter; empty for 0. */
    public static DotSet upTo(Actor actor, long counter) {
        return counter == 0 ? EMPTY : new DotSet(Floors.NONE, new Actor[] {actor}, new long[][] {{1, counter}});
    }

    /** The set of every dot of all boots of the node below this one; empty for boot 1. */
    public static DotSet allBelow(Actor first) {
        return first.boot() == 1 ? EMPTY : new DotSet(Floors.of(List.of(first)), new Actor[0], new long[0][]);
    }

    /**
     * The set with exactly these floors and runs, checked: for sets that come from outside. Keeps the arrays, which
     * nobody changes any more; an actor without runs is left out.
     *
     * @param floors as of {@link #floors()}
     * @throws IllegalArgumentException when something does not ascend, runs touch, or an actor is below a floor
     */
    public static DotSet ofRuns(List<Actor> floors, List<Actor> actors, List<long[]> runs) {
        return DotSetBuilder.checked(floors, actors, runs);
    }

    public boolean isEmpty() {
        return actors.length == 0 && floors.areNone();
    }

    /** The boot of the node below which every dot is in the set; 0 when there is none. */
    public int floorOf(int node) {
        return floors.of(node);
    }

    /** Of each node that has a floor the first actor above it, in ascending order. */
    public List<Actor> floors() {
        return floors.firsts();
    }

    /** Whether whole boots are in the set. */
    public boolean hasFloors() {
        return !floors.areNone();
    }

    /** The actors that have a dot in the set and are not below a floor, ascending. */
    public List<Actor> actors() {
        return List.of(actors);
    }

    /** How many {@link #actors} there are. With the next three methods, a set is walked without a copy. */
    public int actorCount() {
        return actors.length;
    }

    public Actor actorAt(int index) {
        return actors[index];
    }

    /** How many numbers {@link #runsOf} has for the actor at an index. */
    public int boundCount(int index) {
        return runs[index].length;
    }

    public long boundAt(int index, int bound) {
        return runs[index][bound];
    }

    /** The runs of an actor, as {@link #ofRuns} takes them; empty for none. */
    public long[] runsOf(Actor actor) {
        int index = indexOf(actor);
        return index < 0 ? Runs.NONE : runs[index].clone();
    }

    /** The highest counter of the actor in the set, or 0; below a floor the highest that there can be. */
    public long highest(Actor actor) {
        long[] counters = counters(actor);
        return counters.length == 0 ? 0 : counters[counters.length - 1];
    }

    /** The highest boot of the node that {@link #actors} names, or 0. */
    public int latestBoot(int node) {
        int latest = 0;
        for (Actor actor : actors) {
            latest = actor.node() == node ? actor.boot() : latest;
        }
        return latest;
    }

    public boolean contains(Dot dot) {
        return Runs.contains(counters(dot.actor()), dot.counter());
    }

    /** The set with one more dot. */
    public DotSet with(Dot dot) {
        int index = indexOf(dot.actor());
        if (index < 0) {
            return floors.cover(dot.actor())
                    ? this
                    : new DotSet(
                            floors,
                            DotSetBuilder.insert(actors, -index - 1, dot.actor()),
                            DotSetBuilder.insert(runs, -index - 1, new long[] {dot.counter(), dot.counter()}));
        }
        if (Runs.contains(runs[index], dot.counter())) {
            return this;
        }
        long[][] newRuns = runs.clone();
        newRuns[index] = Runs.with(runs[index], dot.counter());
        DotSet longer = new DotSet(floors, actors, newRuns);
        return Runs.isWhole(newRuns[index]) ? DotSetBuilder.restrict(longer, EMPTY, floors, Runs::union) : longer;
    }

    /** Every dot of both sets. */
    public DotSet union(DotSet other) {
        return containsAll(other)
                ? this
                : isEmpty() ? other : DotSetBuilder.combine(this, other, floors.union(other.floors), Runs::union);
    }

    /**
     * The dots of this set that are not in the other. Of whole boots, which cannot be listed, everything stays when the
     * other's floor of the node is lower, also what the other has of them.
     */
    public DotSet minus(DotSet other) {
        if (other.isEmpty()) {
            return this;
        }
        return other.containsAll(this)
                ? EMPTY
                : DotSetBuilder.restrict(this, other, floors.minus(other.floors), Runs::minus);
    }

    /**
     * Every dot of this set but these. Also where whole boots are in it, unlike {@link #minus}: the floor of their node
     * becomes as low as the boot of the first of these dots, and of the boots that are above it then all dots are
     * listed as one run each. Where such boots are more than {@value #MAX_LISTED} for a node, those beyond are left
     * out.
     *
     * @param spared without whole boots
     */
    public DotSet sparing(DotSet spared) {
        List<Actor> lowered = new ArrayList<>();
        DotSet listed = EMPTY;
        for (Actor first : floors.firsts()) {
            Actor[] sparedOfNode = spared.ofNode(first.node()).actors;
            int lowest = sparedOfNode.length == 0 ? first.boot() : Math.min(first.boot(), sparedOfNode[0].boot());
            if (lowest > 1) {
                lowered.add(new Actor(first.node(), lowest));
            }
            int count = Math.min(first.boot() - lowest, MAX_LISTED);
            DotSetBuilder boots = new DotSetBuilder(Floors.NONE, count);
            for (int boot = lowest; boot < lowest + count; boot++) {
                Actor actor = new Actor(first.node(), boot);
                boots.add(actor, Runs.minus(Runs.WHOLE, spared.runsOf(actor)));
            }
            listed = listed.union(boots.build());
        }
        return new DotSet(Floors.of(lowered), actors, runs).minus(spared).union(listed);
    }

    /**
     * The same, but the dots of these leaves are never left out, however many boots are listed before them. So a write
     * with the result replaces each leaf that this set covers and that is not spared.
     */
    public DotSet sparing(DotSet spared, List<Leaf> leaves) {
        return sparing(spared).union(Row.dotsOf(leaves).intersect(this).minus(spared));
    }

    /** The dots that are in both sets. */
    public DotSet intersect(DotSet other) {
        return floors.areNone()
                ? DotSetBuilder.restrict(this, other, floors, Runs::intersect)
                : DotSetBuilder.combine(this, other, floors.intersect(other.floors), Runs::intersect);
    }

    /** Whether every dot of the other set is in this one. */
    public boolean containsAll(DotSet other) {
        if (!floors.containsAll(other.floors)) {
            return false;
        }
        for (int index = 0; index < other.actors.length; index++) {
            if (!Runs.containsAll(counters(other.actors[index]), other.runs[index])) {
                return false;
            }
        }
        return true;
    }

    /** The down-closed part: whole boots, and of each other actor the run that begins at 1. A version vector. */
    public DotSet base() {
        for (long[] ofActor : runs) {
            if (ofActor.length != 2 || ofActor[0] != 1) {
                return DotSetBuilder.restrict(
                        this, EMPTY, floors, (mine, none) -> mine[0] == 1 ? new long[] {1, mine[1]} : none);
            }
        }
        return this;
    }

    /** The whole boots alone. */
    public DotSet wholeBoots() {
        return floors.areNone() ? EMPTY : actors.length == 0 ? this : new DotSet(floors, new Actor[0], new long[0][]);
    }

    /** How many dots there are, without those of whole boots. */
    public long size() {
        long size = 0;
        for (long[] ofActor : runs) {
            size += Runs.size(ofActor);
        }
        return size;
    }

    /** The dots of one node, whatever its boot. */
    public DotSet ofNode(int node) {
        return ofNode(node, Long.MAX_VALUE);
    }

    /** The dots of the actor's node in boots before the actor's. */
    public DotSet before(Actor actor) {
        return ofNode(actor.node(), actor.boot());
    }

    private DotSet ofNode(int node, long endBoot) {
        DotSetBuilder builder = new DotSetBuilder(floors.ofNode(node, endBoot), actors.length);
        for (int index = 0; index < actors.length; index++) {
            if (actors[index].node() == node && actors[index].boot() < endBoot) {
                builder.add(actors[index], runs[index]);
            }
        }
        return builder.build();
    }

    private int indexOf(Actor actor) {
        // A handful of actors: a walk beats a binary search.
        for (int index = 0; index < actors.length; index++) {
            int order = actors[index].compareTo(actor);
            if (order >= 0) {
                return order == 0 ? index : -index - 1;
            }
        }
        return -actors.length - 1;
    }

    /** The counters of the actor in the set, also when they are below a floor. */
    long[] counters(Actor actor) {
        int index = indexOf(actor);
        return index >= 0 ? runs[index] : floors.counters(actor);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof DotSet set
                        && floors.equals(set.floors)
                        && Arrays.equals(actors, set.actors)
                        && Arrays.deepEquals(runs, set.runs));
    }

    @Override
    public int hashCode() {
        return 31 * (31 * floors.hashCode() + Arrays.hashCode(actors)) + Arrays.deepHashCode(runs);
    }

    /** Such as {@code {<2.3 1.1:1-5,8 2.3:1-7}}, where {@code <2.3} stands for all boots of node 2 before 3. */
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(" ", "{", "}");
        floors.firsts().forEach(first -> text.add("<" + first));
        for (int index = 0; index < actors.length; index++) {
            text.add(actors[index] + ":" + Runs.toString(runs[index]));
        }
        return text.toString();
    }
}
