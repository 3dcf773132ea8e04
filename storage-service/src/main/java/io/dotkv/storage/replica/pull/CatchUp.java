package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.DotSet;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.VoteMark;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Determines when a replica that may lack acknowledged writes has pulled from enough voters to vote again.
 *
 * <p>Every write that was acknowledged at a majority W of N replicas has a holder among any N − W + 1 others, so so
 * many donors make the replica whole. A voter is a donor when it answered this life of the replica, and the replica has
 * everything that was in the voter's clock then.
 *
 * <p>When more replicas have lost data at once than that makes up for, they wait for each other. A replica in memory
 * also votes again when it has so pulled from all the others, whether they vote or not: it then has all that there is.
 * One whose others have gone for good votes with what it has.
 *
 * <p>One thread.
 */
public final class CatchUp {
    private final String asker;
    private final VoteMark mark;
    private volatile Donors needed;
    private final Set<Integer> donors = new HashSet<>();
    private final Set<Integer> asked = new HashSet<>();
    private volatile boolean incomplete;
    private boolean voting;
    private boolean regains;
    private boolean loses;

    /**
     * From whom a replica must have pulled.
     *
     * @param voters how many; 0 when there is no other
     * @param others how many other replicas there are, if it also votes again when it has pulled from all of them; 0
     *     when it has to wait for the voters
     * @param nodes the numbers of the nodes that count; empty when all do
     * @param placement the placement number that a sender must know at least: it then has what was acknowledged under
     *     older ones, and accepts no more of them
     */
    public record Donors(int voters, int others, List<Integer> nodes, long placement) {
        /** Donors on any nodes, whatever placement they know. */
        public Donors(int voters, int others) {
            this(voters, others, List.of(), 0);
        }

        private boolean accepts(PullMessage.End end) {
            return (nodes.isEmpty() || nodes.contains(end.node())) && end.placement() >= placement;
        }
    }

    /**
     * @param asker the name under which this life of the replica asks
     * @param mark what the engine says about the vote
     */
    public CatchUp(String asker, VoteMark mark, boolean catchingUp, Donors needed) {
        this.asker = asker;
        this.mark = mark;
        this.voting = !catchingUp || needed.voters() == 0;
        this.needed = needed;
    }

    /** What the engine said about the vote when the replica was opened. */
    public VoteMark mark() {
        return mark;
    }

    public boolean isVoting() {
        return voting;
    }

    /** Others are to be pulled from now. Any thread. */
    public void needs(Donors donors) {
        needed = donors;
    }

    /** Whether there is any other replica to pull from. Any thread. */
    public boolean hasDonors() {
        return needed.voters() > 0;
    }

    /** It has turned out that the replica may lack acknowledged writes: with the next write it votes no more. */
    public void lose() {
        loses = needed.voters() > 0;
        regains = false;
        donors.clear();
        asked.clear();
    }

    /** Whether the vote is lost or comes back with the next write. */
    public boolean isVoteChanging() {
        return regains || loses || isLeftAlone();
    }

    private boolean isLeftAlone() {
        return !voting && needed.voters() == 0;
    }

    /** Adds what becomes of the vote to a batch. */
    public void addTo(Engine.Batch batch, EngineKeys keys) {
        if (!regains && isLeftAlone()) {
            regains = true;
            incomplete = true;
        }
        if (regains) {
            batch.delete(keys.catchingUp());
        }
        if (loses) {
            batch.put(keys.catchingUp(), mark.bytes());
        }
    }

    /** An answer has ended, and this is the clock then. It counts when it was to this life of the replica. */
    void ended(PullMessage.End end, DotSet clock) {
        Donors wanted = needed;
        if (!end.asker().equals(asker)
                || voting
                || loses
                || regains
                || !wanted.accepts(end)
                || !clock.containsAll(end.clock())) {
            return;
        }
        asked.add(end.node());
        if (end.voting()) {
            donors.add(end.node());
        }
        if (!wanted.nodes().isEmpty()) {
            asked.retainAll(wanted.nodes());
            donors.retainAll(wanted.nodes());
        }
        boolean isWhole = donors.size() >= wanted.voters();
        regains = isWhole || (wanted.others() > 0 && asked.size() >= wanted.others());
        incomplete = regains && !isWhole;
    }

    /** Whether it votes, or is about to, although too few others voted: acknowledged writes may be lost. Any thread. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** The state is durable. */
    public void written() {
        voting = (voting || regains) && !loses;
        regains = false;
        loses = false;
    }
}
