package io.dotkv.cluster.local;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.Cluster.BootRequest;
import io.dotkv.cluster.api.ClusterPeer.FormAnswer;
import io.dotkv.cluster.api.ClusterPeer.FormStep;
import io.dotkv.cluster.api.ClusterPeer.Knowledge;
import io.dotkv.cluster.api.ClusterPeer.Probe;
import io.dotkv.cluster.api.ClusterPeer.ProbeAnswer;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.ClusterStatistics;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.bootstrap.Bootstrap;
import io.dotkv.cluster.bootstrap.BootstrapEffect;
import io.dotkv.cluster.bootstrap.ClusterFormation;
import io.dotkv.cluster.membership.Dissemination;
import io.dotkv.cluster.membership.FailureDetector;
import io.dotkv.cluster.membership.JoinAdmission;
import io.dotkv.cluster.membership.LocalHealth;
import io.dotkv.cluster.membership.MemberTable;
import io.dotkv.cluster.membership.Membership;
import io.dotkv.cluster.membership.MembershipEffect;
import io.dotkv.cluster.membership.Now;
import io.dotkv.cluster.membership.Probing;
import io.dotkv.cluster.register.RegisterEffect;
import io.dotkv.cluster.register.RegisterNode;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.RandomSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The cluster layer of one node as a state machine. It combines the machines of membership, bootstrap and register, and
 * passes results between them. Takes each event to the machine that it concerns. What one machine tells another is
 * taken there before the rest of an event's effects; what is for the outside waits for {@link #effects}. Whatever must
 * be durable comes first there, no matter which machine changed it, and no matter whether the event was handled without
 * an exception. One thread.
 */
final class ClusterNode {
    private final ClusterSettings settings;
    private final MemberTable table;
    private final LocalHealth localHealth;
    private final Membership membership;
    private final Bootstrap bootstrap;
    private final RegisterNode register;
    private final PendingEffects pending = new PendingEffects();
    private final SavedState saved;

    ClusterNode(
            ClusterSettings settings,
            StateLoader.Start start,
            RandomSource random,
            IntFunction<byte[]> secureBytes,
            Now now) {
        DurableState state = start.state();
        this.settings = settings;
        this.table = Membership.table(state.own(settings).since(now.wallMillis()), state.members());
        this.localHealth = new LocalHealth(settings.detection().lifeguard().maxScore());
        FailureDetector detector = new FailureDetector(settings, localHealth, random.fork());
        RandomSource contacts = random.fork();
        Dissemination dissemination = new Dissemination(settings.self(), random.fork());
        this.membership = new Membership(settings, table, detector, dissemination, random);
        ClusterFormation formation =
                new ClusterFormation(settings, state.instance(), state.formation(), state.promises(), secureBytes);
        this.bootstrap = new Bootstrap(settings, table, formation, contacts, now);
        Optional<Accepted> agreed = start.agreed().or(() -> state.formation().map(RegisterNode::first));
        this.register = new RegisterNode(
                new RegisterNode.Stored(agreed, start.acceptor(), start.grants()), start.life(), table, random.fork());
        this.saved = new SavedState(table, bootstrap, register, agreed, start.acceptor());
        ofMembership(membership.start(register.agreement()), now);
    }

    Membership membership() {
        return membership;
    }

    ClusterStatistics statistics() {
        return new ClusterStatistics(view(), localHealth.score(), register.rounds(), register.failedRounds());
    }

    Probing probing() {
        return membership.probing();
    }

    JoinAdmission admission() {
        return membership.admission();
    }

    NodeIdentity identity() {
        return new NodeIdentity(table.clusterId(), settings.self().name());
    }

    MemberTable table() {
        return table;
    }

    Bootstrap bootstrap() {
        return bootstrap;
    }

    RegisterNode register() {
        return register;
    }

    /** What to do since the last call, in order: save, send, show, and answer calls. */
    List<ClusterEffect> effects(Now now) {
        List<ClusterEffect> all = new ArrayList<>(saved.due(now));
        all.addAll(pending.takeSends());
        // To show costs as much as there are members, and changes come in crowds when there are many.
        if (pending.isShowDue(settings.tickNanos() * Math.max(1, table.size() / 100), now)) {
            if (pending.isRegroupDue()) {
                all.add(new ClusterEffect.GossipWith(identity(), membership.gossipPeers(bootstrap.joined())));
            }
            all.add(new ClusterEffect.Show(view()));
        }
        all.addAll(pending.takeAnswers());
        return all;
    }

    ClusterView view() {
        return new ClusterView(
                settings.self(),
                settings.forming().expect(),
                register.agreement(),
                membership.members(bootstrap.joined()));
    }

    /** All that this node knows. */
    Knowledge knowledge() {
        return new Knowledge(table.own(), table.all(), bootstrap.formation(), table.agreedVersion());
    }

    /** Takes what an event has led to in the membership where it belongs. */
    void ofMembership(List<MembershipEffect> effects, Now now) {
        for (MembershipEffect effect : effects) {
            switch (effect) {
                case MembershipEffect.Save _ -> saved.outdated();
                case MembershipEffect.SaveSoon _ -> saved.outdatedInOthers();
                case MembershipEffect.Show _ -> pending.show();
                case MembershipEffect.ChangePeers _ -> pending.regroup();
                case MembershipEffect.Compared compared ->
                    bootstrap.onCompared(compared.address(), compared.isDifferent(), now);
                case MembershipEffect.External sent -> pending.send(new ClusterEffect.OfMembership(sent));
            }
        }
    }

