package io.dotkv.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.ClusterStatus;
import io.dotkv.client.admin.cluster.MemberOptions;
import io.dotkv.client.admin.cluster.MovePlan;
import io.dotkv.client.admin.cluster.NodeReport;
import io.dotkv.client.admin.cluster.PlannedChange;
import io.dotkv.client.admin.cluster.ScrubOptions;
import io.dotkv.client.admin.cluster.ScrubResult;
import io.dotkv.client.admin.node.NodeAdmin;
import io.dotkv.client.admin.node.NodeConfig;
import io.dotkv.client.admin.node.NodeHealth;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.node.SharedNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** With the default settings of a client, which commands do not use. */
@Tag("integration")
@ExtendWith(SharedNode.class)
class AdminTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private DotKv db;

    @BeforeEach
    void connect() {
        db = DotKv.builder()
                .endpoints(List.of(SharedNode.endpoint()))
                .timeout(PATIENCE)
                .build();
    }

    @Test
    void theStatusJudgesTheCluster() {
        ClusterStatus status = db.admin().cluster().status();
        assertThat(status.serves()).isTrue();
        assertThat(status.nodes()).extracting(NodeReport::node).containsExactly("n1");
        assertThat(status.availability().orElseThrow().singleCopies().partitions())
                .isEqualTo(16);
        assertThat(status.moves().pending().orElseThrow().moves()).isEmpty();
    }

    @Test
    void aPlanTellsWhatANewNodeWouldCopy() {
        MovePlan plan = db.admin().cluster().plan(PlannedChange.join("n2", MemberOptions.DEFAULT));
        assertThat(plan.copies()).extracting(MovePlan.Copy::node).containsExactly("n2");
        assertThat(plan.moves()).isNotEmpty().allMatch(move -> move.to().equals(List.of("n2")));
        assertThat(db.admin().cluster().layout().moving()).isEmpty();
    }

    @Test
    void aChangeThatWouldLoseDataIsRefused() {
        assertThatThrownBy(() -> db.admin().cluster().remove("n1")).isInstanceOf(RefusedException.class);
    }

    @Test
    void repairsRunToTheirEnd() {
        assertThat(db.admin().cluster().converge(PATIENCE).isConverged()).isTrue();
        ScrubResult scrub = db.admin().cluster().scrub(ScrubOptions.DEFAULT.withPartitions(List.of(3)));
        assertThat(scrub.partitionsDone()).isOne();
        assertThat(scrub.foundDamage()).isFalse();
    }

    @Test
    void aListenerMayBlockAndEndsItsWatch() {
        List<Long> versions = new CopyOnWriteArrayList<>();
        db.admin()
                .cluster()
                .watch(cluster -> !versions.add(db.admin().cluster().layout().version()));
        assertThat(versions).hasSize(1);
    }

    @Test
    void aListenerThatThrowsFailsItsWatch() {
        assertThatThrownBy(() -> db.admin().cluster().watch(cluster -> {
                    throw new IllegalStateException("enough");
                }))
                .hasMessage("enough");
    }

    @Test
    void closingTheClientEndsAWatch() {
        CompletableFuture<ClusterInfo> first = new CompletableFuture<>();
        CompletableFuture<Void> watch = db.admin()
                .async()
                .cluster()
                .watch(cluster -> first.complete(cluster) || cluster.isFormed())
                .toCompletableFuture();
        assertThat(first).succeedsWithin(PATIENCE);
        db.close();
        assertThat(watch)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotAppliedException.class);
    }

    @Test
    void aNodeTellsItsHealthAndChangesAllSettingsOrNone() {
        NodeAdmin node = db.admin().node(SharedNode.endpoint());
        Until.isTrue("it serves", () -> node.health() == NodeHealth.SERVING);
        assertThatThrownBy(() -> node.health("nothing"))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NOT_FOUND));
        NodeConfig before = node.config();
        assertThatThrownBy(() -> node.configure(Map.of("trace-ratio", "0.5", "nothing", "1")))
                .isInstanceOf(RefusedException.class);
        assertThat(node.config()).isEqualTo(before);
        assertThat(before.setting("trace-ratio")).isPresent();
    }

    @Test
    void onlySampledCallsAreTraced() {
        List<String> ids = new CopyOnWriteArrayList<>();
        DotKv traced = db.withTracing((node, id) -> ids.add(id) && ids.size() == 1);
        traced.keys().put("k", "v");
        traced.keys().put("k", "w");
        NodeAdmin node = db.admin().node(SharedNode.endpoint());
        assertThat(node.trace(ids.getFirst()).spans())
                .anyMatch(span -> span.name().endsWith("Put") && span.node().equals("n1"));
        assertThat(node.trace(ids.getLast()).spans()).isEmpty();
    }
}
