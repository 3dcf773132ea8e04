package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.KeyPlace;
import io.dotkv.replication.api.KeyQuery;
import io.dotkv.replication.api.ListFewKeys;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listings of Redis keys at n1, whose calls reach the storages only when the test lets them. */
@Tag("simulation")
class SlowListingsTest {
    private final List<Runnable> held = new ArrayList<>();
    private final List<Outcome<?>> outcomes = new ArrayList<>();

    @AutoClose
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new FaultHooks() {
                @Override
                public Storage storage(NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(
                                    Requests.Scan.class,
                                    call -> call.mode() == ScanMode.WALK ? hold(call, real) : real.call(call))
                            .on(HomeCall.FindFewKeys.class, call -> hold(call, real));
                }
            }));

    @Test
    void eachRoundOfAWalkHasItsOwnTimeBeforeAThirdReplicaIsAsked() {
        var page = walkFromTheFirstPartition();
        c.pass(200 * MILLI);
        assertThat(held).hasSize(2);
        release();
        c.pass(200 * MILLI);
        assertThat(held).as("the calls of the second round").hasSize(2);
        c.pass(200 * MILLI);
        assertThat(held).as("the calls when that round is late").hasSize(3);
        release();
        assertThat(c.done(page).listed().next()).isNull();
    }

    @Test
    void storagesDropASearchForFewKeysThatNobodyWaitsFor() {
        var few = execute(new ListFewKeys(List.of(2), Consistency.QUORUM, deadlineNanos()));
        assertThat(c.done(few)).isEqualTo(FewKeys.UNKNOWN);
        c.pass(100 * MILLI);
        release();
        c.pass(100 * MILLI);
        assertThat(outcomes).hasSize(3).allMatch(Outcome.Refused.class::isInstance);
    }

    /** The first round reads one partition, and the second all others. */
    private CompletionStage<Result<ScanPage>> walkFromTheFirstPartition() {
        String after = IntStream.range(0, 100)
                .mapToObj(number -> "k" + number)
                .filter(key -> c.partitionOf(key).number() == 0)
                .findFirst()
                .orElseThrow();
        return execute(new Operation.Scan(
                Bytes.EMPTY,
                Optional.empty(),
                10,
                Consistency.QUORUM,
                Portion.WHOLE,
                false,
                deadlineNanos(),
                ScanRange.ALL,
                true,
                new KeyQuery(new KeyPlace(Bytes.utf8(after), true, 1), null, false)));
    }

    private <R> CompletionStage<Result<R>> execute(Operation<R> operation) {
        ScriptedNode node = c.node("n1");
        return new LocalClientApi(node.replication(), node.machine().clock())
                .execute(
                        new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE),
                        operation);
    }

    private long deadlineNanos() {
        return c.node("n1").machine().clock().monotonicNanos() + 5 * SECOND;
    }

    private <T> CompletionStage<Outcome<T>> hold(StorageCall<T> call, Storage real) {
        return CompletableFuture.completedFuture(call)
                .thenComposeAsync(real::call, held::add)
                .whenComplete((outcome, _) -> outcomes.add(outcome));
    }

    private void release() {
        List<Runnable> calls = List.copyOf(held);
        held.clear();
        calls.forEach(Runnable::run);
    }
}
