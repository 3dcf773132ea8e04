package io.dotkv.kernel;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The retirement of the actors of a node's earlier boots: a two-phase commit of the replicas of the node's partitions.
 * Its decisions are made in the cluster register. The rules, and why they are so:
 * {@code docs/internals/decisions/0013-retirement-of-actors.md}.
 *
 * <p>The register has a retirement in the state {@code OPEN} or {@code COMMITTED}, a replica in {@code PROMISED} or
 * {@code COMMITTED}. What stays of one in an end state is a floor ({@code RETIRED}) or nothing ({@code ABORTED}).
 *
 * <pre>
 * from       to         when                                                         at
 * ---------  ---------  -----------------------------------------------------------  --------
 *            OPEN       all replicas have the same dots of these actors: the ends    register
 * OPEN       PROMISED   the replica has exactly the ends                             replica
 * OPEN       COMMITTED  all replicas have promised                                   register
 * PROMISED   COMMITTED  the register says so                                         replica
 * COMMITTED  RETIRED    the replica has the floor; in the register: all replicas do  both
 * OPEN       ABORTED    some replica has other dots than the ends                    register
 * PROMISED   ABORTED    the register has the attempt no more                         replica
 * </pre>
 *
 * @param first the actor of the first boot that stays; all actors of the node before it are retired
 * @param attempt random, other for each try, never 0
 * @param ends of each partition in which the node may have written, the dots that all its replicas have of the retired
 *     actors; also where there are none
 */
public record Retirement(Actor first, long attempt, State state, SortedMap<PartitionId, DotSet> ends) {
    /** In the place of a boot: all boots are retired, since the node has departed. */
    public static final int EVERY_BOOT = Integer.MAX_VALUE;

    /** The most actors over all ends; more are not retired at once. */
    public static final int MOST_ACTORS = 20_000;

    /** How far a retirement has come. */
    public enum State {
        OPEN,
        PROMISED,
        COMMITTED,
        RETIRED,
        ABORTED;

        /** Whether the protocol has this transition. */
        public boolean mayBecome(State next) {
            return switch (this) {
                case OPEN -> next == PROMISED || next == COMMITTED || next == ABORTED;
                case PROMISED -> next == COMMITTED || next == ABORTED;
                case COMMITTED -> next == RETIRED;
                case RETIRED, ABORTED -> false;
            };
        }
    }

    public Retirement {
        ends = Collections.unmodifiableSortedMap(new TreeMap<>(ends));
        int actors = 0;
        for (DotSet end : ends.values()) {
            if (!end.before(first).equals(end)) {
                throw new IllegalArgumentException("the ends " + end + " are not all of actors before " + first);
            }
            actors += end.actors().size();
        }
        if (first.boot() < 2 || attempt == 0 || actors > MOST_ACTORS) {
            throw new IllegalArgumentException("attempt " + attempt + " cannot retire " + actors + " actors before "
                    + first + ", at most " + MOST_ACTORS);
        }
    }

    /** The number of the node. */
    public int node() {
        return first.node();
    }

    public boolean isCommitted() {
        return state == State.COMMITTED;
    }

    /** What all replicas of the partition have of these actors. */
    public DotSet endOf(PartitionId partition) {
        return ends.getOrDefault(partition, DotSet.EMPTY);
    }

    /** The same in the next state. */
    public Retirement to(State next) {
        if (!state.mayBecome(next)) {
            throw new IllegalStateException("a retirement that is " + state + " does not become " + next);
        }
        return new Retirement(first, attempt, next, ends);
    }

    /** The same with the ends of exactly these partitions, also where there are no dots. */
    public Retirement within(Collection<PartitionId> partitions) {
        SortedMap<PartitionId, DotSet> some = new TreeMap<>();
        partitions.forEach(partition -> some.put(partition, endOf(partition)));
        return new Retirement(first, attempt, state, some);
    }

    /** Whether a replica may take dots that it has not got: once it has promised, none of these actors but the ends. */
    public boolean admits(PartitionId partition, DotSet news) {
        // Floors are agreed on; what they cover is not listed among the actors.
        return state == State.OPEN
                || state == State.ABORTED
                || news.before(first).minus(endOf(partition)).actors().isEmpty();
    }

    /** Whether a replica has exactly the ends of these actors, one by one. */
    public boolean isComplete(PartitionId partition, DotSet clock) {
        return clock.before(first).equals(endOf(partition));
    }

    /** Whether a replica has retired these actors: its clock has all their dots, issued or not. */
    public boolean isDone(DotSet clock) {
        return clock.floorOf(first.node()) >= first.boot();
    }
}
