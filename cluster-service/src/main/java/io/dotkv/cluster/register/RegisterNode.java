package io.dotkv.cluster.register;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.Cluster.AgreedBoot;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.PeerRefusedException;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.DepartedMember;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.membership.MemberTable;
import io.dotkv.cluster.membership.Now;
import io.dotkv.cluster.register.boot.Keeper;
import io.dotkv.cluster.register.boot.KeptGrants;
import io.dotkv.cluster.register.paxos.Proposer;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.RandomSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * This node's part of the cluster register. A state machine that maps events with their time to effects: see
 * {@code docs/internals/decisions/0008-cluster-register.md}. {@link #chosen}, {@link #acceptorRecord} and
 * {@link #grants} are saved whenever a call has changed them, before anything is sent or answered. Reads the member
 * table, which belongs to the membership. One thread.
 */
public final class RegisterNode {
    private static final long PROPOSAL_NANOS = 2_500_000_000L;

    private final MemberTable table;
    private final LocalRegister register;
    private final PendingProposals proposals;
    private final Keeper keeper;
    private final OwnBoot boot;
    private final Reconciler reconciler;
    private boolean leavesAtOnce;

    /**
     * What a node has on its disk when it starts.
     *
     * @param chosen the newest agreement that is known, if there is any
     * @param record the record of this node's acceptor
     * @param grants the boots that it has given to others
     */
    public record Stored(Optional<Accepted> chosen, AcceptorRecord record, KeptGrants grants) {}

    /** @param life 64 random bits of this process */
    public RegisterNode(Stored stored, long life, MemberTable table, RandomSource random) {
        this.table = table;
        this.register = new LocalRegister(stored.chosen(), stored.record(), life, random);
        this.proposals = new PendingProposals(register, table);
        this.keeper = new Keeper(stored.record().self(), stored.grants());
        this.boot = new OwnBoot(register, proposals, table);
        this.reconciler =
                new Reconciler(register, proposals, table, boot, new ReserveUpkeep(register, proposals, keeper));
    }

    /** What a cluster has agreed on that has just formed. */
    public static Accepted first(Formation formation) {
        return Accepted.first(ClusterState.first(formation));
    }

    /** The newest value that is known to be chosen. */
    public Optional<Accepted> chosen() {
        return register.chosen();
    }

    /** The same as other layers look at it. */
    public Optional<Agreement> agreement() {
        return register.agreement();
    }

    /** The record of this node's acceptor. */
    public AcceptorRecord acceptorRecord() {
        return register.acceptorRecord();
    }

    /** The boots that this node has given to others as their keeper. */
    public KeptGrants grants() {
        return keeper.kept();
    }

    /** The newest value, if it is newer than that version. */
    public Optional<Accepted> newerThan(long version) {
        return register.newerThan(version);
    }

    /** How many ballots this node has begun. */
    public long rounds() {
        return register.proposer().map(Proposer::rounds).orElse(0L);
    }

    /** How many of them were outbid or timed out. */
    public long failedRounds() {
        return register.proposer().map(Proposer::failedRounds).orElse(0L);
    }

    /** How many acceptors the register has; 0 before the cluster has formed. */
    public int acceptorCount() {
        return register.state().map(state -> state.acceptors().present().size()).orElse(0);
    }

    /** The boot of a process whose wish was just fulfilled with that number. */
    public AgreedBoot bootOf(BootRequest request, int number) {
        return boot.agreed(
                register.state()
                        .flatMap(state -> state.member(table.own().node()))
                        .orElseThrow(),
                request,
                number);
    }

    /** Why this node's keepers have given it no boot, if it has asked them. */
    public Optional<String> keepersTrouble() {
        return boot.trouble();
    }

    /** The cluster has formed, or what it was formed with has become known. */
    public List<RegisterEffect> onFormed(Formation formation, Now now) {
        return register.version() == 0 ? onChosen(first(formation), now) : List.of();
    }

    /** Goes on with what is under way. */
    public List<RegisterEffect> tick(Now now) {
        List<RegisterEffect> effects = new ArrayList<>(settled(register.tick(now)));
        effects.addAll(settled(proposals.tick(now)));
        return effects;
    }

    /**
     * Compares what is agreed with what should be, and proposes changes.
     *
     * @param hasMet whether another node has let this one in, or there is none
     * @param own the region, zone and capacity that this node is to have
     */
    public List<RegisterEffect> onReconcileDue(boolean hasMet, ClusterSettings.OwnNode own, Now now) {
        return settled(reconciler.tick(hasMet, own, now));
    }

    /** Answers a question of another node, when {@link #acceptorRecord} has been saved. */
    public AcceptorAnswer onQuestion(AcceptorQuestion question) {
        return register.answer(question);
    }

    /** An acceptor has answered a question of this node. */
    public List<RegisterEffect> onAnswer(AcceptorAnswer answer, Now now) {
        return settled(register.answered(answer, now));
    }

    /** Answers a member that starts, when {@link #grants} has been saved. */
    public BootGrants.Answer onGrantRequest(BootGrants.Request request) {
        return register.state()
                .map(state -> keeper.answer(request, state, acceptorRecord().start()))
                .orElse(new BootGrants.Answer(BootGrants.Grant.NONE, BootGrants.Grant.NONE, 0));
    }

    /** A keeper has answered this node. */
    public void onGrantAnswer(AcceptorId from, BootGrants.Answer answer, Now now) {
        boot.answered(from, answer, now);
    }

    /** A chosen value has been fetched. */
    public List<RegisterEffect> onChosen(Accepted chosen, Now now) {
        return settled(register.learn(chosen, now));
    }

    /** Somebody knows that version; it is fetched there if it is newer. */
    public List<RegisterEffect> onVersion(long version, String address, Now now) {
        return register.heardOf(version, address, now);
    }

    /** The node at this address has refused a call. */
    public List<RegisterEffect> onFailure(String address, Throwable failure) {
        return failure instanceof PeerRefusedException refused
                        && refused.reason() == PeerRefusedException.Reason.GIVEN_UP
                ? register.refusedAsGivenUp(address)
                : List.of();
    }

    /** The proposer that a change was handed to has answered; nothing was heard if it is empty. */
    public List<RegisterEffect> onHandedOver(long id, Optional<ClusterPeer.Decided> decided, Now now) {
        return settled(proposals.answered(id, decided, now));
    }

    /** Names the next proposal or wish for a boot; each gets one {@link RegisterEffect.Decided}. */
    public long nextId() {
        return proposals.nextId();
    }

    /** Proposes a change that another node has handed over. */
    public List<RegisterEffect> onProposal(long id, StateChange change, Now now) {
        return settled(register.submit(id, change, now.nanos() + PROPOSAL_NANOS, now));
    }

    /** Wants a change; what becomes of it is told soon after the deadline at the latest. */
    public List<RegisterEffect> propose(long id, StateChange change, long deadlineNanos, Now now) {
        return settled(proposals.add(id, change, deadlineNanos, now));
    }

    /** Wants a boot; when it is agreed, {@link #bootOf} has it. */
    public void boot(long id, BootRequest request, long deadlineNanos) {
        boot.want(id, request, deadlineNanos);
    }

    /**
     * What it takes to take a member out for good; refuses what would do harm.
     *
     * @throws NotAgreedException when a member is to be removed that is there, and as {@link Departure#of} says
     */
    public Departure departure(NodeId node, DepartedMember.How how, boolean force) {
        leavesAtOnce |= how == DepartedMember.How.LEFT && force;
        if (how == DepartedMember.How.REMOVED) {
            table.get(node).filter(Member::isLive).ifPresent(member -> {
                throw Departure.refused(
                        StateChange.Refusal.UNFIT,
                        node + " is alive at " + member.clusterAddress()
                                + ", so it is not removed: stop it first and wait until the others see it as dead, "
                                + "or make it leave with \"dotkv cluster leave\"");
            });
        }
        if (how == DepartedMember.How.REMOVED && !force) {
            checkReplicas(node);
        }
        Departure departure = Departure.of(
                register.agreement(), node, how, force ? Optional.empty() : Optional.of(proposals.proposers()));
        if (how == DepartedMember.How.LEFT && isNewLife(node)) {
            throw Departure.refused(
                    StateChange.Refusal.NOT_A_MEMBER,
                    node + " has not joined yet; the member of this name had another data folder");
        }
        return departure;
    }

    private boolean isNewLife(NodeId node) {
        List<DepartedMember> gone =
                register.state().map(ClusterState::departures).orElse(List.of());
        Optional<String> joined =
                register.state().flatMap(state -> state.member(node)).map(RegisteredMember::instance);
        return table.get(node)
                .filter(own -> !joined.equals(Optional.of(own.instance())))
                .filter(own -> gone.stream().noneMatch(each -> each.instance().equals(own.instance())))
                .isPresent();
    }

    private void checkReplicas(NodeId node) {
        register.state().ifPresent(state -> {
            BitSet live = new BitSet();
            state.members().stream()
                    .filter(member ->
                            table.get(member.node()).filter(Member::isLive).isPresent())
                    .forEach(member -> live.set(member.number()));
            int lacking = state.member(node)
                    .map(member -> state.withoutMajorityAfter(member, live::get))
                    .orElse(0);
            if (lacking > 0) {
                throw Departure.refused(
                        StateChange.Refusal.UNFIT,
                        "without " + node + ", " + lacking
                                + " partitions would have no majority of their replicas alive; "
                                + "start the other nodes first, or " + MemberChange.FORCE);
            }
        });
    }

    /** Whether this member leaves on its own wish, or did. */
    public boolean isLeaving() {
        return leavesAtOnce || reconciler.isLeaving();
    }

    /** Whether this member leaves, or did, and was seen to hold no partition any more. */
    public boolean hasHandedOver() {
        return reconciler.hasHandedOver();
    }

    /* Some of what was decided are tries of a pending proposal, and some proposals are the reconciler's. */
    private List<RegisterEffect> settled(List<RegisterEffect> effects) {
        List<RegisterEffect> settled = new ArrayList<>();
        for (RegisterEffect effect : effects) {
            if (effect instanceof RegisterEffect.Decided decided) {
                Optional<List<RegisterEffect>> tried = proposals.submitted(decided);
                settled.addAll(tried.isPresent() ? settled(tried.get()) : reconciler.decided(decided));
            } else {
                settled.add(effect);
            }
        }
        return settled;
    }
}
