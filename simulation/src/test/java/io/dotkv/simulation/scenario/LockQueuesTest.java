package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.Leases;
import io.dotkv.replication.strict.Locks;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.PaxosCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls that wait for a lock. */
@Tag("simulation")
class LockQueuesTest {
    private static final Bytes NAME = Bytes.utf8("job");
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long LONG = 200 * SECOND;

    private int calls;
    private int holders = 1;
    private boolean areReplicasOld;
    private final SimulatedCluster c = SimulatedCluster.of(Setup.of(3).with(new FaultHooks() {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            return counting(storage);
        }
    }));
    private final ScriptedNode n1 = c.node("n1");
    private final Leases leases = new Leases(n1.replication().strict());
    private final List<Locks> locks = c.nodes().stream()
            .map(node -> node.replication().strict())
            .map(keys -> new Locks(keys, new Leases(keys)))
            .toList();

    private record Waiter(String lease, CompletableFuture<Result<List<LockOperation.Holder>>> call) {}

    @AfterEach
    void close() {
        c.close();
    }

    /** An old replica takes a call that waits for a read. */
    private Storage counting(Storage storage) {
        return new TamperedStorage(storage).on(Requests.Paxos.class, request -> {
            PaxosCall call = request.call();
            calls++;
            return storage.call(new Requests.Paxos(
                    areReplicasOld && call.step() instanceof PaxosCall.Await
                            ? new PaxosCall(
                                    call.placement(),
                                    call.key(),
                                    call.ballot(),
                                    new PaxosCall.Prepare(),
                                    call.deadlineNanos())
                            : call));
        });
    }

    private String grant(long ttlMillis) {
        return c.done(leases.grant(ttlMillis, n1.deadlineNanos())).id();
    }

    private Waiter arrive(int node, String lease, long waitNanos) {
        Waiter waiter = new Waiter(
                lease,
                locks.get(node % 3)
                        .acquire(
                                new LockOperation.Claim(NAME, holders, lease, ""),
                                waitNanos,
                                c.nodes().get(node % 3).deadlineNanos() + waitNanos)
                        .toCompletableFuture());
        c.pass(40 * MILLI);
        return waiter;
    }

    private Waiter arrive(int node, long waitNanos) {
        return arrive(node, grant(HOUR_MILLIS), waitNanos);
    }

    private boolean gets(Waiter waiter) {
        return c.done(waiter.call).stream().anyMatch(holder -> holder.lease().equals(waiter.lease));
    }

    private void unlock(Waiter holder) {
        c.done(locks.getFirst().release(NAME, holder.lease, n1.deadlineNanos()));
    }

    private void assertGetsWithin(long nanos, Waiter waiter) {
        long sinceNanos = c.nowNanos();
        assertThat(gets(waiter)).isTrue();
        assertThat(c.nowNanos() - sinceNanos).isLessThan(nanos);
    }

    @ParameterizedTest
    @CsvSource({"1,false,50", "3,false,50", "1,true,300"})
    void theyAreServedInOrderOfArrival(int allowed, boolean isOld, long withinMillis) {
        holders = allowed;
        areReplicasOld = isOld;
        List<Waiter> all = new ArrayList<>();
        for (int count = 0; count < 20; count++) {
            all.add(arrive(count * count / 3, LONG));
        }
        for (int next = allowed; next < all.size(); next++) {
            c.pass(150 * MILLI);
            assertThat(all.stream().filter(each -> each.call.isDone())).isEqualTo(all.subList(0, next));
            Waiter leaving = all.get(next - allowed);
            if (next % 2 == 0) {
                unlock(leaving);
            } else {
                c.done(leases.revoke(leaving.lease, n1.deadlineNanos()));
            }
            assertGetsWithin(withinMillis * MILLI, all.get(next));
        }
    }

    @Test
    void theyCostNearlyNothingWhileTheyWait() {
        for (int count = 0; count < 100; count++) {
            arrive(count, LONG);
        }
        calls = 0;
        c.pass(60 * SECOND);
        // One long poll of each lease lasts 25 s, and each node reads the lock every 10 s.
        assertThat(calls).isLessThan(600);
    }

    @Test
    void aHolderThatUnlocksAndTriesAgainDoesNotPassThem() {
        Waiter holder = arrive(0, 0);
        Waiter waiter = arrive(1, LONG);
        c.node("n2").pause(500 * MILLI);
        unlock(holder);
        assertThat(c.done(arrive(0, holder.lease, 0).call))
                .extracting(LockOperation.Holder::lease)
                .containsExactly(waiter.lease);
    }

    @Test
    void aLeaseKeepsItsPlaceFromOneCallToTheNextAlsoAtAnotherNode() {
        Waiter holder = arrive(0, 0);
        Waiter first = arrive(1, SECOND);
        Waiter second = arrive(2, LONG);
        for (int call = 0; call < 5; call++) {
            assertThat(gets(first)).isFalse();
            c.pass(300 * MILLI);
            first = arrive(call, first.lease, SECOND);
        }
        assertThat(gets(first)).isFalse();
        unlock(holder);
        c.pass(300 * MILLI);
        assertThat(gets(arrive(0, first.lease, SECOND))).isTrue();
        assertThat(second.call).isNotDone();
    }

    @Test
    void oneThatHasGivenUpMakesNoOtherCallFail() {
        Waiter holder = arrive(0, 0);
        assertThat(gets(arrive(1, SECOND))).isFalse();
        unlock(holder);
        assertGetsWithin(1_100 * MILLI, arrive(2, 0));
    }

    @Test
    void cancelledCallsAndEndedLeasesHoldNobodyUp() {
        Waiter holder = arrive(0, 0);
        Waiter cancelled = arrive(1, LONG);
        Waiter revoked = arrive(1, LONG);
        Waiter expired = arrive(2, grant(1_000), LONG);
        Waiter last = arrive(1, LONG);
        c.done(leases.revoke(revoked.lease, n1.deadlineNanos()));
        c.pass(1_500 * MILLI);
        for (Waiter ended : List.of(revoked, expired)) {
            assertThat(ended.call).isDone();
            assertThatThrownBy(() -> gets(ended)).hasMessageContaining("LEASE_NOT_FOUND");
        }
        cancelled.call.cancel(false);
        unlock(holder);
        assertGetsWithin(100 * MILLI, last);
    }

    @Test
    void theCallsOfADeadNodeLoseTheirPlacesTogether() {
        Waiter holder = arrive(0, 0);
        for (int count = 0; count < 10; count++) {
            arrive(2, LONG);
        }
        Waiter last = arrive(1, LONG);
        c.node("n3").kill();
        c.pass(5 * SECOND);
        unlock(holder);
        assertGetsWithin(2_500 * MILLI, last);
    }

    @Test
    void theNextOneGetsTheLockWhenTheLeaseOfItsHolderExpires() {
        Waiter holder = arrive(0, grant(3_000), 0);
        Waiter waiter = arrive(1, LONG);
        c.pass(2 * SECOND);
        c.done(leases.keepAlive(holder.lease, n1.deadlineNanos()));
        c.pass(2_900 * MILLI);
        assertThat(waiter.call).isNotDone();
        assertGetsWithin(200 * MILLI, waiter);
    }

    @Test
    void aNodeThatStopsEndsItsWaits() {
        arrive(0, 0);
        List<Waiter> waiters = List.of(arrive(1, LONG), arrive(1, LONG));
        c.node("n2").replication().drain();
        c.pass(500 * MILLI);
        for (Waiter waiter : waiters) {
            assertThat(waiter.call).isDone();
            assertThatThrownBy(() -> gets(waiter)).hasMessageContaining("STOPPING");
        }
        c.node("n2").stop();
    }

    @Test
    void aQueueLeavesNoRow() {
        Waiter holder = arrive(0, grant(5_000), 0);
        assertThat(gets(arrive(1, grant(5_000), SECOND))).isFalse();
        unlock(holder);
        c.pass(150 * SECOND);
        c.nodes().forEach(node -> assertThat(node.rows(Key.RESERVED)).isEmpty());
    }
}
