package io.dotkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.admin.cluster.ReplicasByRegion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A node is in the region with which its name begins, except that n1 to n3 have none. */
class LeaveWarningTest {

    private static Optional<String> warning(String counts, String leaving, List<String> holders, List<String> empty) {
        List<MemberInfo> members = new ArrayList<>();
        SortedMap<String, String> regions = new TreeMap<>();
        for (String node : Stream.concat(holders.stream(), empty.stream()).toList()) {
            regions.put(node, node.startsWith("n") ? "" : node.substring(0, 2));
            members.add(new MemberInfo(
                    node,
                    OptionalInt.of(regions.size()),
                    MemberInfo.Health.ALIVE,
                    new MemberInfo.Addresses("", "", "", ""),
                    1,
                    holders.contains(node) ? 4 : 0,
                    Duration.ZERO,
                    "",
                    "",
                    "",
                    OptionalInt.empty(),
                    false));
        }
        ReplicasByRegion replicas = counts.isEmpty() ? new ReplicasByRegion(Map.of()) : ReplicasByRegion.parse(counts);
        return new LeaveWarning(members, new RegionInfo(leaving, replicas, regions), leaving).sentence(3, false);
    }

    @Test
    void withoutRegionsAllOtherNodesCount() {
        assertThat(warning("", "n1", List.of("n1", "n2", "n3"), List.of("n4"))).isEmpty();
        assertThat(warning("", "n1", List.of("n1", "n2", "n3"), List.of()))
                .contains(
                        "warning: each partition will have 2 replicas instead of 3. Requests at quorum will fail while any one node is down. Add a node, or keep this one with --cancel.");
    }

    @Test
    void withRegionsOnlyTheNodesOfTheSameRegionCount() {
        List<String> nodes = List.of("eu1", "eu2", "eu3", "us1", "us2", "us3", "us4");

        assertThat(warning("eu=3,us=3", "eu1", nodes, List.of()).orElseThrow())
                .contains("2 replicas in eu instead of 3", "Add a node in eu");
        assertThat(warning("eu=3,us=3", "us1", nodes, List.of())).isEmpty();
    }

    @Test
    void nodesThatWaitForRegionsToBeOnDoNotCount() {
        assertThat(warning("", "n1", List.of("n1", "n2", "n3"), List.of("eu1", "eu2", "eu3"))
                        .orElseThrow())
                .contains("2 replicas instead of 3", "Restart the other nodes with --region");
        assertThat(warning("", "n1", List.of("n1", "n2", "eu1"), List.of("eu2")))
                .isEmpty();
    }
}
