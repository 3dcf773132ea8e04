package io.dotkv.cluster.register;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ProposalOutcome;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.paxos.Ballot;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.api.state.StateChange.Outcome;
import io.dotkv.cluster.api.state.Survivors;
import io.dotkv.cluster.membership.Now;
import io.dotkv.cluster.register.paxos.Acceptor;
import io.dotkv.cluster.register.paxos.Proposer;
import io.dotkv.cluster.register.paxos.ProposerEffect;
import io.dotkv.cluster.register.paxos.ProposerEffect.Result;
import io.dotkv.cluster.register.paxos.ProposerSettings;
import io.dotkv.kernel.ports.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * This node's acceptor and proposer of the cluster register, and the newest value that it knows to be chosen. One
 * thread.
 */
final class LocalRegister {
    private static final long FETCH_PAUSE_NANOS = 300_000_000;

    private final Acceptor acceptor;
    private final RegionSplit split;
    private final long life;
    private final RandomSource random;
    private Optional<Accepted> chosen;
    private Optional<Agreement> agreement;
    private @Nullable Proposer proposer;
    private long fetchedVersion;
    private long nextFetchNanos;

    /**
     * @param chosen the newest agreement that was saved, if any was
     * @param record the record of the acceptor, on disk already
     * @param life 64 random bits of this process
     */
    LocalRegister(Optional<Accepted> chosen, AcceptorRecord record, long life, RandomSource random) {
        this.chosen = chosen;
        this.agreement = chosen.map(value -> Agreement.of(value.state()));
        this.acceptor = new Acceptor(record);
        this.split = new RegionSplit(record.self());
        this.life = life;
        this.random = random;
        chosen.ifPresent(this::begin);
    }

    private void begin(Accepted known) {
        proposer = new Proposer(life, known, ProposerSettings.defaults(), random);
        acceptor.learn(known);
    }

    /** The newest value that is known to be chosen. */
    Optional<Accepted> chosen() {
        return chosen;
    }

    /** The same as other layers look at it. */
    Optional<Agreement> agreement() {
        return agreement;
    }

    Optional<ClusterState> state() {
        return chosen.map(Accepted::state);
    }

    /** The version of the state; 0 while there is none. */
    long version() {
        return chosen.map(value -> value.state().version()).orElse(0L);
    }

    Optional<Proposer> proposer() {
        return Optional.ofNullable(proposer);
    }

    AcceptorRecord acceptorRecord() {
        return acceptor.record();
    }

    AcceptorId self() {
        return acceptor.record().self();
    }

    /** A chosen value is known, from whomever. */
    List<RegisterEffect> learn(Accepted value, Now now) {
        boolean isOfOther = state().filter(
                        known -> !known.clusterId().equals(value.state().clusterId()))
                .isPresent();
        if (!isOfOther && chosen.filter(known -> split.isForeign(value, known)).isPresent()) {
            split.chosenElsewhere(value.state(), now);
            return List.of();
        }
        if (isOfOther
                || chosen.filter(known -> value.ballot().compareTo(known.ballot()) <= 0)
                        .isPresent()) {
            return List.of();
        }
        boolean isSame = state().equals(Optional.of(value.state()));
        chosen = Optional.of(value);
        agreement = isSame ? agreement : Optional.of(Agreement.of(value.state()));
        if (proposer == null) {
            begin(value);
        } else {
            proposer.learn(value);
            acceptor.learn(value);
        }
        List<RegisterEffect> effects = new ArrayList<>(remind(now));
        effects.add(new RegisterEffect.Learned(agreement.orElseThrow()));
        return effects;
    }

    /** Somebody knows that version; it is fetched there if it is newer. */
    List<RegisterEffect> heardOf(long version, String address, Now now) {
        if (version <= version() || (version <= fetchedVersion && now.nanos() < nextFetchNanos) || version() == 0) {
            return List.of();
        }
        fetchedVersion = version;
        nextFetchNanos = now.nanos() + FETCH_PAUSE_NANOS;
        return List.of(new RegisterEffect.Fetch(address, state().orElseThrow().clusterId(), version()));
    }

    /** A node says that the region of this one was given up. Its state tells whether that is so for this side too. */
    List<RegisterEffect> refusedAsGivenUp(String address) {
        return state().<RegisterEffect>map(known -> new RegisterEffect.Fetch(address, known.clusterId(), 0)).stream()
                .toList();
    }

    /** Whether this acceptor has accepted something newer than what it knows to be chosen. */
    boolean isAhead() {
        Ballot known = chosen.map(Accepted::ballot).orElse(Ballot.ZERO);
        return acceptor.record()
                .accepted()
                .filter(value -> value.ballot().compareTo(known) > 0)
                .isPresent();
    }

