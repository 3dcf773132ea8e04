package io.dotkv.telemetry.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.AdviceTopic;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.PartitioningAdvice;
import io.dotkv.proto.node.v1.RequestCounts;
import io.dotkv.storage.api.Partitioning;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From the programs and sizes of members to the advice. */
final class AdviceTest {
    private final SteppedClock clock = new SteppedClock();
    private final SpanTally tally = new SpanTally(clock);

    private static PartitionShape shape(PartitionRule rule, boolean isSpread) {
        return new PartitionShape(new Partitioning(16, PartitionRules.BY_KEY.with(2, rule)), isSpread);
    }

    private void run(PartitionRule rule, String keys) {
        tally.follow(shape(rule, false));
        tally.ran(2, Splitter.on(' ').splitToStream(keys).map(Bytes::utf8).toList());
    }

    private List<PartitioningAdvice> advice(PartitionRule rule, boolean isSpread) {
        NodeActivity own = NodeActivity.newBuilder()
                .setRequests(tally.addTo(RequestCounts.getDefaultInstance()))
                .build();
        return new AdviceFindings(List.of(NodeActivity.getDefaultInstance(), own), shape(rule, isSpread)).all();
    }

    @ParameterizedTest
    @CsvSource({"KEY, a a", "SLOT, {a}1 {a}2 a", "DATABASE, a b"})
    void programsThatTheRuleKeepsTogetherAreNotCounted(PartitionRule rule, String keys) {
        run(rule, keys);

        assertThat(tally.totals()).isEmpty();
        assertThat(advice(rule, true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"KEY, {a}1 {a}2, SLOT", "KEY, a b, DATABASE", "SLOT, {a}1 {a}2 b, DATABASE"})
    void otherProgramsGetAdviceUntilItIsFollowed(PartitionRule rule, String keys, PartitionRule remedy) {
        run(rule, keys);

        assertThat(tally.totals()).isEqualTo(Map.of(2, 1L));
        assertThat(advice(rule, false).getFirst().getText()).contains("Database 2", "costs nothing now", "N=" + remedy);
        assertThat(advice(rule, true))
                .map(PartitioningAdvice::getTopic)
                .containsExactly(AdviceTopic.ADVICE_TOPIC_SPANNING_PROGRAMS);
        assertThat(advice(remedy, true)).isEmpty();
    }

    @Test
    void adviceEndsAnHourAfterTheLastProgram() {
        run(PartitionRule.SLOT, "a b");
        clock.nanos += SpanTally.RECENT_NANOS;

        assertThat(advice(PartitionRule.SLOT, true)).isEmpty();
        assertThat(tally.totals()).containsEntry(2, 1L);
    }

    @Test
    void aLargePartitionIsNamedOnceWithItsLikelyCause() {
        NodeActivity holder = NodeActivity.newBuilder()
                .setSources(ActivitySources.newBuilder()
                        .setUsualPartitionBytes(3_000_000)
                        .putLargePartitionBytes(2, 100_000_000)
                        .putLargePartitionBytes(7, 2_000_000_000))
                .build();

        assertThat(new AdviceFindings(List.of(holder, holder), shape(PartitionRule.DATABASE, false)).all())
                .map(PartitioningAdvice::getText)
                .satisfiesExactly(
                        text -> assertThat(text).contains("Partition 7 has about 2,000 MB", "3 MB", "{tag}"),
                        text -> assertThat(text).contains("Partition 2", "all of database 2."));
    }

    @Test
    void writesToTheStrictDatabaseGetAdviceUntilAnOperatorHasChosen() {
        NodeActivity writer = NodeActivity.newBuilder()
                .setRequests(RequestCounts.newBuilder().setHasUnchosenStrictWrites(true))
                .build();
        PartitionShape shape = shape(PartitionRule.KEY, false);
        AdviceFindings written = new AdviceFindings(List.of(NodeActivity.getDefaultInstance(), writer), shape);

        assertThat(written.ofStrictDatabase(KeyspaceSettings.DEFAULT))
                .singleElement()
                .matches(advice -> advice.getText().contains("dotkv cluster database 1 --ordinary"));
        assertThat(written.ofStrictDatabase(KeyspaceSettings.DEFAULT.afterChoice(1, true)))
                .isEmpty();
        assertThat(new AdviceFindings(List.of(), shape).ofStrictDatabase(KeyspaceSettings.DEFAULT))
                .isEmpty();
    }
}
