package io.dotkv.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.admin.cluster.RegionLink;
import io.dotkv.client.admin.cluster.ReplicasByRegion;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is in the region with which its name begins, except that n1 has none. eu1 answers. */
final class RegionOverviewTest {
    private static List<String> words(String text) {
        return Splitter.on(' ').omitEmptyStrings().splitToList(text);
    }

    private static RegionOverview report(String counts, String nodes, RegionLink... links) {
        SortedMap<String, String> members = new TreeMap<>();
        words(nodes).forEach(node -> members.put(node, node.equals("n1") ? "" : node.substring(0, 2)));
        ReplicasByRegion replicas = counts.isEmpty() ? new ReplicasByRegion(Map.of()) : ReplicasByRegion.parse(counts);
        return new RegionOverview(new RegionInfo("eu1", replicas, members), List.of(links));
    }

    private static RegionLink down(String from, String to) {
        return new RegionLink(from, to, false, Optional.of(Duration.ofMinutes(5)));
    }

    private static String printed(RegionOverview report) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        report.printTo(new PrintStream(out, true, UTF_8));
        return out.toString(UTF_8);
    }

    @Test
    void theTablesHaveEachRegionAndEachLink() {
        RegionOverview report = report(
                "us=1,eu=2,ap=1",
                "eu1 eu2 us1 ap1 sa1",
                down("eu", "us"),
                new RegionLink("eu", "ap", true, Optional.of(Duration.ofMillis(85))),
                new RegionLink("ap", "us", false, Optional.empty()));
        assertThat(printed(report)).isEqualTo("""

                REGION  REPLICAS  NODES
                us      1         us1
                eu      2         eu1, eu2
                ap      1         ap1
                sa      -         sa1

                FROM  TO  LINK       LAG
                eu    us  down       5 min
                eu    ap  up         85 ms
                ap    us  not known  not known
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''   | eu1 n1  | Regions are not on yet: n1 has no region.
            ''   | eu1 eu2 | All nodes have a region, and the cluster is about to turn regions on.
            ''   | eu1 us1 | Regions are not on yet. If the nodes that hold partitions are in several regions
            eu=1 | eu1 n1  | n1 has no region. A node without --region holds nothing.
            eu=1 | eu1 us1 | The region us has 1 node but no count of replicas
            eu=3 | eu1 eu2 | The region eu has 2 nodes for 3 replicas.
            """)
    void whatIsLeftUndoneIsSaid(String counts, String nodes, String note) {
        assertThat(report(counts, nodes).notes()).singleElement().asString().startsWith(note);
    }

    @Test
    void nothingIsAddedWithoutRegions() {
        RegionOverview report = report("", "n1");
        assertThat(printed(report)).isEmpty();
        assertThat(report.notes()).isEmpty();
        assertThat(report.addTo(report.withRegion(new Fields(), "n1"))).isEmpty();
        assertThat(report.withColumn("REGION", "NODE", "IS")).containsExactly("NODE", "IS");
    }
}
