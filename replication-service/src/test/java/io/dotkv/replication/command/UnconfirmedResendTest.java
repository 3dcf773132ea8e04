package io.dotkv.replication.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class UnconfirmedResendTest {
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final Delta DELTA = new Delta(Key.of("k"), List.of(), DotSet.of(List.of(DOT)), List.of(DOT));

    private final List<KeyDot> confirmed = new ArrayList<>();
    private long fence;

    @Test
    void aConfirmationWithAKnownFenceCounts() {
        resend(0);
        assertThat(confirmed).containsExactly(KeyDot.of(DELTA));
    }

    @Test
    void aConfirmationWithANewerFenceDoesNotCount() {
        resend(1);
        assertThat(confirmed).isEmpty();
    }

    private void resend(int versionsAhead) {
        Topology topology = new TopologyTracker(
                        Optional.of(new FencedReplica(new NodeId("a"))),
                        (_, member) -> Optional.of(new FencedReplica(member.node())),
                        ReplicationSettings.DEFAULTS.calls())
                .of(new AgreeingCluster(1, 3, "a", "b", "c").now())
                .orElseThrow();
        fence = topology.agreement().state().version() + versionsAhead;
        UnconfirmedResend resend = new UnconfirmedResend(topology.all().getFirst(), topology.all(), topology, 1);
        assertThat(resend.upTo(KeyDot.of(DELTA))).isCompleted();
    }

    private static <T> CompletionStage<Outcome<T>> done(T answer) {
        return CompletableFuture.completedFuture(Outcome.done(answer));
    }

    private final class FencedReplica extends UnreachableStorage {
        FencedReplica(NodeId node) {
            super(node);
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case HomeCall.FetchUnconfirmed it ->
                    it.answeredBy(done(Optional.of(new PackedWrites(List.of(new PackedWrites.Write(DELTA, ""))))));
                case Requests.ApplyAll it -> it.answeredBy(done(new Confirmation(it.placement(), fence)));
                case HomeCall.Confirmed it -> {
                    confirmed.addAll(it.writes());
                    yield it.answeredBy(done(true));
                }
                default -> super.call(call);
            };
        }

        @Override
        public boolean isReachable() {
            return true;
        }
    }
}
