package io.dotkv.replication.strict.paxos;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.replication.route.Quorum;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to get a transaction chosen, under one layout and with one proposer.
 *
 * <pre>
 * phase    asks                     next
 * READ     a majority for its rows  the end if they agree on a chosen state, else PROPOSE
 * PROPOSE  the proposer             ACCEPT, or PREPARE if its ballot is new
 * PREPARE  all that answer reads    PROPOSE, with the promises of a majority
 * ACCEPT   all replicas             the end, with a majority of each set of a moving partition
 * </pre>
 *
 * <p>One thread at a time.
 */
public final class PaxosAttempt {
    private final StrictCall call;
    private final Candidates candidates;
    private final Start start;
    private final List<PaxosReply.Promised> promises = new ArrayList<>();
    private Phase phase = Phase.READ;
    private PartitionBallot ballot = PartitionBallot.NONE;
    private int round;
    private long asked;
    private long agreed;
    private long failed;
    private @Nullable Chosen proposed;

    private enum Phase {
        READ,
        PROPOSE,
        PREPARE,
        ACCEPT,
        OVER
    }

    /**
     * What the coordinator knows at the start.
     *
     * @param proposer an index of the candidates
     * @param epoch the version of its agreed state
     * @param placement the version of the partition's placement in that state
     */
    public record Start(int proposer, PartitionBallot highest, long epoch, long placement) {}

    /** What the shell is to do. */
    public sealed interface Effect {}

    /** Calls a replica, and passes the outcome to {@link #answered}. */
    public record Ask(int round, int replica, PartitionBallot ballot, PaxosCall.Step step) implements Effect {}

    /** The transaction is chosen. */
    public record Succeed(Chosen chosen) implements Effect {}

    /** No attempt can succeed. */
    public record Refuse(Failure failure) implements Effect {}

    /** The proposer has no room. The failure holds if no other has. */
    public record NoRoom(NodeId proposer, Failure failure) implements Effect {}

    /** Another attempt may succeed, with another proposer if one is named. */
    public record Retry(String trouble, Optional<NodeId> avoided) implements Effect {}

    public PaxosAttempt(StrictCall call, Candidates candidates, Start start) {
        this.call = call;
        this.candidates = candidates;
        this.start = start;
    }

    public List<Effect> start() {
        if (!call.transaction().isRead() || call.asksProposer() || candidates.current() != candidates.next()) {
            return propose(start.highest, List.of());
        }
        long nearest = candidates.readers() & candidates.reachable();
        while (Long.bitCount(nearest) > candidates.required()) {
            nearest &= ~Long.highestOneBit(nearest);
        }
        return ask(nearest, new PaxosCall.Prepare());
    }

    /** Answers take long: a read asks the other replicas too, and a prepare goes on with its majority. */
    public List<Effect> slow() {
        if (phase == Phase.PREPARE && candidates.reads().isReachedBy(agreed)) {
            return propose(ballot, List.copyOf(promises));
        }
        return phase == Phase.READ ? ask(candidates.readers(), new PaxosCall.Prepare()) : List.of();
    }

    /** Answers take too long. */
    public List<Effect> timedOut() {
        long silent = asked & ~agreed & ~failed;
        return phase == Phase.OVER
                ? List.of()
                : retry(
                        "no answer from " + candidates.which(replica -> (silent >>> replica & 1) != 0),
                        phase == Phase.PROPOSE);
    }

    public List<Effect> answered(Ask ask, Outcome<PaxosReply> outcome) {
        try {
            if (ask.round != round) {
                return List.of();
            }
            return phase == Phase.PROPOSE ? proposerAnswered(outcome) : counted(ask.replica, outcome);
        } catch (MalformedException e) {
            return end(new Refuse(FailureMessages.unknownType(call.subject(), String.valueOf(e.getMessage()))));
        }
    }

    private List<Effect> proposerAnswered(Outcome<PaxosReply> outcome) throws MalformedException {
        return switch (outcome) {
            case Outcome.Done<PaxosReply>(PaxosReply.Proposed reply) -> accept(reply);
            case Outcome.Done<PaxosReply>(PaxosReply.Unprepared reply) -> {
                enter(Phase.PREPARE, reply.ballot());
                yield ask(candidates.readers(), new PaxosCall.Prepare());
            }
            case Outcome.Done<PaxosReply> _ -> retry(trouble(start.proposer, outcome), false);
            case Outcome.Refused<PaxosReply>(Refusal refusal)
            when refusal.cause() == Refusal.Cause.TOO_MANY_REQUEST_IDS ->
                end(new Refuse(new Failure(
                        Failure.Reason.OVERLOADED,
                        call.subject() + " was not done: " + Group.TOO_MANY_IDS + ". Retry later. If this lasts, use "
                                + "ids of the form NAME#NUMBER with few names.",
                        new Failure.TooManyIds())));
            case Outcome.Refused<PaxosReply>(Refusal refusal)
            when refusal.reason() == Refusal.Reason.CHANGE_IMPOSSIBLE -> end(new Refuse(failureOf(refusal)));
            case Outcome.Refused<PaxosReply>(Refusal refusal)
            when refusal.cause() == Refusal.Cause.STORAGE_FULL ->
                end(new NoRoom(candidates.nodes().get(start.proposer), failureOf(refusal)));
            case Outcome.Refused<PaxosReply>(Refusal refusal) ->
                retry(
                        trouble(start.proposer, outcome),
                        refusal.reason() != Refusal.Reason.STALE_PLACEMENT
                                && refusal.reason() != Refusal.Reason.EXPIRED);
            case Outcome.Unknown<PaxosReply> _ -> retry(trouble(start.proposer, outcome), true);
        };
    }

