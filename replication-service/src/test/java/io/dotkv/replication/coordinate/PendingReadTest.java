package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.FixedCluster;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a get tells a peer of the row of the own replica. */
class PendingReadTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Dot DOT = new Dot(new Actor(1, 1), 1);
    private static final Row ROW =
            new Row(List.of(new Leaf(DOT, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v"))), DotSet.of(DOT));

    private final SimulatedTime time = new SimulatedTime(1);
    private final Replica own = new Replica();
    private final Replica peers = new Replica();
    private final LocalReplication replication = new LocalReplication(
            new FixedCluster(4, List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"))),
            Optional.of(own),
            (_, _) -> Optional.of(peers),
            (_, _) -> {},
            new ReplicationPorts(
                    time, time, time, Runnable::run, new SeededRandom(1), ReplicationSettings.DEFAULTS, why -> {}));

    @AfterEach
    void close() {
        own.row.complete(Outcome.done(ROW));
        peers.row.complete(Outcome.done(ROW));
        replication.close();
    }

    @Test
    void aRowThatIsThereAtOnceIsNamedToThePeer() {
        own.row.complete(Outcome.done(ROW));

        get();

        assertThat(peers.reads).extracting(Requests.Read::held).containsExactly(ROW);
    }

    @Test
    void thePeerIsAskedWithoutWaitingForTheOwnDisk() {
        get();

        assertThat(own.reads).hasSize(1);
        assertThat(peers.reads).extracting(Requests.Read::held).containsExactly(Row.EMPTY);
    }

    /** Together, the gets have more than the memory for requests. */
    @Test
    void aReplicaThatHangsKeepsNoLargeGetOut() {
        Row large = new Row(
                List.of(new Leaf(DOT, Bytes.EMPTY, HybridTime.ZERO, Bytes.wrap(new byte[1 << 20]))), DotSet.of(DOT));
        own.row.complete(Outcome.done(large));
        peers.row.complete(Outcome.done(large));
        assertThat(time.runUntil(() -> replication.status().assigned(), SECOND)).isTrue();

        for (int round = 0; round < 300; round++) {
            CompletableFuture<Outcome<Row>> hung = new CompletableFuture<>();
            peers.next = hung;
            var get = replication
                    .read(new Operation.Read(Key.of("k"), Consistency.QUORUM, time.monotonicNanos() + 600 * SECOND))
                    .toCompletableFuture();

            assertThat(time.runUntil(get::isDone, SECOND)).isTrue();
            assertThat(get.join()).isInstanceOf(Result.Done.class);
            assertThat(hung).isCancelled();
        }
    }

    private void get() {
        assertThat(time.runUntil(() -> replication.status().assigned(), SECOND)).isTrue();
        var _ = replication.read(new Operation.Read(Key.of("k"), Consistency.QUORUM, time.monotonicNanos() + SECOND));
    }

    /** Takes its assignment, and answers reads when the test has given it the row. */
    private static final class Replica extends UnreachableStorage {
        private final List<Requests.Read> reads = new ArrayList<>();
        private final CompletableFuture<Outcome<Row>> row = new CompletableFuture<>();

        /** Takes the place of {@link #row} for one read. */
        private @Nullable CompletableFuture<Outcome<Row>> next;

        Replica() {
            super(new NodeId("any"));
        }

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case Requests.Assume it ->
                    it.answeredBy(CompletableFuture.completedFuture(Outcome.done(new AssignmentAck(
                            1, Optional.of(DOT.actor()), 1, 0, "", List.of(), List.of(), List.of()))));
                case Requests.Read it -> {
                    reads.add(it);
                    var answer = next == null ? row : next;
                    next = null;
                    yield it.answeredBy(answer);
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
