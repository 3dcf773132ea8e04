package io.dotkv.storage.replica.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.simulated.HeapEngine;
import org.junit.jupiter.api.Test;

class PlacementRecordTest {
    private final HeapEngine engine = new HeapEngine();
    private final EngineKeys keys = new PartitionStore(new PartitionId(3)).keys();

    private void write(PlacementRecord record) {
        Engine.Batch batch = new Engine.Batch();
        record.addTo(batch, keys);
        engine.write(batch, true);
    }

    private PlacementRecord read() {
        return PlacementRecord.read(engine, keys);
    }

    @Test
    void aNewReplicaWritesTheNumberUnderWhichItIsMade() {
        PlacementRecord record = PlacementRecord.first(5);
        assertThat(record.isChanging()).isTrue();
        write(record);
        assertThat(record.isChanging()).isFalse();
        assertThat(read().made()).isEqualTo(5);
        assertThat(read().known()).isEqualTo(5);
    }

    @Test
    void aNumberIsKnownWhenTheNextBatchHasIt() {
        PlacementRecord record = PlacementRecord.first(5);
        write(record);
        record.learn(7);
        assertThat(record.isChanging()).isTrue();
        assertThat(record.known()).isEqualTo(5);
        write(record);
        assertThat(record.known()).isEqualTo(7);
        assertThat(read().known()).isEqualTo(7);
        assertThat(read().made()).as("that stays").isEqualTo(5);
    }

    @Test
    void anOlderNumberIsNeverTakenForANewerOne() {
        PlacementRecord record = PlacementRecord.first(5);
        write(record);
        record.learn(4);
        assertThat(record.isChanging()).isFalse();
        record.learn(7);
        record.learn(6);
        write(record);
        assertThat(record.known()).isEqualTo(7);
    }

    @Test
    void aReplicaOfAVersionWithoutSuchNumbersTakesRequestsOfAnyPlacementUntilItLearnsOne() {
        PlacementRecord record = read();
        assertThat(record.isChanging()).isFalse();
        assertThat(record.known()).isZero();
        record.learn(2);
        write(record);
        assertThat(read().known()).isEqualTo(2);
        assertThat(read().made()).isZero();
    }

    @Test
    void anotherPartitionHasItsOwnNumbers() {
        write(PlacementRecord.first(5));
        assertThat(PlacementRecord.read(engine, new PartitionStore(new PartitionId(4)).keys())
                        .known())
                .isZero();
    }
}
