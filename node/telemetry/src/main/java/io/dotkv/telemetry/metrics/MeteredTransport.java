package io.dotkv.telemetry.metrics;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.ClusterTransport;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.storage.api.strict.Proposal;
import io.opentelemetry.api.metrics.DoubleHistogram;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Measures the calls of the cluster layer to other nodes. */
final class MeteredTransport implements ClusterTransport {
    private final ClusterTransport transport;
    private final DoubleHistogram duration;

    MeteredTransport(ClusterTransport transport, Metrics metrics) {
        this.transport = transport;
        this.duration = metrics.histogram(
                "dotkv.cluster.call.duration",
                "s",
                "Round trip of probes and other calls of the cluster layer.",
                Metrics.SECONDS);
    }

    @Override
    public ClusterPeer at(NodeIdentity meant, String address, long timeoutNanos) {
        return new MeteredPeer(transport.at(meant, address, timeoutNanos), duration);
    }

    @Override
    public CompletionStage<List<String>> resolve(String seed) {
        return transport.resolve(seed);
    }

    private record MeteredPeer(ClusterPeer peer, DoubleHistogram duration) implements ClusterPeer {
        @Override
        public CompletionStage<ProbeAnswer> probe(Probe probe) {
            return measure("probe", () -> peer.probe(probe));
        }

        @Override
        public CompletionStage<Optional<Member>> probeIndirectly(IndirectProbe probe) {
            return measure("indirect_probe", () -> peer.probeIndirectly(probe));
        }

        @Override
        public CompletionStage<Knowledge> exchange(Knowledge knowledge) {
            return measure("exchange", () -> peer.exchange(knowledge));
        }

        @Override
        public CompletionStage<FormAnswer> form(FormStep step) {
            return measure("form", () -> peer.form(step));
        }

        @Override
        public CompletionStage<AcceptorAnswer> ask(AcceptorQuestion question) {
            return measure("ask_acceptor", () -> peer.ask(question));
        }

        @Override
        public CompletionStage<BootGrants.Answer> grantBoot(BootGrants.Request request) {
            return measure("grant_boot", () -> peer.grantBoot(request));
        }

        @Override
        public CompletionStage<Decided> propose(Proposal proposal) {
            return measure("propose", () -> peer.propose(proposal));
        }

        @Override
        public CompletionStage<Optional<Accepted>> agreed(String clusterId, long version) {
            return measure("fetch", () -> peer.agreed(clusterId, version));
        }

        private <T> CompletionStage<T> measure(String name, Supplier<CompletionStage<T>> call) {
            long startNanos = System.nanoTime();
            CompletionStage<T> stage = call.get();
            var _ = stage.whenComplete((_, error) -> duration.record(
                    Metrics.secondsSince(startNanos),
                    Metrics.labels(
                            Metrics.label("call", name), Metrics.label("outcome", error == null ? "ok" : "failed"))));
            return stage;
        }
    }
}
