package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.feed.FeedBatch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.feed.Retention;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that change the node, fall behind, or share a feed. */
@Tag("simulation")
class FeedsTest {
    private static final FeedFilter STATES = new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false);
    private static final FeedFilter EVENTS = new FeedFilter(FeedFilter.Mode.EVENTS, Bytes.EMPTY, false);

    private final StorageSettings usual = Setup.of(3).storage();
    private final Map<NodeId, Engine> engines = new TreeMap<>();
    private final SimulatedCluster c = SimulatedCluster.of(Setup.of(3)
            .withLateNodes(1)
            .with(new FaultHooks() {
                @Override
                public Engine engine(NodeId node, Engine simulated) {
                    engines.put(node, simulated);
                    return simulated;
                }
            })
            .with(usual.with(usual.replicas()
                    .with(new Retention(new TreeMap<>(Map.of(Bytes.EMPTY, 600_000L)), 80_000)))));
    private final ScriptedNode n1 = c.node("n1");
    private String token = "";
    private int resyncs;

    private Feed open(String node, FeedFilter filter, Watch.Start start) {
        return ((Result.Done<Feed>) c.node(node).replication().feeds().open(new Watch(filter, start))).value();
    }

    /** The changes up to the next token that is caught up. */
    private List<KeyChange> drain(Feed feed) {
        List<KeyChange> changes = new ArrayList<>();
        FeedBatch batch;
        do {
            batch = c.done(feed.next());
            for (FeedPage page : batch.pages()) {
                resyncs += page.isResync() ? 1 : 0;
                changes.addAll(page.changes());
            }
        } while (!batch.isCaughtUp() || batch.behind() > 0 || batch.token().isEmpty());
        token = batch.token().get();
        return changes;
    }

    private List<KeyChange> resume(String node, FeedFilter filter) {
        c.pass(SECOND);
        try (Feed feed = open(node, filter, token.isEmpty() ? new Watch.FromNow() : new Watch.FromToken(token))) {
            return drain(feed);
        }
    }

    @Test
    void aConsumerChangesTheNodeAfterEveryEventWhileReplicasAreReplacedAndLogsPruned() {
        assertThat(resume("n1", EVENTS)).isEmpty();
        for (int step = 0; step < 8; step++) {
            Optional<Dot> dot = n1.put("k", "v" + step).dot();
            if (step == 2) {
                c.node("n4").start();
            } else if (step == 5) {
                n1.restart(disk -> {});
            }
            c.pass(60 * SECOND);
            assertThat(resume("n" + (1 + step % 4), EVENTS))
                    .extracting(KeyChange::dot)
                    .containsExactly(dot);
        }
        assertThat(resyncs).isZero();
    }

    @Test
    void aPrunedLogCausesAResyncOfItsPartitionAndARestartAloneDoesNot() {
        n1.put("k", "old");
        resume("n2", STATES);
        n1.restart(disk -> {});
        c.pass(60 * SECOND);
        n1.put("k", "new");
        c.pass(120 * SECOND);
        String before = token;
        assertThat(resume("n2", STATES)).hasSize(1);
        assertThat(resyncs).as("where the log is held").isZero();
        token = before;
        assertThat(resume("n3", STATES)).hasSize(1);
        assertThat(resyncs).isOne();
    }

    @Test
    void aConsumerIsToldWhenItsHistoryHasExpired() {
        resume("n1", EVENTS);
        n1.put("k", "v");
        c.pass(700 * SECOND);
        assertThat(n1.rows(Key.RESERVED)).isEmpty();
        assertThat(resume("n2", EVENTS)).isEmpty();
        assertThat(resyncs).isOne();
    }

    @Test
    void aHistoryKeepsItsNewestBytesAndTellsOnlyThoseWhoMissOthers() {
        resume("n1", EVENTS);
        String slow = token;
        List<Optional<Dot>> written = new ArrayList<>();
        Feed fast = open("n2", EVENTS, new Watch.FromToken(token));
        for (int step = 0; step < 40; step++) {
            written.add(
                    c.node("n" + (1 + step % 3)).put("k", "v".repeat(10_000)).dot());
            c.pass(3 * SECOND);
            assertThat(drain(fast)).as("after %s", written).hasSize(1);
            if (step == 20) {
                n1.restart(disk -> {});
                c.pass(30 * SECOND);
            }
        }
        c.pass(90 * SECOND);
        assertThat(resyncs).isZero();
        for (String node : List.of("n1", "n2", "n3")) {
            assertThat(c.node(node).rows(Key.RESERVED))
                    .as("8 records and the watermark")
                    .hasSize(9);
            token = slow;
            assertThat(resume(node, EVENTS)).extracting(KeyChange::dot).isEqualTo(written.subList(32, 40));
            assertThat(drain(open(node, EVENTS, new Watch.FromBeginning()))).hasSize(8);
        }
        assertThat(resyncs).isEqualTo(6);
    }

    @Test
    void recordsStayUntilEveryReplicaKnowsThatTheyAreDropped() {
        c.node("n3").kill();
        IntStream.range(0, 20).forEach(step -> n1.put("k", "v".repeat(10_000)));
        c.pass(90 * SECOND);
        assertThat(n1.rows(Key.RESERVED)).hasSize(21);
        c.node("n3").start();
        c.pass(120 * SECOND);
        assertThat(n1.rows(Key.RESERVED)).hasSize(9);
    }

    @Test
    void aDamagedRecordIsRepairedAlthoughNoConsumerReadsIt() {
        n1.put("k", "v");
        Key record = n1.rows(Key.RESERVED).getFirst().key();
        Engine.Batch damage = new Engine.Batch();
        damage.put(new EngineKeys(c.partitionOf("k")).row(record), new byte[] {7});
        Objects.requireNonNull(engines.get(n1.id())).write(damage, true);
        c.pass(10 * SECOND);
        assertThat(n1.rows(Key.RESERVED)).hasSize(1);
    }

    private void putForASecond() {
        long nowMillis = n1.machine().clock().wallMillis();
        Mutation<ContextToken> put = new Mutation.Replace<>(
                Optional.of(Bytes.EMPTY), Optional.empty(), nowMillis + 1_000, Mutation.Expected.ANYTHING);
        c.await(n1.replication()
                .write(new Operation.Write(Key.of("k"), put, Consistency.ALL, "at " + nowMillis, n1.deadlineNanos())));
    }

    /** The event of an expiry is not pushed, so the next write of its replica is behind a gap at the others. */
    @Test
    void aGapIsClosedSoonAlthoughWatchesComeAndGo() {
        for (int round = 0; round < 10; round++) {
            putForASecond();
            int records = n1.rows(Key.RESERVED).size();
            while (n1.rows(Key.RESERVED).size() == records) {
                c.pass(SECOND / 10);
            }
            try (Feed _ = open("n2", EVENTS, new Watch.FromNow())) {
                n1.put("k", "v");
                List<RowPage.KeyedRow> written = n1.rows(Key.RESERVED);
                for (int turn = 0; turn < 15; turn++) {
                    open("n2", EVENTS, new Watch.FromNow()).close();
                    c.pass(SECOND / 5);
                }
                assertThat(c.node("n2").rows(Key.RESERVED))
                        .extracting(RowPage.KeyedRow::key)
                        .containsAll(written.stream().map(RowPage.KeyedRow::key).toList());
            }
        }
    }

    @Test
    void anExpiryIsAnEventOfTheHistory() {
        resume("n1", EVENTS);
        putForASecond();
        c.pass(60 * SECOND);
        assertThat(resume("n2", EVENTS)).extracting(KeyChange::isExpiry).startsWith(false, true);
    }
}
