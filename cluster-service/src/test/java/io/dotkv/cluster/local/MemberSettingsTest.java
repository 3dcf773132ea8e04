package io.dotkv.cluster.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.cluster.api.state.RegisteredMember;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What members are to hold by their settings becomes agreed. */
class MemberSettingsTest {
    private static final MemberRole RACK = new MemberRole("rack-1", 2, false);

    private static List<MemberRole> roles(SimulatedCluster cluster) {
        return cluster.up().getFirst().agreement().orElseThrow().state().members().stream()
                .map(RegisteredMember::role)
                .toList();
    }

    @Test
    void eachMemberHasTheZoneAndCapacityOfItsSettingsAlsoWhenItLeaves() {
        SimulatedCluster cluster = SimulatedCluster.large(
                3, 1, settings -> settings.with(settings.own().with(RACK)));
        cluster.until("all have their roles", 10, () -> roles(cluster).equals(List.of(RACK, RACK, RACK)));
        var _ = cluster.up().getLast().cluster().leaveForGood(false);
        cluster.run(5);
        assertThat(roles(cluster)).containsExactly(RACK, RACK, RACK.leaving(true));
    }
}
