package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import org.junit.jupiter.api.Test;

/** A write first brings its replica up to date, and must not wait for that beyond its deadline. */
class SlowDiskTest extends ThreeNodes {
    @Test
    void aRetryEndsAtItsDeadlineWhileTheOwnDiskHangs() {
        n2.put("k", "old");
        n1.machine().disk().slowDown(600 * SECOND);
        n2.put("other", "keeps the shard waiting");
        n2.put("k", "new");

        var retry = n1.at(Consistency.QUORUM).retrying("id").beginPut("k", "again");
        c.pass(11 * SECOND);

        assertThat(retry).isCompletedWithValueMatching(Result.Failed.class::isInstance);
        n1.machine().disk().slowDown(0);
        n1.kill();
        n1.start();
    }
}
