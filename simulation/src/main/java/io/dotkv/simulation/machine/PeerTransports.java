package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.gossip.api.GossipExchange;
import io.dotkv.gossip.api.GossipExchangeAnswer;
import io.dotkv.gossip.api.GossipTransport;
import io.dotkv.gossip.api.Peer;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.replication.api.LinkMessage;
import io.dotkv.replication.api.LinkTransport;
import io.dotkv.replication.api.PullPrompt;
import io.dotkv.simulation.history.TraceText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The connections of one process to the gossip and cluster layers of others, and messages for their replication layers.
 * Calls that reach another node than they are meant for fail, as they do over gRPC.
 */
final class PeerTransports implements GossipTransport, ClusterTransport, PullPrompt, LinkTransport {
    private static final long PROMPT_NANOS = 2 * SimulationContext.SECOND;

    private final NodeNetwork network;
    private final NodeProcess from;
    private final FaultHooks hooks;

    PeerTransports(NodeNetwork network, NodeProcess from, FaultHooks hooks) {
        this.hooks = hooks;
        this.network = network;
        this.from = from;
    }

    @Override
    public CompletionStage<GossipExchangeAnswer> exchange(Peer peer, GossipExchange exchange, long timeoutNanos) {
        NodeIdentity meant = hooks.meant(from.services().gossip().identity().withNode(peer.name()));
        return network.call(
                from,
                peer.address(),
                "gossip",
                timeoutNanos,
                true,
                there -> there.gossip().identity().contradicts(meant)
                        ? refused(meant)
                        : there.gossip().exchange(exchange));
    }

    private static <T> CompletionStage<T> refused(NodeIdentity meant) {
        return CompletableFuture.failedFuture(new IOException("this is not " + meant));
    }

    @Override
    public void prompt(Member member, boolean isFar) {
        NodeIdentity meant = hooks.meant(from.services()
                .identities()
                .cluster()
                .get()
                .withNode(member.node().name()));
        member.addresses()
                .replication()
                .ifPresent(address -> network.call(
                        from,
                        address,
                        "prompt",
                        PROMPT_NANOS,
                        true,
                        there -> there.identities().cluster().get().contradicts(meant)
                                ? refused(meant)
                                : there.oversight().pullNow(isFar)));
    }

    @Override
    public void send(NodeId sender, Member member, LinkMessage message) {
        NodeIdentity meant = hooks.meant(from.services()
                .identities()
                .cluster()
                .get()
                .withNode(member.node().name()));
        member.addresses()
                .replication()
                .map(network::listenerAt)
                .ifPresent(there -> network.send(from, there, textOf(message), true, () -> {
                    if (!there.services().identities().cluster().get().contradicts(meant)) {
                        if (message instanceof LinkMessage.Deltas) {
                            network.links().relayed(from.host(), there.host());
                        }
                        there.services().links().receive(sender, message);
                    }
                }));
    }

    private static String textOf(LinkMessage message) {
        return switch (message) {
            case LinkMessage.Beat _ -> "heartbeat";
            case LinkMessage.Deltas(List<LinkMessage.Relayed> deltas) ->
                "relay "
                        + deltas.stream()
                                .map(each -> TraceText.of(each.delta()))
                                .toList();
            case LinkMessage.Confirmations(List<LinkMessage.Answer> answers) -> answers.size() + " relayed answers";
            case LinkMessage.PullHint _ -> "hint to pull";
        };
    }

    @Override
    public CompletionStage<List<String>> resolve(String seed) {
        return CompletableFuture.completedFuture(List.of(seed));
    }

    @Override
    public ClusterPeer at(NodeIdentity meant, String address, long timeoutNanos) {
        return new Way(hooks.meant(meant), address, timeoutNanos);
    }

    private final class Way implements ClusterPeer {
        private final NodeIdentity meant;
        private final String address;
        private final long timeoutNanos;

        Way(NodeIdentity meant, String address, long timeoutNanos) {
            this.meant = meant;
            this.address = address;
            this.timeoutNanos = timeoutNanos;
        }

        private <T> CompletionStage<T> call(String what, NodeNetwork.Handler<T> handler) {
            return network.call(from, address, what, timeoutNanos, true, there -> {
                NodeIdentity found = there.identities().cluster().get();
                boolean isMeant = meant.node().isEmpty() ? found.is(meant) : !found.contradicts(meant);
                return isMeant ? handler.apply(there) : refused(meant);
            });
        }

        @Override
        public CompletionStage<ProbeAnswer> probe(Probe probe) {
            return call("probe", there -> there.cluster().probe(probe));
        }

        @Override
        public CompletionStage<Optional<Member>> probeIndirectly(IndirectProbe probe) {
            return call("probe of " + probe.target(), there -> there.cluster().probeIndirectly(probe));
        }

        @Override
        public CompletionStage<Knowledge> exchange(Knowledge knowledge) {
            return call("exchange of members", there -> there.cluster().exchange(knowledge));
        }

        @Override
        public CompletionStage<FormAnswer> form(FormStep step) {
            return call(
                    step.commit() ? "formation" : "proposal of a formation",
                    there -> there.cluster().form(step));
        }

        @Override
        public CompletionStage<AcceptorAnswer> ask(AcceptorQuestion question) {
            return call("question to an acceptor", there -> there.cluster().ask(question));
        }

        @Override
        public CompletionStage<BootGrants.Answer> grantBoot(BootGrants.Request request) {
            return call("question to a keeper", there -> there.cluster().grantBoot(request));
        }

        @Override
        public CompletionStage<Decided> propose(Proposal proposal) {
            return call("proposal", there -> there.cluster().propose(proposal));
        }

        @Override
        public CompletionStage<Optional<Accepted>> agreed(String clusterId, long version) {
            return call("fetch of what is agreed", there -> there.cluster().agreed(clusterId, version));
        }
    }
}
