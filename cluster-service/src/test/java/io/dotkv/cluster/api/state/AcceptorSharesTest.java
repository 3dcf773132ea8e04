package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.withRegions;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.RegionReplicas;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptorSharesTest {
    private static String shares(ClusterState state) {
        Map<String, Integer> shares = new TreeMap<>();
        state.acceptors()
                .all()
                .forEach(acceptor -> shares.merge(acceptor.node().name().substring(0, 2), 1, Integer::sum));
        return shares.toString();
    }

    private static ClusterState settled(ClusterState first) {
        ClusterState state = first;
        for (int steps = 0; AcceptorReplacement.wanted(state, node -> true).isPresent(); steps++) {
            assertThat(steps).isLessThan(20);
            state = after(state, AcceptorReplacement.wanted(state, node -> true).orElseThrow());
        }
        return state;
    }

    private static ClusterState counted(ClusterState state, String counts) {
        return settled(
                after(state, new RegionChange.SetCounts(state.regions().replicas(), RegionReplicas.parse(counts))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            eu=3           | eu=9,us=2      | {eu=7}
            eu=3,us=3      | eu=5,us=5,ap=1 | {eu=3, us=3}
            eu=3,us=2      | eu=4,us=2      | {eu=2, us=2}
            eu=3,us=1      | eu=4,us=1      | {eu=3, us=1}
            eu=3,us=1      | eu=3,us=2      | {eu=3, us=1}
            eu=3,us=1      | eu=3,us=4      | {eu=3, us=1}
            eu=3,us=2      | eu=3,us=3      | {eu=3, us=3}
            eu=1,us=1      | eu=3,us=3      | {eu=3, us=3}
            eu=3,us=3,ap=1 | eu=4,us=4,ap=4 | {ap=1, eu=3, us=3}
            eu=3,us=3,ap=3 | eu=3,us=3,ap=3 | {ap=2, eu=3, us=2}
            eu=3,us=1,ap=1 | eu=3,us=1,ap=1 | {ap=1, eu=1, us=1}
            """)
    void foundersBeginWithTheirShares(String counts, String nodes, String expected) {
        ClusterState first = withRegions(counts, nodes);
        assertThat(shares(first)).isEqualTo(expected);
        assertThat(settled(first)).isEqualTo(first);
    }

    @Test
    void theAcceptorsFollowTheCounts() {
        ClusterState two = counted(withRegions("eu=3", "eu=8,us=4,ap=2"), "us=3");
        assertThat(shares(two)).isEqualTo("{eu=3, us=3}");
        assertThat(shares(counted(two, "us=1"))).isEqualTo("{eu=3, us=1}");

        ClusterState three = counted(two, "ap=1");
        assertThat(shares(three)).isEqualTo("{ap=1, eu=3, us=3}");
        assertThat(shares(counted(three, "eu=0"))).isEqualTo("{ap=1, us=3}");
        assertThat(shares(settled(after(two, new RegionChange.GiveUp("us"))))).isEqualTo("{eu=7}");
    }

    @Test
    void theAcceptorsOfARegionAreSpreadOverItsZones() {
        ClusterState state = after(
                withRegions("eu=3,us=3", "eu=4,us=3"),
                new MemberChange.SetRole(States.node("eu4"), "eu4-1", new MemberRole("b", 1, false)));
        assertThat(settled(state).acceptors().present()).contains(States.acceptor("eu4"));
        assertThat(shares(settled(state))).isEqualTo("{eu=3, us=3}");
    }
}
