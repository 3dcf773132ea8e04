package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.grpc.Deadline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code dotkv cluster converge} and {@code dotkv scrub} say, and with which code they end. */
class RepairCommandsTest extends FakeClusterTest {
    private static final String REACHED =
            "convergence: CONVERGED nodes { node: 'n1' contact: REACHED missing_events: 0 }";
    private static final String BEHIND = """
            convergence: NOT_CONVERGED goal: 'goal'
            nodes { node: 'n1' contact: REACHED missing_events: 0 missing_partitions: 0 }
            nodes { node: 'n2' contact: REACHED missing_events: 1 missing_partitions: 1 }
            nodes { node: 'n3' contact: NOT_REACHED missing_events: 1203 missing_partitions: 12 }
            """;

    private void converges(String... answers) throws Exception {
        for (String answer : answers) {
            cluster.node(1).replication.convergences.addLast(TextFormat.parse(answer, ConvergeResponse.class));
        }
    }

    private void scrubs(String end) throws Exception {
        cluster.node(1).replication.scrub = List.of(
                TextFormat.parse("partitions: 256 partitions_done: 17", ScrubResponse.class),
                TextFormat.parse("partitions: 256 rows: 1234 bytes: 5600000 " + end, ScrubResponse.class));
    }

    @Test
    void withWaitASlowNodeGetsMoreTimeForItsAnswer() throws Exception {
        converges(REACHED);
        Deadline soon = Deadline.after(19, TimeUnit.SECONDS);
        expect(0, "cluster converge --wait");
        assertThat(cluster.node(1).replication.deadlines).isNotEmpty().allMatch(soon::isBefore);
    }

    @Test
    void withWaitItReturnsWhenTheGoalOfTheFirstCallIsReachedAndTellsWhatIsMissingMeanwhile() throws Exception {
        converges(BEHIND, BEHIND, REACHED);
        Run run = expect(0, "cluster converge --wait");
        assertThat(run.out()).isEqualTo("All data written before this call is on all of its replicas.\n");
        assertThat(run.err().lines())
                .singleElement()
                .asString()
                .contains(
                        "n2 lacks 1 event of 1 partition; n3 lacks at least 1,203 events of 12 partitions; not reachable.");
        ByteString goal = ByteString.copyFromUtf8("goal");
        assertThat(cluster.node(1).replication.goals).containsExactly(ByteString.EMPTY, goal, goal);
    }

    @Test
    void withWaitItEndsWithAnExitCodeOfItsOwnWhenTheTimeIsOver() throws Exception {
        converges(BEHIND);
        assertThat(expect(4, "cluster converge --wait --timeout 300ms").out())
                .contains("n3 lacks at least 1,203 events of 12 partitions; not reachable.\n", "Timed out");
    }

    @Test
    void withoutWaitItTriggersAndReports() throws Exception {
        converges(BEHIND);
        assertThat(expect(0, "cluster converge").out())
                .contains("n2 lacks 1 event of 1 partition.\n", "are pulling what they miss");
        assertThat(run("cluster converge -o raw").out()).isEqualTo("1203\n");
        assertThat(run("cluster converge -o json").out()).contains("\"NOT_CONVERGED\"");
    }

    @Test
    void aNodeOfWhichNothingIsKnownIsSaidToBeSo() throws Exception {
        converges("convergence: NOT_CONVERGED nodes { node: 'n2' contact: NOT_REACHED }");
        assertThat(run("cluster converge").out()).startsWith("n2 is not reachable; what it lacks is not known.\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                          | 0 | 256 of 256 partitions, 1,234 rows, 5.6 MB compared.
            ''                                          | 0 | No damage was found.
            damaged_rows: 2 differences: 1 mended: 3    | 8 | 2 rows fail their checksum, 1 values differ
            damaged_rows: 2 differences: 1 mended: 3    | 8 | All of it was repaired.
            damaged_rows: 2 mended: 1                   | 9 | 1 of it was repaired.
            unreadable: 1                               | 9 | 1 replicas have unreadable files
            partitions_not_compared: 3                  | 4 | 3 of 256 partitions could not be compared completely.
            """)
    void theEndOfAScrubTellsWhatWasFound(String report, int exitCode, String said) throws Exception {
        scrubs("partitions_done: 256 is_over: true " + report);
        Run scrub = expect(exitCode, "scrub");
        assertThat(scrub.out()).contains(said);
        assertThat(scrub.err()).isEmpty();
    }

    @Test
    void theFindingsOfAScrubAreSaidAndItsResultIsRawOrJson() throws Exception {
        scrubs("partitions_done: 256 is_over: true partitions_not_compared: 3 undecided: 4"
                + " findings { partition: 7 sentence: 'the row of key k is bad' }");
        Run raw = expect(4, "scrub --output=raw");
        assertThat(raw.out()).isEqualTo("No damage was found. 3 of 256 partitions could not be compared completely.\n");
        assertThat(raw.err()).contains("partition 7: the row of key k is bad.");
        assertThat(run("scrub --output=json").out())
                .contains("\"partitionsDone\":256", "\"undecided\":4", "\"findings\":[\"partition 7: the row of key k");
    }

    @Test
    void aScrubThatBreaksOffSaysSo() throws Exception {
        scrubs("");
        Run scrub = run("scrub");
        assertThat(scrub.exitCode()).isNotZero();
        assertThat(scrub.err()).contains("was interrupted");
    }
}
