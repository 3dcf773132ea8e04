package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.DotSet;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.VoteMark;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines when a replica that may lack acknowledged writes has pulled from enough voters to vote again.
 *
 * <p>Every write that was acknowledged at a majority W of N replicas has a holder among any N − W + 1 others, so so
 * many donors make the replica whole. A voter is a donor when it answered this life of the replica, and the replica has
 * everything that was in the voter's clock then.
 *
 * <p>When more replicas have lost data at once than that makes up for, they wait for each other. A replica in memory
 * also votes again when it has so pulled from all the others, whether they vote or not: it then has all that there is.
 * So does a replica on disk while its partition moves to the survivors of a region that was given up.
 * One whose others have gone for good votes with what it has.
 *
 * <p>A replica that has {@linkplain VoteMark#hasLostPower only lost power} is most likely whole, and all the others may
 * be in the same state. So it also votes when it has pulled from all the others, or is told to {@link #stopWaiting}.
 *
 * <p>With regions, a local write is on a majority of one region only. So the same rule is applied to the replica's own
 * region, and alone gives the {@linkplain Vote#LOCAL local vote}; the full vote needs both. If too many of a region
 * have lost data at once, those that have kept their disks vote locally with what all of the region have together. The
 * local vote is not stored, and is earned again after a restart.
 *
 * <p>One thread.
 */
public final class CatchUp {
    /** Follows the name of a replica whose boot is not recorded. Answers to that name count for the local vote only. */
    public static final String UNRECORDED = "+";

    private final String asker;
    private final VoteMark mark;
    private volatile Donors needed;
    private final Set<Integer> donors = new HashSet<>();
    private final Set<Integer> asked = new HashSet<>();
    private final Set<Integer> localDonors = new HashSet<>();
    private final Set<Integer> locallyAsked = new HashSet<>();
    private final Set<Integer> answered = new HashSet<>();
    private volatile boolean incomplete;
    private volatile boolean hasOnlyLostPower;
    private volatile long progress;
    private boolean votesLocally;
    private boolean regainsLocally;
    private boolean voting;
    private boolean regains;
    private boolean loses;
    private Runnable onChange = () -> {};

    /**
     * From whom a replica must have pulled.
     *
     * @param voters how many; 0 when there is no other
     * @param others how many other replicas there are, if it also votes again when it has pulled from all of them; 0
     *     when it has to wait for the voters
     * @param nodes the numbers of the nodes that count; empty when all do
     * @param placement the placement number that a sender must know at least: it then has what was acknowledged under
     *     older ones, and accepts no more of them
     * @param local the donors of the writes of its region; null without regions
     */
    public record Donors(
            int voters, int others, List<Integer> nodes, long placement, HeldPartition.@Nullable Donors local) {
        /** Without regions. */
        public Donors(int voters, int others, List<Integer> nodes, long placement) {
            this(voters, others, nodes, placement, null);
        }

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
        this.hasOnlyLostPower = !voting && mark.hasLostPower();
        this.needed = needed;
    }

    /** Sets who is told when the vote may change with the next write. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** What the engine said about the vote when the replica was opened. */
    public VoteMark mark() {
        return mark;
    }

    public boolean isVoting() {
        return voting;
    }

    public Vote vote() {
        return voting ? Vote.FULL : votesLocally ? Vote.LOCAL : Vote.NONE;
    }

    /** Others are to be pulled from now. Any thread. */
    public void needs(Donors donors) {
        needed = donors;
        onChange.run();
    }

    /** Whether there is any other replica to pull from. Any thread. */
    public boolean hasDonors() {
        return needed.voters() > 0;
    }

    /** It has turned out that the replica may lack acknowledged writes: with the next write it votes no more. */
    public void lose() {
        loses = needed.voters() > 0;
        regains = false;
        regainsLocally = false;
        donors.clear();
        asked.clear();
        localDonors.clear();
        locallyAsked.clear();
        onChange.run();
    }

    /** Whether it lacks the vote for no other reason than a loss of power. Any thread. */
    public boolean hasOnlyLostPower() {
        return hasOnlyLostPower;
    }

    /**
     * Grows while the first answer to a pull comes in, and with each further replica that answers. The writes of
     * clients do not keep it growing. Any thread.
     */
    public long progress() {
        return progress;
    }

    /** Rows of an answer have come in. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void tookRows() {
        if (hasOnlyLostPower && answered.isEmpty()) {
            progress++;
        }
    }

    /** The missing replicas do not answer: if it has only lost power, it votes with the next write. */
    public void stopWaiting() {
        regains |= hasOnlyLostPower && !loses;
        onChange.run();
    }

    /** Whether the vote is lost or comes back with the next write. */
    public boolean isVoteChanging() {
        return regains || regainsLocally || loses || isLeftAlone();
    }

    private boolean isLeftAlone() {
        return !voting && needed.voters() == 0;
    }

    /** Adds what becomes of the vote to a batch. */
    public void addTo(Engine.Batch batch, EngineKeys keys) {
        if (!regains && isLeftAlone()) {
            regains = true;
            incomplete = !hasOnlyLostPower;
        }
        if (regains) {
            batch.delete(keys.catchingUp());
        }
        if (loses) {
            batch.put(keys.catchingUp(), mark.withLoss().bytes());
        }
    }

    /** An answer has ended, and this is the clock then. It counts when it was to this life of the replica. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void ended(PullMessage.End end, DotSet clock) {
        if (hasOnlyLostPower && answered.add(end.node())) {
            progress++;
        }
        Donors wanted = needed;
        boolean isRecorded = end.asker().equals(asker);
        if (!(isRecorded || end.asker().equals(asker + UNRECORDED))
                || voting
                || loses
                || regains
                || !wanted.accepts(end)
                || !clock.containsAll(end.clock())) {
            return;
        }
        onChange.run();
        boolean hasLocalWrites = wanted.local == null || tookLocal(end, wanted.local, wanted.placement == 0);
        if (!isRecorded) {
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
        int others = hasOnlyLostPower ? wanted.nodes().size() : wanted.others();
        regains = hasLocalWrites && (isWhole || (others > 0 && asked.size() >= others));
        incomplete = regains && !isWhole && !hasOnlyLostPower;
    }

    /**
     * Counts an answer for the own region, and returns whether the replica has all local writes that are left.
     *
     * @param wasReplica false for a replica that joins, which no request asks before it has the full vote
     */
    private boolean tookLocal(PullMessage.End end, HeldPartition.Donors local, boolean wasReplica) {
        locallyAsked.add(end.node());
        if (end.votesLocally()) {
            localDonors.add(end.node());
        }
        localDonors.retainAll(local.nodes());
        boolean isWhole = localDonors.size() >= local.needed();
        boolean hasAskedAll = locallyAsked.containsAll(local.nodes());
        regainsLocally |=
                !votesLocally && wasReplica && local.needed() > 0 && (isWhole || (hasAskedAll && !mark.isFetched()));
        return isWhole || hasAskedAll;
    }

    /** Whether it votes, or is about to, although too few others voted: acknowledged writes may be lost. Any thread. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** The state is durable. */
    public void written() {
        voting = (voting || regains) && !loses;
        votesLocally = (votesLocally || regainsLocally) && !loses;
        if (regains || loses) {
            hasOnlyLostPower = false;
        }
        regainsLocally = false;
        regains = false;
        loses = false;
        if (isVoteChanging()) {
            onChange.run();
        }
    }
}
