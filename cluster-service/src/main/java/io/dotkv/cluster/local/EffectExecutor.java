package io.dotkv.cluster.local;

import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterPorts;
import io.dotkv.cluster.api.ClusterSettings;
import io.dotkv.cluster.api.ClusterStore.Document;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.bootstrap.BootstrapEffect;
import io.dotkv.cluster.membership.MembershipEffect;
import io.dotkv.cluster.register.RegisterEffect;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.encoding.ByteWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the effects of the core, and reports their results to it. Runs on the scheduler. */
final class EffectExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(LocalCluster.class);
    private static final int ADDRESSES_PER_SEED = 16;

    private final ClusterSettings settings;
    private final ClusterPorts ports;
    private final ClusterNode node;
    private final Watchers watchers;
    private final ClusterLoop loop;
    private final List<CompletionStage<?>> told = new ArrayList<>();

    EffectExecutor(
            ClusterSettings settings, ClusterPorts ports, ClusterNode node, Watchers watchers, ClusterLoop loop) {
        this.settings = settings;
        this.ports = ports;
        this.node = node;
        this.watchers = watchers;
        this.loop = loop;
    }

    /** Does it, or begins to. */
    void carry(ClusterEffect effect) throws IOException {
        switch (effect) {
            case ClusterEffect.Save save ->
                ports.store().save(Document.MEMBERS, save.state().encode());
            case ClusterEffect.SaveFormats save ->
                ports.store().save(Document.FORMATS, save.formats().encode());
            case ClusterEffect.SaveAgreed save ->
                ports.store().save(Document.AGREED, Bytes.wrap(RegisterFormat.encode(save.agreed())));
            case ClusterEffect.SaveAcceptor save ->
                ports.store().save(Document.ACCEPTOR, Bytes.wrap(RegisterFormat.encode(save.record())));
            case ClusterEffect.SaveGrants save ->
                ports.store().save(Document.GRANTS, Bytes.wrap(save.grants().encode()));
            case ClusterEffect.OfMembership membership -> carry(membership.effect());
            case ClusterEffect.OfBootstrap bootstrap -> carry(bootstrap.effect());
            case ClusterEffect.OfRegister register -> carry(register.effect());
            case ClusterEffect.GossipWith with ->
                warnOnFailure(ports.gossip().setPeers(with.self(), with.peers()), "be told its peers");
            case ClusterEffect.Show show -> watchers.show(show.view());
            case ClusterEffect.Answer(RegisterEffect.Decided decided) -> loop.complete(decided.id(), decided.outcome());
        }
    }

    private ClusterPeer at(Member member, long timeoutNanos) {
        return ports.transport()
                .at(node.identity().withNode(member.node().name()), member.clusterAddress(), timeoutNanos);
    }

    /** Members may have changed places. But a node that waits to form another cluster must not be drawn into this. */
    private ClusterPeer anyMemberAt(String address) {
        return ports.transport()
                .at(node.identity().withNode(""), address, settings.exchange().timeoutNanos());
    }

    private ClusterPeer seedAt(String address) {
        return ports.transport()
                .at(NodeIdentity.UNKNOWN, address, settings.exchange().timeoutNanos());
    }

    /** For a call that carries more than a probe. */
    private ClusterPeer at(Member member) {
        return at(member, settings.exchange().timeoutNanos());
    }

    private void carry(MembershipEffect.External effect) {
        long probeNanos = settings.detection().timeoutNanos();
        switch (effect) {
            case MembershipEffect.SendProbe probe -> send(probe);
            case MembershipEffect.AskHelper ask -> send(ask);
            case MembershipEffect.ProbeRival(Member rival, ClusterPeer.Probe probe) ->
                loop.report(
                        at(rival, probeNanos).probe(probe),
                        (answer, now) -> node.ofMembership(
                                node.membership().onRivalAnswer(rival, Optional.of(answer.target())), now),
                        (failure, now) ->
                                node.ofMembership(node.membership().onRivalAnswer(rival, Optional.empty()), now));
            case MembershipEffect.TellOf tell -> {
                told.removeIf(earlier -> earlier.toCompletableFuture().isDone());
                told.add(at(tell.member(), probeNanos).probe(tell.self()));
            }
            case MembershipEffect.Announce(var announcement) -> {
                String member = announcement.member().node().name();
                publish(LocalCluster.MEMBERS_TOPIC, member, ports.format().write(announcement));
            }
            case MembershipEffect.Log log -> LOG.info("{}", log.line());
            case MembershipEffect.Stop stop -> loop.stop(stop.sentence());
        }
    }

    private void carry(BootstrapEffect.External effect) {
        switch (effect) {
            case BootstrapEffect.Contact(String address) -> contact(address, anyMemberAt(address));
            case BootstrapEffect.ContactDiscovered(String address) -> contact(address, seedAt(address));
            case BootstrapEffect.LookUp(String seed) ->
                loop.report(
                        ports.transport().resolve(seed),
                        (addresses, now) -> node.ofBootstrap(node.bootstrap().onLookUp(seed, addresses), now),
                        (failure, now) -> node.bootstrap().onLookUpFailure(seed, failure));
            case BootstrapEffect.ContactSeed contact -> send(contact);
            case BootstrapEffect.SendStep send ->
                loop.report(
                        at(send.founder()).form(send.step()),
                        (answer, now) -> node.ofBootstrap(
                                node.bootstrap().onStepAnswer(send.founder(), send.step(), answer), now));
            case BootstrapEffect.Log log -> LOG.info("{}", log.line());
            case BootstrapEffect.Warn warn -> LOG.warn("{}", warn.line());
            case BootstrapEffect.Stop stop -> loop.stop(stop.sentence());
        }
    }

    private void carry(RegisterEffect.External effect) {
        switch (effect) {
            case RegisterEffect.Ask(var question) ->
                node.table()
                        .get(question.to().node())
                        .ifPresent(member -> loop.report(
                                at(member).ask(question),
                                (answer, now) -> node.ofRegister(node.register().onAnswer(answer, now), now)));
            case RegisterEffect.AskKeeper(var request) ->
                node.table()
                        .get(request.keeper().node())
                        .ifPresent(member -> loop.report(
                                at(member).grantBoot(request),
                                (answer, now) -> node.onGrantAnswer(request.keeper(), answer, now)));
            case RegisterEffect.HandOver hand ->
                loop.report(
                        proposed(hand),
                        (decided, now) -> node.ofRegister(
                                node.register().onHandedOver(hand.id(), Optional.of(decided), now), now),
                        (failure, now) ->
                                node.ofRegister(node.register().onHandedOver(hand.id(), Optional.empty(), now), now));
            case RegisterEffect.Fetch fetch ->
                loop.report(
                        anyMemberAt(fetch.address()).agreed(fetch.clusterId(), fetch.version()),
                        (newer, now) -> newer.ifPresent(
                                value -> node.ofRegister(node.register().onChosen(value, now), now)));
            case RegisterEffect.AnnounceVersion announce -> {
                ByteWriter version = new ByteWriter(10);
                version.writeVarint(announce.version());
                publish(LocalCluster.AGREED_TOPIC, settings.self().name(), Bytes.wrap(version.toByteArray()));
            }
            case RegisterEffect.Stop stop -> loop.stop(stop.sentence());
        }
    }

    /** Done when all who were told of this node have heard it, or have not. */
    CompletionStage<Void> told() {
        return CompletableFuture.allOf(
                told.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture<?>[]::new));
    }

    private void send(MembershipEffect.SendProbe probe) {
        Member target = probe.target();
        long sentNanos = loop.now().nanos();
        loop.report(
                at(target, probe.timeoutNanos()).probe(probe.probe()),
                (answer, now) -> node.onProbeAnswer(target, answer, sentNanos, now),
                (failure, now) -> {
                    node.ofMembership(node.probing().onFailure(target, failure, sentNanos, now), now);
                    node.ofRegister(node.register().onFailure(target.clusterAddress(), failure), now);
                });
    }

    private void send(MembershipEffect.AskHelper ask) {
        loop.report(
                at(ask.helper(), ask.timeoutNanos()).probeIndirectly(ask.probe()),
                (found, now) -> node.ofMembership(node.probing().onHelperAnswer(ask.target(), true, found, now), now),
                (failure, now) -> node.ofMembership(
                        node.probing().onHelperAnswer(ask.target(), false, Optional.empty(), now), now));
    }

    private void contact(String address, ClusterPeer peer) {
        exchange(address, address, peer, node.knowledge())
                .whenComplete(
                        (done, failure) -> loop.later(now -> node.bootstrap().onContactOver(address)));
    }

    private void send(BootstrapEffect.ContactSeed contact) {
        String seed = contact.seed();
        ClusterPeer.Knowledge knowledge = node.knowledge();
        ports.transport()
                .resolve(seed)
                .thenCompose(addresses -> CompletableFuture.allOf(addresses.stream()
                        .limit(ADDRESSES_PER_SEED)
                        .map(address -> exchange(seed, address, seedAt(address), knowledge)
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)))
                .whenComplete((done, failure) -> loop.later(now -> {
                    node.bootstrap().onContactOver(seed);
                    if (failure != null) {
                        node.ofBootstrap(node.bootstrap().onContactFailure(seed, ClusterLoop.cause(failure)), now);
                    }
                }));
    }

    /** Done, in every case, when the peer has answered or has not. */
    private CompletionStage<Void> exchange(
            String where, String address, ClusterPeer peer, ClusterPeer.Knowledge knowledge) {
        CompletionStage<ClusterPeer.Knowledge> sent = peer.exchange(knowledge);
        loop.report(sent, (answer, now) -> node.onExchangeAnswer(where, answer, now), (failure, now) -> {
            node.ofBootstrap(node.bootstrap().onContactFailure(where, failure), now);
            node.ofRegister(node.register().onFailure(address, failure), now);
        });
        return sent.handle((answer, failure) -> Optional.empty()).thenAccept(done -> {});
    }

    /* A proposal waits for its proposer, so it hears also of an address that nothing can be sent to. */
    private CompletionStage<ClusterPeer.Decided> proposed(RegisterEffect.HandOver hand) {
        try {
            return at(hand.proposer(), hand.timeoutNanos()).propose(hand.proposal());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void publish(String topic, String subject, Bytes payload) {
        warnOnFailure(ports.gossip().publish(topic, subject, payload), "publish about " + subject + " in " + topic);
    }

    private static void warnOnFailure(CompletionStage<?> stage, String what) {
        stage.whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("The gossip layer could not {}: {}", what, failure.toString());
            }
        });
    }
}
