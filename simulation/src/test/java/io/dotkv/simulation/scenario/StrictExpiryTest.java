package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.feed.Feed;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When strict keys and leases expire, and when that is told. */
@Tag("simulation")
class StrictExpiryTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Key ROW = KeySpace.KEYS.row(KEY);

    private static Chosen put(SimulatedCluster c, Key row, long ttlMillis) {
        ScriptedNode n1 = c.node("n1");
        Transaction put = Transaction.of(new Transaction.Put(KEY, KEY, ttlMillis));
        return c.done(n1.replication().strict().write(row, put, n1.deadlineNanos()));
    }

    private static boolean exists(SimulatedCluster c, ScriptedNode node) {
        return c.done(node.replication().strict().read(ROW, node.deadlineNanos()))
                .group()
                .entry(KEY)
                .isPresent();
    }

    /** It exists shortly before a time, and not a second after it. */
    private static void assertEndsAt(SimulatedCluster c, ScriptedNode node, long nanos) {
        c.pass(nanos - 300 * MILLI - c.nowNanos());
        assertThat(exists(c, node)).isTrue();
        c.pass(nanos + SECOND - c.nowNanos());
        assertThat(exists(c, node)).isFalse();
    }

    /** After a reboot, the monotonic clock does not agree with the wall clock any more. */
    private static void reboot(ScriptedNode node) {
        node.restart(disk -> node.machine().clock().jump(20_000));
    }

    @ParameterizedTest
    @CsvSource({"300,1", "5000,1", "40000,1", "3000,400"})
    void aWatcherLearnsOfAnExpiryWithinASecond(long ttlMillis, int keys) {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            Watch watch = new Watch(
                    new FeedFilter(FeedFilter.Mode.STATES, KeySpace.KEYS.prefix(), false), new Watch.FromBeginning());
            Feed feed = ((Result.Done<Feed>) c.node("n2").replication().feeds().open(watch)).value();
            Set<Key> left = new LinkedHashSet<>();
            for (int key = 0; key < keys; key++) {
                Key row = KeySpace.KEYS.row(Bytes.utf8("k" + key));
                put(c, row, ttlMillis);
                left.add(row);
            }
            long dueNanos = c.nowNanos() + ttlMillis * MILLI;
            while (!left.isEmpty()) {
                c.done(feed.next()).groups().forEach((row, group) -> {
                    if (group.entries().isEmpty()) {
                        left.remove(row);
                    }
                });
                assertThat(c.nowNanos()).isLessThan(dueNanos + SECOND);
            }
            assertThat(c.nowNanos()).isGreaterThan(dueNanos - 10 * MILLI);
            feed.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rebootsDoNotProlongATimeToLive(boolean isReadBetween) {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            int proposer = put(c, ROW, 40_000).ballot().node() - 1;
            long dueNanos = c.nowNanos() + 40 * SECOND;
            for (int behind = 0; behind < 2; behind++) {
                c.pass(8 * SECOND);
                reboot(c.nodes().get((proposer + behind) % 3));
                assertThat(!isReadBetween || exists(c, c.node("n1"))).isTrue();
            }
            assertEndsAt(c, c.node("n1"), dueNanos);
        }
    }

    @Test
    void takeoversDoNotAddUp() {
        try (SimulatedCluster c = SimulatedCluster.of(3)) {
            int proposer = put(c, ROW, 55_000).ballot().node() - 1;
            long dueNanos = c.nowNanos() + 55 * SECOND;
            for (int turn = 0; turn < 3; turn++) {
                ScriptedNode dead = c.nodes().get((proposer + turn) % 3);
                dead.kill();
                c.pass(5 * SECOND);
                assertThat(exists(c, c.nodes().get((proposer + turn + 1) % 3))).isTrue();
                dead.start();
                c.awaitReady();
                c.pass(3 * SECOND);
            }
            assertEndsAt(c, c.node("n1"), dueNanos);
        }
    }

    @Test
    void restartsOfTheOnlyNodeDoNotProlongIt() {
        try (SimulatedCluster c = SimulatedCluster.of(1)) {
            put(c, ROW, 30_000);
            long dueNanos = c.nowNanos() + 30 * SECOND;
            for (int restart = 0; restart < 2; restart++) {
                c.pass(8 * SECOND);
                c.node("n1").restart(disk -> {});
                assertThat(exists(c, c.node("n1"))).isTrue();
            }
            assertEndsAt(c, c.node("n1"), dueNanos);
        }
    }

    @Test
    void aWallClockThatIsSetDuringARestartEndsNothingEarly() {
        try (SimulatedCluster c = SimulatedCluster.of(1)) {
            put(c, ROW, 15_000);
            reboot(c.node("n1"));
            assertThat(exists(c, c.node("n1"))).isTrue();
        }
    }
}
