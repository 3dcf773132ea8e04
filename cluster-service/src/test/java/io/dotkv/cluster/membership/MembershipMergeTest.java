package io.dotkv.cluster.membership;

import static io.dotkv.cluster.api.MemberTest.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegionChange;
import io.dotkv.cluster.api.state.States;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.SeededRandom;
import org.junit.jupiter.api.Test;

/** What eu1 believes when it hears that eu2 is dead. */
class MembershipMergeTest {
    private static final ClusterState REGIONS = States.withRegions("eu=3,us=3", "eu=3,us=3");
    private static final NodeId SELF = new NodeId("eu1");
    private static final Member NEIGHBOUR = member("eu2", 1, Health.ALIVE, "aa", 0);

    private final MemberTable table = new MemberTable(SELF);
    private final MembershipMerge merge = new MembershipMerge(
            table,
            new OwnRecord(table, member("eu1", 1, Health.ALIVE, "aa", 0)),
            new Tombstones(Long.MAX_VALUE),
            new LocalHealth(8),
            new Dissemination(SELF, new SeededRandom(1)));

    MembershipMergeTest() {
        table.put(NEIGHBOUR);
    }

    private Health afterVerdictOf(String node) {
        merge.learnFromOther(NEIGHBOUR.withHealth(Health.DEAD, new NodeId(node), "silent"), new Now(0, 0));
        return table.get(NEIGHBOUR.node()).orElseThrow().health();
    }

    @Test
    void anotherRegionCanOnlyMakeItASuspect() {
        table.learn(Agreement.of(REGIONS));

        assertThat(afterVerdictOf("us1")).isEqualTo(Health.SUSPECT);
        assertThat(afterVerdictOf("us2")).isEqualTo(Health.SUSPECT);
        assertThat(afterVerdictOf("eu3")).isEqualTo(Health.DEAD);
    }

    @Test
    void aRegionThatWasGivenUpIsNotBelieved() {
        table.learn(Agreement.of(States.after(REGIONS, new RegionChange.GiveUp("us"))));

        assertThat(afterVerdictOf("us1")).isEqualTo(Health.ALIVE);
    }
}