    /** The same for the bootstrap. */
    void ofBootstrap(List<BootstrapEffect> effects, Now now) {
        for (BootstrapEffect effect : effects) {
            switch (effect) {
                case BootstrapEffect.Formed formed -> {
                    pending.show();
                    pending.regroup();
                    ofRegister(register.onFormed(formed.formation(), now), now);
                }
                case BootstrapEffect.Joined _ -> pending.regroup();
                case BootstrapEffect.External sent -> pending.send(new ClusterEffect.OfBootstrap(sent));
            }
        }
    }

    /** The same for the register. */
    void ofRegister(List<RegisterEffect> effects, Now now) {
        for (RegisterEffect effect : effects) {
            switch (effect) {
                case RegisterEffect.Learned learned -> ofMembership(membership.onAgreement(learned.agreement()), now);
                case RegisterEffect.Decided decided -> pending.answer(new ClusterEffect.Answer(decided));
                case RegisterEffect.External sent -> pending.send(new ClusterEffect.OfRegister(sent));
            }
        }
    }

    void tick(Now now) {
        if (bootstrap.joined()) {
            ofMembership(probing().onDue(now), now);
        }
        ofBootstrap(bootstrap.onContactsDue(now), now);
        ofBootstrap(bootstrap.onFormingDue(now), now);
        tickRegister(now);
        ofMembership(membership.tick(now), now);
    }

    private void tickRegister(Now now) {
        ofRegister(register.tick(now), now);
        ofRegister(register.onReconcileDue(bootstrap.hasMet(), settings.own(), now), now);
    }

    ProbeAnswer onProbe(Probe probe, Now now) {
        ofMembership(probing().onProbe(probe, now), now);
        ProbeAnswer answer = probing().answerTo(probe.prober());
        onVersion(probe.prober().node(), probe.agreed(), now);
        return answer;
    }

    void onProbeAnswer(Member target, ProbeAnswer answer, long sentNanos, Now now) {
        ofMembership(probing().onAnswer(target, answer, sentNanos, now), now);
        ofRegister(register.onVersion(answer.agreed(), target.clusterAddress(), now), now);
    }

    /** A member knows that version of the agreement. */
    void onVersion(NodeId node, long version, Now now) {
        table.get(node)
                .filter(member -> !node.equals(settings.self()))
                .ifPresent(member -> ofRegister(register.onVersion(version, member.clusterAddress(), now), now));
    }

    /** Answers a member that starts. If that one knows a newer state, this node fetches it for the next request. */
    BootGrants.Answer onGrantRequest(BootGrants.Request request, Now now) {
        admission().checkCluster(request.clusterId());
        onVersion(request.member().node(), request.agreed(), now);
        return register.onGrantRequest(request);
    }

    void onGrantAnswer(AcceptorId keeper, BootGrants.Answer answer, Now now) {
        onVersion(keeper.node(), answer.agreed(), now);
        register.onGrantAnswer(keeper, answer, now);
        tickRegister(now);
    }

    /** Takes what a peer knows and tells it what is known after that. */
    Knowledge onExchange(Knowledge theirs, Now now) {
        JoinAdmission admission = membership.admission();
        admission.check(theirs);
        if (!admission.isOwn(theirs.sender())) {
            learnAll(theirs, now);
        }
        return knowledge();
    }

    /** A peer answered an exchange. */
    void onExchangeAnswer(String where, Knowledge theirs, Now now) {
        Member sender = theirs.sender();
        JoinAdmission admission = membership.admission();
        if (admission.isOfOtherCluster(theirs.clusterId())) {
            bootstrap.onUnfit(where, "it belongs to another cluster, " + theirs.clusterId());
        } else if (admission.isRival(sender)) {
            bootstrap.onUnfit(where, "it has this node's name");
        } else {
            ofBootstrap(bootstrap.onContact(where, sender.node()), now);
            if (!admission.isOwn(sender)) {
                learnAll(theirs, now);
                ofRegister(register.onVersion(theirs.agreed(), sender.clusterAddress(), now), now);
            }
        }
    }

    private void learnAll(Knowledge theirs, Now now) {
        ofBootstrap(bootstrap.onFormation(theirs.formation(), theirs.sender().node()), now);
        ofMembership(membership.onKnowledge(theirs, now), now);
    }

    FormAnswer onStep(FormStep step, Now now) {
        Bootstrap.Answered answered = bootstrap.onStep(step);
        ofBootstrap(answered.effects(), now);
        return answered.answer();
    }

    /** Proposes a change that another node has handed over; its outcome comes under the number that is returned. */
    long onProposal(StateChange change, Now now) {
        long id = register.nextId();
        ofRegister(register.onProposal(id, change, now), now);
        return id;
    }

    /** Wants a change; its outcome comes under the number that is returned. */
    long propose(StateChange change, long timeoutNanos, Now now) {
        long id = register.nextId();
        ofRegister(register.propose(id, change, now.nanos() + timeoutNanos, now), now);
        return id;
    }

    /** Wants a boot; its outcome comes under the number that is returned. */
    long boot(BootRequest request, long timeoutNanos, Now now) {
        long id = register.nextId();
        register.boot(id, request, now.nanos() + timeoutNanos);
        tickRegister(now);
        return id;
    }

    void leave(Now now) {
        if (bootstrap.joined()) {
            ofMembership(membership.leave(), now);
        }
    }
}
