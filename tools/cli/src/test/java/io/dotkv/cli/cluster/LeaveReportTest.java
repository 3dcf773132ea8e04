package io.dotkv.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.admin.cluster.MemberInfo;
import io.dotkv.client.admin.cluster.MemberInfo.Health;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class LeaveReportTest {
    private static String sentence(Health health, int partitions, boolean isLeaving) {
        MemberInfo.Addresses addresses = new MemberInfo.Addresses("", "", "", "");
        OptionalInt one = OptionalInt.of(1);
        return LeaveReport.sentence(new MemberInfo(
                        "n4", one, health, addresses, 1, partitions, Duration.ZERO, "", "", "", one, isLeaving))
                .orElse("");
    }

    @Test
    void aLeavingMemberThatIsDownIsToBeStartedOrRemoved() {
        assertThat(sentence(Health.DEAD, 0, true)).contains("Start it", "dotkv cluster remove n4");
        assertThat(sentence(Health.LEFT, 7, true)).contains("Start it", "dotkv cluster remove n4");
        assertThat(sentence(Health.DEAD, 0, false)).isEmpty();
    }

    @Test
    void aLiveMemberIsExplainedOnlyAfterItsPartitionsHaveMoved() {
        assertThat(sentence(Health.ALIVE, 7, true)).isEmpty();
        assertThat(sentence(Health.ALIVE, 0, true)).contains("fetched its last writes");
    }
}
