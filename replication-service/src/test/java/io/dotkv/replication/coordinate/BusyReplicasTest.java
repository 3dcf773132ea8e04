package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.FixedCluster;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.StorageCall;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A put whose other replicas refuse its delta. */
class BusyReplicasTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Key KEY = Key.of("k");
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final Refusal BUSY = new Refusal(Refusal.Reason.OVERLOADED, 0, "too many requests are queued");
    private static final Outcome<Confirmation> CONFIRMED = Outcome.done(new Confirmation(1, 0));

    private final SimulatedTime time = new SimulatedTime(1);
    private Outcome<Confirmation> ofPeers = Outcome.refused(BUSY);
    private final LocalReplication replication = new LocalReplication(
            new FixedCluster(4, List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"))),
            Optional.of(new Replica()),
            (_, _) -> Optional.of(new Replica()),
            (_, _) -> {},
            new ReplicationPorts(
                    time, time, time, Runnable::run, new SeededRandom(1), ReplicationSettings.DEFAULTS, why -> {}));

    @AfterEach
    void close() {
        replication.close();
    }

    @Test
    void itWaitsUntilOneHasRoom() {
        var put = put();
        time.runFor(2 * SECOND);
        assertThat(put).isNotDone();

        ofPeers = CONFIRMED;
        time.runFor(SECOND);

        assertThat(put).isCompletedWithValueMatching(Result.Done.class::isInstance);
    }

    @Test
    void itEndsWithItsDeadline() {
        var put = put();
        time.runFor(6 * SECOND);

        assertThat(put).isCompletedWithValueMatching(Result.Unknown.class::isInstance);
    }

    @Test
    void itDoesNotWaitForAFullDisk() {
        ofPeers = Outcome.refused(BUSY.because(Refusal.Cause.STORAGE_FULL));

        assertThat(put()).isCompletedWithValueMatching(Result.Unknown.class::isInstance);
    }

    private CompletableFuture<Result<AppliedWrite>> put() {
        assertThat(time.runUntil(() -> replication.status().assigned(), SECOND)).isTrue();
        return replication
                .write(new Operation.Write(
                        KEY,
                        Optional.of(Bytes.utf8("v")),
                        Optional.empty(),
                        Consistency.QUORUM,
                        "id",
                        time.monotonicNanos() + 5 * SECOND))
                .toCompletableFuture();
    }

    private final class Replica extends UnreachableStorage {
        Replica() {
            super(new NodeId("any"));
        }

        @Override
        public void mutate(Requests.Mutate request, MutationListener listener) {
            listener.assigned(new StampedWrite(
                    MultiValueRegister.replaceCovered(
                            KEY, DOT, HybridTime.ofMillis(1), Bytes.utf8("v"), VersionVector.NONE),
                    1,
                    false));
            listener.ended(CONFIRMED);
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case Requests.Assume it ->
                    it.answeredBy(CompletableFuture.completedFuture(Outcome.done(new AssignmentAck(
                            1, Optional.of(DOT.actor()), 1, 0, "", List.of(), List.of(), List.of()))));
                case Requests.Apply it -> it.answeredBy(CompletableFuture.completedFuture(ofPeers));
                default -> super.call(call);
            };
        }

        @Override
        public boolean isReachable() {
            return true;
        }
    }
}
