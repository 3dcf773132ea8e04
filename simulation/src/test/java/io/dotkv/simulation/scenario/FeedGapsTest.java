package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A writer dies while the other replicas lack one of its writes and have a later one. */
@Tag("simulation")
class FeedGapsTest {
    private boolean losesDeltas;
    private boolean losesPulls;
    private final SimulatedCluster c =
            SimulatedCluster.of(ScriptedConsumer.withHistory().with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage storage) {
                    return new TamperedStorage(storage) {

                        @Override
                        public CompletionStage<Outcome<Integer>> pull(
                                Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                            return losesPulls ? lost() : real.pull(request, taker);
                        }
                    }.on(Requests.Apply.class, request -> losesDeltas ? lost() : storage.call(request));
                }
            }));
    private final ScriptedNode n1 = c.node("n1");

    private static <T> CompletionStage<Outcome<T>> lost() {
        return CompletableFuture.completedFuture(Outcome.unknown("lost"));
    }

    private void dieWithAGap() {
        losesPulls = true;
        losesDeltas = true;
        n1.at(Consistency.ONE).put("k", "only on n1");
        c.pass(SECOND);
        losesDeltas = false;
        n1.at(Consistency.ALL).put("k", "acknowledged");
        n1.kill();
        losesPulls = false;
    }

    private ScriptedConsumer watch(FeedFilter.Mode mode, String prefix, Watch.Start start) {
        return new ScriptedConsumer(c, "n2", new FeedFilter(mode, Bytes.utf8(prefix), false), start);
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENTS", "CAUSAL_EVENTS"})
    void aWatchIsStalledWithoutAResyncUntilTheWriterReturns(FeedFilter.Mode mode) {
        dieWithAGap();
        ScriptedConsumer consumer = watch(mode, "k", new Watch.FromBeginning());
        for (int round = 0; round < 3; round++) {
            c.node("n2").put("k", "later");
            assertThat(consumer.readFor(10))
                    .extracting(FeedBatch::isCaughtUp, FeedBatch::behind, FeedBatch::stalled)
                    .containsExactly(false, 1, 1);
        }
        n1.start();
        assertThat(consumer.readFor(20))
                .extracting(FeedBatch::isCaughtUp, FeedBatch::behind, FeedBatch::stalled)
                .containsExactly(true, 0, 0);
        assertThat(consumer.changes).hasSize(5);
        assertThat(consumer.resyncs).isZero();
    }

    @Test
    void theRemovalOfTheWriterReleasesItsAcknowledgedWrite() {
        dieWithAGap();
        ScriptedConsumer consumer = watch(FeedFilter.Mode.EVENTS, "k", new Watch.FromBeginning());
        consumer.readFor(20);
        c.node("n2").remove(n1);
        assertThat(consumer.readFor(60).isCaughtUp()).isTrue();
        // The row covers a discarded event, so each of the two replicas writes it again.
        assertThat(consumer.changes)
                .hasSize(3)
                .allMatch(change -> change.row().hasLeavesOf(c.node("n2").row("k")));
        assertThat(consumer.resyncs).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"EVENTS", "CAUSAL_EVENTS"})
    void aValueThatOutlivesItsRecordIsDeliveredWhenItsWriterIsRetired(FeedFilter.Mode mode) {
        losesPulls = true;
        losesDeltas = true;
        n1.at(Consistency.ONE).put("k", "repaired");
        c.pass(5 * SECOND);
        losesDeltas = false;
        n1.at(Consistency.ALL).monotonically().get("k");
        n1.kill();
        losesPulls = false;
        ScriptedConsumer consumer = watch(mode, "k", new Watch.FromBeginning());
        c.node("n2").remove(n1);
        assertThat(consumer.catchesUpWithin(400, () -> {})).isTrue();
        consumer.readFor(10);
        assertThat(c.node("n2").get("k")).containsExactly("repaired");
        assertThat(consumer.changes)
                .isNotEmpty()
                .allMatch(change -> change.row().hasLeavesOf(c.node("n2").row("k")));
    }

    @Test
    void statesOtherKeysAndWatchesFromNowDoNotWait() {
        dieWithAGap();
        assertThat(watch(FeedFilter.Mode.STATES, "k", new Watch.FromBeginning())
                        .readFor(2)
                        .isCaughtUp())
                .isTrue();
        assertThat(watch(FeedFilter.Mode.EVENTS, "k", new Watch.FromNow())
                        .readFor(2)
                        .isCaughtUp())
                .isTrue();
        assertThat(watch(FeedFilter.Mode.EVENTS, "other", new Watch.FromBeginning())
                        .readFor(2))
                .extracting(FeedBatch::isCaughtUp, FeedBatch::behind)
                .containsExactly(true, 0);
    }

    @Test
    void aReadOfThePastIsRefusedRatherThanAnsweredWithoutTheWrite() {
        n1.at(Consistency.ALL).put("k", "old");
        dieWithAGap();
        ScriptedNode n2 = c.node("n2");
        long nowMillis = n2.machine().clock().wallMillis();
        assertThat(c.await(n2.replication().feeds().readAt(Key.of("k"), nowMillis + 1_000, n2.deadlineNanos())))
                .isInstanceOfSatisfying(
                        Result.Failed.class,
                        failed -> assertThat(failed.failure().reason()).isEqualTo(Failure.Reason.TOO_FEW_REPLICAS));
    }

    @Test
    void aWriteThatExpiresBehindTheGapCausesAResync() {
        dieWithAGap();
        ScriptedConsumer consumer = watch(FeedFilter.Mode.EVENTS, "k", new Watch.FromBeginning());
        consumer.readFor(590);
        assertThat(consumer.resyncs).isZero();
        consumer.readFor(150);
        assertThat(consumer.resyncs).isPositive();
    }
}