    /**
     * Whether this acceptor has accepted a value that gives up the region of another. That one cannot complete the
     * value or replace it, because it takes no answer that tells of it.
     */
    boolean isBeingGivenUp(AcceptorId other) {
        return acceptor.record()
                .accepted()
                .filter(value -> RegionSplit.isGivenUpIn(value.state(), other))
                .isPresent();
    }

    /** Whether this node has learned that its region was given up, and is about to stop. */
    boolean isStopping() {
        return state().filter(known -> split.isStopping(known, acceptor.record()))
                .isPresent();
    }

    /** The newest value, if it is newer than that version. */
    Optional<Accepted> newerThan(long version) {
        return chosen.filter(value -> value.state().version() > version);
    }

    List<RegisterEffect> tick(Now now) {
        List<RegisterEffect> effects = new ArrayList<>(remind(now));
        if (proposer != null && now.nanos() >= proposer.dueNanos()) {
            effects.addAll(follow(proposer.tick(now.nanos()), now));
        }
        state().flatMap(known -> split.stop(known, acceptor.record(), now))
                .ifPresent(why -> effects.add(new RegisterEffect.Stop(why)));
        return effects;
    }

    private List<RegisterEffect> remind(Now now) {
        List<RegisterEffect> effects = new ArrayList<>();
        acceptor.reminders().forEach(question -> effects.addAll(ask(question, now)));
        return effects;
    }

    /** Answers a question of another node, when the acceptor's record has been saved. */
    AcceptorAnswer answer(AcceptorQuestion question) {
        if (question instanceof AcceptorQuestion.Accept accept
                && chosen.filter(known -> accept.ballot().compareTo(known.ballot()) > 0
                                && !RegionSplit.canFollow(accept.state(), known.state()))
                        .isPresent()) {
            return new AcceptorAnswer.Declined(self(), "that value has a region that was given up");
        }
        return acceptor.answer(question);
    }

    /** An acceptor has answered a question of this node. */
    List<RegisterEffect> answered(AcceptorAnswer answer, Now now) {
        if (chosen.filter(known -> split.isForeign(answer, known)).isPresent()) {
            return List.of();
        }
        return switch (answer) {
            case AcceptorAnswer.Reminded _, AcceptorAnswer.Overtaken _ ->
                acceptor.take(answer) ? remind(now) : List.of();
            default -> proposer == null ? List.of() : follow(proposer.take(answer, now.nanos()), now);
        };
    }

    /**
     * Proposes a change; what becomes of it is told by {@link RegisterEffect.Decided}.
     *
     * @param id names it; used once
     */
    List<RegisterEffect> submit(long id, StateChange change, long deadlineNanos, Now now) {
        return proposer == null || givesUpOwnRegion(change)
                ? List.of(new RegisterEffect.Decided(id, outcome(new Result.NotDone())))
                : follow(proposer.submit(id, change, deadlineNanos, now.nanos()), now);
    }

    private boolean givesUpOwnRegion(StateChange change) {
        return change instanceof RegionChange.GiveUp(String region)
                && state().stream()
                        .flatMap(known -> new Survivors(known, region).lost().stream())
                        .anyMatch(member -> member.node().equals(self().node()));
    }

    private List<RegisterEffect> follow(List<ProposerEffect> proposed, Now now) {
        List<RegisterEffect> effects = new ArrayList<>();
        for (ProposerEffect effect : proposed) {
            switch (effect) {
                case ProposerEffect.Ask ask -> effects.addAll(ask(ask.question(), now));
                case ProposerEffect.Chosen(Accepted value) -> {
                    effects.addAll(learn(value, now));
                    effects.add(new RegisterEffect.AnnounceVersion(version()));
                }
                case ProposerEffect.Finished finished ->
                    effects.add(new RegisterEffect.Decided(finished.id(), outcome(finished.result())));
            }
        }
        return effects;
    }

    private List<RegisterEffect> ask(AcceptorQuestion question, Now now) {
        return question.to().equals(self())
                ? answered(answer(question), now)
                : List.of(new RegisterEffect.Ask(question));
    }

    /** What a result of a proposer means for whoever handed the change in. */
    private static ProposalOutcome outcome(Result result) {
        return switch (result) {
            case Result.Decided(Outcome.Changed changed, var _, var _) -> new ProposalOutcome.Changed(changed.answer());
            case Result.Decided(Outcome.Refused refused, var _, var _) ->
                new ProposalOutcome.Refused(refused.reason(), refused.sentence());
            case Result.Unknown() -> new ProposalOutcome.Undecided(true);
            case Result.NotDone() -> new ProposalOutcome.Undecided(false);
        };
    }
}
