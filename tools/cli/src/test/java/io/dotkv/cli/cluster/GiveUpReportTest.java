package io.dotkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.admin.cluster.RegionLink;
import io.dotkv.client.admin.cluster.RegionLoss;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GiveUpReportTest {
    private static RegionLink link(String from, String to, long lagMillis) {
        return new RegionLink(from, to, false, Optional.of(Duration.ofMillis(lagMillis)));
    }

    @Test
    void theSmallestLagFromTheRegionIsWhatIsLost() {
        RegionLoss loss = new RegionLoss(List.of("us1", "us2"), false, false, 4, 0, List.of());
        List<RegionLink> links = List.of(link("eu", "us", 10), link("us", "eu", 900), link("us", "ap", 700));
        assertThat(String.join("\n", GiveUpReport.lines("us", loss, List.of(), links)))
                .contains("us1, us2", "The lag is 700 ms", "Strict writes and writes at QUORUM are safe.")
                .doesNotContain("Exception", "separate clusters");
    }

    @Test
    void everyRiskIsNamed() {
        RegionLoss loss = new RegionLoss(List.of("us1"), false, true, 4, 3, List.of("eu4"));
        assertThat(String.join("\n", GiveUpReport.lines("us", loss, List.of("eu2"), List.of())))
                .contains(
                        "not known",
                        "CAN BE LOST",
                        "3 partitions",
                        "eu2 are catching up",
                        "Start eu4",
                        "separate clusters");
    }
}
