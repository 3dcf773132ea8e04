package io.dotkv.engine.journal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import org.junit.jupiter.api.Test;

class RoutingTest {

    @Test
    void theRecordsOfAShardAreInItsLaneSoThatShardsShareTheirSyncs() {
        for (int shard = 0; shard < RebuildKeys.SHARD_KINDS; shard++) {
            Engine.Batch batch = new Engine.Batch();
            batch.put(new byte[] {-1, -1, (byte) RebuildKeys.kindOfShard(shard), 0}, new byte[1]);
            batch.put(new RebuildKeys(new PartitionId(shard)).catchingUp(), new byte[1]);

            assertThat(Routing.of(batch, RebuildKeys.SHARD_KINDS).lanes().stream())
                    .containsExactly(shard);
        }
    }

    @Test
    void aScanOfAllRecordsOfTheStorageReadsAllLanes() {
        assertThat(Routing.laneOf(RebuildKeys.startOfStorage(), RebuildKeys.recordOfStorage(), 4))
                .isEqualTo(Routing.SEVERAL);
    }
}
