package io.dotkv.replication.coordinate;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.LayoutChange;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.testkit.NotedSpan;
import io.dotkv.kernel.trace.Span;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.route.Topology;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A request of 10 bytes has failed under layout 1 because replicas know a newer one; its deadline is in a second. */
class LayoutRetryTest {
    private static final long MILLIS = 1_000_000;
    private static final long DEADLINE = 1_000 * MILLIS;

    private final SimulatedTime time = new SimulatedTime(1);
    private final AgreeingCluster cluster = new AgreeingCluster(1, 3, "a", "b", "c");
    private final RequestAdmission admission = new RequestAdmission(1, 100);
    private final CompletableFuture<String> result = new CompletableFuture<>();
    private final List<Long> begun = new ArrayList<>();
    private final CompletableFuture<String> second = new CompletableFuture<>();
    private Topology known = topology();

    private Topology topology() {
        return new TopologyTracker(
                        Optional.empty(),
                        (_, member) -> Optional.of(new UnreachableStorage(member.node())),
                        ReplicationSettings.DEFAULTS.calls())
                .of(cluster.now())
                .orElseThrow();
    }

    private void learnNewerLayout() {
        cluster.change(new LayoutChange.Move(1, new TreeMap<>(Map.of(new PartitionId(0), List.of(1, 2)))));
        known = topology();
    }

    private void retry() {
        assertThat(admission.enter(10)).isTrue();
        new LayoutRetry<>(
                        known,
                        newest -> {
                            begun.add(newest.placement());
                            Span.current().child("second try").end();
                            return second;
                        },
                        new LayoutRetry.Otherwise<>("failed", 10, DEADLINE),
                        new RequestPorts(
                                time,
                                new Timers(time, time),
                                admission,
                                new RequestCounters(),
                                ReplicationSettings.DEFAULTS,
                                () -> known,
                                replica -> {},
                                key -> {},
                                (_, _) -> {},
                                "requests"),
                        result)
                .ring();
    }

    @Test
    void theRequestBeginsAnewAsSoonAsThisNodeKnowsTheNewerLayout() {
        retry();
        time.runFor(300 * MILLIS);
        assertThat(begun).isEmpty();
        learnNewerLayout();
        time.runFor(100 * MILLIS);
        assertThat(begun).containsExactly(2L);
        assertThat(admission.inFlight()).isEqualTo(1);
        second.complete("done");
        assertThat(result).isCompletedWithValue("done");
    }

    @Test
    void withoutANewerLayoutTheFailureIsAnsweredBeforeTheDeadline() {
        retry();
        time.runFor(800 * MILLIS);
        assertThat(result).isNotDone();
        time.runFor(200 * MILLIS);
        assertThat(result).isCompletedWithValue("failed");
        assertThat(admission.inFlight()).isZero();
        learnNewerLayout();
        time.runFor(1_000 * MILLIS);
        assertThat(begun).isEmpty();
    }

    @Test
    void whoeverHasGivenItUpMeanwhileIsNotBotheredWithASecondTry() {
        retry();
        result.cancel(false);
        learnNewerLayout();
        time.runFor(100 * MILLIS);
        assertThat(begun).isEmpty();
        assertThat(time.step()).as("nothing is left to do").isFalse();
    }

    @Test
    void whoeverGivesItUpLaterGivesTheSecondTryUp() {
        retry();
        learnNewerLayout();
        time.runFor(20 * MILLIS);
        result.cancel(false);
        assertThat(second).isCancelled();
    }

    @Test
    void whenTheNodeStopsTheFailureIsAnswered() {
        retry();
        CompletableFuture<Void> drained = admission.close().toCompletableFuture();
        assertThat(drained).isNotDone();
        learnNewerLayout();
        time.runFor(100 * MILLIS);
        assertThat(begun).isEmpty();
        assertThat(result).isCompletedWithValue("failed");
        assertThat(drained).isDone();
    }

    @Test
    void aDefectOfTheSecondTryIsPassedOn() {
        retry();
        learnNewerLayout();
        time.runFor(20 * MILLIS);
        second.completeExceptionally(new IllegalStateException("defect"));
        assertThat(result).isCompletedExceptionally();
    }

    @Test
    void theSecondTryBelongsToTheTraceOfTheFirst() {
        List<String> notes = new ArrayList<>();
        try (var _ = new NotedSpan(notes).enter()) {
            retry();
        }
        learnNewerLayout();
        time.runFor(100 * MILLIS);

        assertThat(notes).startsWith("start wait for layout", "end wait for layout", "start second try");
        assertThat(Span.current()).isSameAs(Span.NONE);
    }
}
