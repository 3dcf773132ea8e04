package io.dotkv.storage.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.replica.ReplicaStart;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The only partition, made under layout 3, has one row. Its shard makes changes when a test says so. */
class ReleasedReplicasTest {
    private static final Actor OWN = new Actor(1, 1);
    private static final PartitionId ONLY = new PartitionId(0);
    private static final Key KEY = Key.of("k");
    private static final ReleasedPartition RELEASED = new ReleasedPartition(ONLY, 3);

    private final HeapEngine engine = new HeapEngine();
    private final ReleasedReplicas released = new ReleasedReplicas(engine);
    private final List<Runnable> turns = new ArrayList<>();
    private final Replica replica = opened();

    ReleasedReplicasTest() throws Exception {
        replica.localWrites()
                .replace(
                        OWN,
                        HybridTime.ofMillis(1),
                        KEY,
                        new Mutation.Replace<>(Optional.of(Bytes.utf8("v")), Optional.empty()),
                        null,
                        Ranking.BY_REPLACED);
        Engine.Batch batch = new Engine.Batch();
        replica.flush(batch);
        engine.write(batch, true);
        replica.written();
    }

    private Replica opened() {
        Engine.Batch batch = new Engine.Batch();
        Replica opened = new ReplicaStart(
                        "life", false, false, new CatchUp.Donors(0, 0), new ReplicaSettings(KeyLimits.DEFAULT, 1000))
                .open(ONLY, 3, engine, batch);
        engine.write(batch, true);
        return opened;
    }

    private static Assignment assignment(
            List<HeldPartition> held, List<ReleasedPartition> handedOver, Retirements retirements) {
        return new Assignment("c".repeat(32), new NodeId("a"), 1, 1, 0, 5, 1, held, handedOver, retirements);
    }

    private boolean delete(ReleasedPartition... handedOver) {
        return delete(Retirements.NONE, handedOver);
    }

    private boolean delete(Retirements retirements, ReleasedPartition... handedOver) {
        return released.delete(
                assignment(List.of(), List.of(handedOver), retirements), OWN, (any, change) -> turns.add(change));
    }

    private void runTurns() {
        turns.forEach(Runnable::run);
        turns.clear();
    }

    private void release() {
        assertThat(released.release(assignment(List.of(), List.of(), Retirements.NONE), List.of(replica)))
                .isEmpty();
        delete();
        runTurns();
        assertThat(replica.isAbandoned()).isTrue();
    }

    private boolean isInEngine() {
        return new PartitionStore(ONLY).replicaId(engine) != null;
    }

    private static HeldPartition held(long placement, boolean joining) {
        return new HeldPartition(ONLY, placement, joining, List.of(), new HeldPartition.Donors(List.of(), 0));
    }

    @Test
    void aReplicaStaysWithTheStorageUnlessItIsToBeginAnew() {
        List<Replica> present = List.of(replica);
        assertThat(released.release(assignment(List.of(held(5, false)), List.of(), Retirements.NONE), present))
                .containsExactly(replica);
        assertThat(released.release(assignment(List.of(held(3, true)), List.of(), Retirements.NONE), present))
                .as("it was made for this move")
                .containsExactly(replica);
        assertThat(released.release(assignment(List.of(held(5, true)), List.of(), Retirements.NONE), present))
                .isEmpty();
        assertThat(released.partitions()).containsExactly(RELEASED);
    }

    @Test
    void whatWasNotHandedOverIsKeptAndCanBePulled() {
        release();
        assertThat(delete()).isFalse();
        assertThat(delete(new ReleasedPartition(ONLY, 2))).as("an earlier stay").isFalse();
        runTurns();
        assertThat(released.find(ONLY)).contains(replica);
        assertThat(replica.reading().clock()).isEqualTo(DotSet.upTo(OWN, 1));
        assertThat(replica.reading().voting()).isFalse();
    }

    /** A row that is absent under the clock that it had would be a deleted row for whoever pulls. */
    @Test
    void rowsAreDeletedOnlyWhenReadersSeeAReplicaThatKnowsNothing() {
        release();
        assertThat(delete(RELEASED)).isFalse();
        assertThat(isInEngine()).as("its shard has not had its turn").isTrue();
        assertThat(replica.reading().clock().isEmpty()).isFalse();
        runTurns();
        assertThat(replica.reading().clock().isEmpty()).isTrue();
        assertThat(delete(RELEASED)).isTrue();
        assertThat(isInEngine()).isFalse();
        assertThat(released.isEmpty()).isTrue();
    }

    @Test
    void theLastEventThatThisProcessIssuedIsRemembered() {
        assertThat(released.issuedIn(ONLY)).isZero();
        release();
        delete(RELEASED);
        runTurns();
        delete(RELEASED);
        assertThat(released.issuedIn(ONLY)).isEqualTo(1);
    }

    @Test
    void whatHasEventsOfRetiredActorsIsDeletedWithoutBeingHandedOver() {
        release();
        Retirements retired = new Retirements(1, new TreeMap<>(Map.of(1, 2)), new TreeMap<>());
        assertThat(delete(retired)).isFalse();
        runTurns();
        assertThat(delete(retired)).isTrue();
        assertThat(isInEngine()).isFalse();
    }
}