    private Failure failureOf(Refusal refusal) {
        return FailureMessages.refused(call.subject(), candidates.nodes().get(start.proposer), refusal);
    }

    private List<Effect> accept(PaxosReply.Proposed reply) throws MalformedException {
        enter(Phase.ACCEPT, reply.ballot());
        Group group = Proposal.newest(List.of(reply.row())).map(Proposal::group).orElse(Group.empty(0));
        proposed = new Chosen(
                ballot,
                reply.ageMillis() == 0 ? group : group.after(reply.ageMillis(), reply.ageMillis()),
                group.receipt(call.id()),
                reply.stamps());
        long deletedVersion = group.entries().isEmpty() ? group.version() : 0;
        List<Effect> effects = ask(~(1L << start.proposer), new PaxosCall.Accept(reply.row(), deletedVersion));
        effects.addAll(ask(1L << start.proposer, new PaxosCall.Accept(Row.EMPTY, deletedVersion)));
        return effects;
    }

    private List<Effect> counted(int replica, Outcome<PaxosReply> outcome) throws MalformedException {
        Quorum quorum = phase == Phase.ACCEPT ? candidates.writes() : candidates.reads();
        if (outcome instanceof Outcome.Done<PaxosReply>(PaxosReply.Promised promise)
                && (phase == Phase.READ || promise.ballot().equals(ballot))) {
            promises.add(promise);
        } else if (!(outcome instanceof Outcome.Done<PaxosReply>(PaxosReply.Accepted _))) {
            failed |= 1L << replica;
            return quorum.isReachedBy(candidates.reachable() & ~failed)
                    ? slow()
                    : retry(trouble(replica, outcome), false);
        }
        agreed |= 1L << replica;
        if (!quorum.isReachedBy(agreed)) {
            return List.of();
        } else if (phase == Phase.ACCEPT) {
            return end(new Succeed(Objects.requireNonNull(proposed)));
        }
        if (phase == Phase.READ) {
            return read();
        }
        return (asked & ~agreed & ~failed) != 0 && lacksAge() ? List.of() : propose(ballot, List.copyOf(promises));
    }

    /** Whether a key expires, and none that have promised knows for how long it has lived. Another replica may. */
    private boolean lacksAge() throws MalformedException {
        return Proposal.newest(promises.stream().map(PaxosReply.Promised::row).toList())
                .filter(newest -> newest.group().expires())
                .filter(newest -> promises.stream()
                        .flatMap(promise -> promise.ages().stream())
                        .noneMatch(age -> age.covers(newest)))
                .isPresent();
    }

    /**
     * A state is chosen if a majority has it and has promised nothing higher, under the placement of its ballot. Only
     * the proposer can tell whether a key has expired.
     */
    private List<Effect> read() throws MalformedException {
        Row first = promises.getFirst().row();
        Optional<Proposal> newest = Proposal.newest(List.of(first));
        boolean isChosen = newest.isEmpty()
                || (newest.get().ballot().placement() == start.placement
                        && !newest.get().group().expires());
        PartitionBallot highest = start.highest;
        for (PaxosReply.Promised promise : promises) {
            isChosen &= promise.row().dots().equals(first.dots())
                    && (newest.isEmpty()
                            || !promise.ballot().isAbove(newest.get().ballot()));
            // Only a floor: the ballot of another proposer would make this one take over.
            highest = promise.ballot().node() == 0 ? highest.max(promise.ballot()) : highest;
        }
        return isChosen
                ? end(new Succeed(new Chosen(
                        highest, newest.map(Proposal::group).orElse(Group.empty(0)), Optional.empty(), List.of())))
                : propose(highest, List.of());
    }

    private List<Effect> propose(PartitionBallot known, List<PaxosReply.Promised> majority) {
        enter(Phase.PROPOSE, known);
        return ask(
                1L << start.proposer,
                new PaxosCall.Propose(start.epoch, start.placement, call.transaction(), call.id(), majority));
    }

    private void enter(Phase next, PartitionBallot under) {
        phase = next;
        ballot = under;
        round++;
        asked = 0;
        agreed = 0;
        failed = 0;
        promises.clear();
    }

    /** Asks those of these replicas that can be reached and were not asked in this round. */
    private List<Effect> ask(long replicas, PaxosCall.Step step) {
        List<Effect> effects = new ArrayList<>(candidates.count());
        for (long left = replicas & candidates.reachable() & ~asked; left != 0; left &= left - 1) {
            asked |= Long.lowestOneBit(left);
            effects.add(new Ask(round, Long.numberOfTrailingZeros(left), ballot, step));
        }
        return effects;
    }

    private String trouble(int replica, Outcome<PaxosReply> outcome) {
        return candidates.nodes().get(replica)
                + (outcome instanceof Outcome.Done<PaxosReply>(PaxosReply reply)
                        ? " has promised ballot " + reply.ballot()
                        : ": " + outcome.trouble());
    }

    private List<Effect> retry(String trouble, boolean avoidsProposer) {
        return end(new Retry(
                trouble, avoidsProposer ? Optional.of(candidates.nodes().get(start.proposer)) : Optional.empty()));
    }

    private List<Effect> end(Effect last) {
        enter(Phase.OVER, ballot);
        return List.of(last);
    }
}
