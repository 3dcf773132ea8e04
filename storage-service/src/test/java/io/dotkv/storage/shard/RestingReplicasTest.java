package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.replica.ReplicaStart;
import io.dotkv.storage.replica.pull.CatchUp;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.simulated.HeapEngine;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In how many seconds the background jobs visit a replica that has had nothing to do for a minute. */
class RestingReplicasTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Dot DOT = new Dot(new Actor(2, 1), 1);

    private final SimulatedTime time = new SimulatedTime(1);
    private final HeapEngine engine = new HeapEngine();
    private final ShardMaintenance upkeep = new ShardMaintenance(time);
    private final Replica replica;

    RestingReplicasTest() {
        Engine.Batch batch = new Engine.Batch();
        replica = new ReplicaStart(
                        "life", false, false, new CatchUp.Donors(2, 2), new ReplicaSettings(KeyLimits.DEFAULT, 1000))
                .open(new PartitionId(0), 1, engine, batch);
        engine.write(batch, true);
        replica.maintenance().peers().others(List.of(2));
        replica.maintenance().agreed(Retirements.NONE, new Actor(1, 1));
        upkeep.own(List.of(replica));
        // To the second after a visit.
        var _ = visitsIn(61);
    }

    private int visitsIn(int seconds) {
        int visits = 0;
        for (int second = 0; second < seconds; second++) {
            time.runFor(SECOND);
            while (upkeep.dueNanos() <= time.monotonicNanos()) {
                upkeep.step().forEach(_ -> write());
            }
            visits += upkeep.due().size();
        }
        return visits;
    }

    private void write() {
        Engine.Batch batch = new Engine.Batch();
        if (replica.flush(batch)) {
            engine.write(batch, true);
            replica.written();
        }
    }

    private void apply(Leaf leaf) throws DamagedRowException {
        replica.replicatedWrites().apply(new Delta(Key.of("key"), List.of(leaf), DotSet.of(DOT), List.of(DOT)));
        write();
    }

    @Test
    void itIsVisitedOnceInTenSeconds() {
        assertThat(visitsIn(100)).isEqualTo(10);
    }

    @Test
    void aWriteEndsTheRestForAWhile() throws DamagedRowException {
        apply(new Leaf(DOT, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v")));

        assertThat(visitsIn(30)).isEqualTo(30);
        var _ = visitsIn(30);
        assertThat(visitsIn(100)).isEqualTo(10);
    }

    @Test
    void theReportOfAPeerGetsOneVisit() {
        replica.maintenance().peers().reported(2, replica.partitionClock(), time.monotonicNanos());

        assertThat(visitsIn(1)).isOne();
    }

    @Test
    void aNewAgreementEndsTheRest() {
        replica.maintenance().agreed(Retirements.NONE, new Actor(1, 2));

        assertThat(visitsIn(5)).isEqualTo(5);
    }

    @Test
    void aChangeByAnotherThreadIsWrittenInTheNextSecond() {
        replica.placed(7);

        assertThat(visitsIn(1)).isOne();
        assertThat(replica.isStaleAfter(7)).isFalse();
    }

    @Test
    void anExpiredValueEndsTheRestWhenItsRemovalIsDue() throws DamagedRowException {
        apply(new Leaf(DOT, Bytes.EMPTY, HybridTime.ZERO, Bytes.utf8("v"), time.wallMillis() + 105_000));
        var _ = visitsIn(64);

        assertThat(visitsIn(50)).isEqualTo(5);
        assertThat(visitsIn(5)).isEqualTo(5);
    }
}
