package io.dotkv.replication.coordinate;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestCounters;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The shell of one {@link ReadCoordination}. */
public final class PendingRead extends RunningCoordination<ReadEffect> {
    private static final long LONGEST_PAUSE_NANOS = 200_000_000;

    private final Operation.Read read;
    private final DotSet session;
    private final Key key;
    private final long deadlineNanos;
    private final Topology topology;
    private final ReplicaClient[] replicas;
    private final boolean hasSession;
    private final boolean isLocal;
    private final boolean mayBeStale;
    private final ReadCoordination coordination;
    private final CompletableFuture<Result<JoinedRow>> result = new CompletableFuture<>();
    private final long[] heldOf;
    private long againNanos;
    /**
     * The last row that came in. The own replica is asked first and usually answers at once, so that the others need
     * not send its payloads.
     */
    private volatile Row held = Row.EMPTY;

    /** The last call to each replica. A replica is asked again only when all calls have ended. */
    private final AtomicReferenceArray<Scheduler.@Nullable Cancellable> calls;

    private volatile boolean hasLargeRow;
    private volatile boolean hasCancelled;

    /** @param session what the answer has to reflect */
    public PendingRead(Operation.Read read, DotSet session, Topology topology, RequestPorts port) {
        super("coordinate read", port);
        this.read = read;
        this.session = session;
        this.key = read.key();
        this.deadlineNanos = read.deadlineNanos();
        this.topology = topology;
        PartitionId partition = topology.partitionOf(key);
        span.set("dotkv.partition", partition.number());
        this.replicas = topology.preferred(partition);
        this.heldOf = new long[replicas.length];
        this.calls = new AtomicReferenceArray<>(replicas.length);
        this.againNanos = port.settings().timing().hedgeNanos();
        this.hasSession = !session.isEmpty();
        Consistency level = topology.levelOf(read, partition);
        this.isLocal = topology.isLocal(level);
        this.mayBeStale = level == Consistency.ONE;
        this.coordination = new ReadCoordination(
                read,
                topology.candidates(partition, replicas, level),
                session,
                port.clock().wallMillis());
    }

    /**
     * Starts a read that was admitted. The stage may be cancelled, by a caller that has given the read up.
     *
     * @param view what the caller gets of the result
     */
    public <T> CompletionStage<T> start(Function<Result<JoinedRow>, T> view) {
        long hedgeAtNanos =
                port.clock().monotonicNanos() + port.settings().timing().hedgeNanos();
        port.timers().set(this, hedgeAtNanos - deadlineNanos < 0 ? hedgeAtNanos : deadlineNanos);
        decide(coordination::start);
        CompletableFuture<T> answer = result.thenApply(view);
        var _ = answer.whenComplete((done, failure) -> {
            if (answer.isCancelled()) {
                decide(coordination::expired);
                // Nor is it to begin anew.
                result.cancel(false);
            }
        });
        return answer;
    }

    @Override
    protected void ring() {
        long nowNanos = port.clock().monotonicNanos();
        if (nowNanos - deadlineNanos >= 0) {
            decide(coordination::expired);
            return;
        }
        againNanos = Math.min(2 * againNanos, LONGEST_PAUSE_NANOS);
        long againAtNanos = nowNanos + againNanos;
        // Of more than three replicas, several can be slow while a quorum is not.
        boolean asksAgain = hasSession || replicas.length > 3;
        decide(coordination::slow, asksAgain && againAtNanos - deadlineNanos < 0 ? againAtNanos : deadlineNanos);
    }

    private void settled(int replica, Outcome<Confirmation> outcome) {
        topology.saw(outcome);
        decide(() -> coordination.settled(replica, outcome));
        closed();
    }

    private void answered(int replica, Outcome<Row> outcome) {
        topology.saw(outcome);
        decide(() -> outcome instanceof Outcome.Done<Row>(Row row)
                ? take(replica, row)
                : coordination.answered(replica, outcome));
        closed();
    }

    /** Holds a row if there is room for it. Large rows with the same leaves share them, and count once. */
    private List<ReadEffect> take(int replica, Row row) {
        long bytes = Leaf.sizeBytes(row.leaves());
        boolean isLarge = bytes > ByteBudget.SMALL_BYTES;
        if (isLarge) {
            hasLargeRow = true;
        }
        if (isLarge && row.leaves().equals(held.leaves())) {
            return coordination.answered(replica, Outcome.done(new Row(held.leaves(), row.context())));
        }
        // A replica that is asked again answers with a row in place of the former.
        long moreBytes = Math.max(0, bytes - heldOf[replica]);
        if (!hold(moreBytes)) {
            return coordination.overloaded();
        }
        heldOf[replica] += moreBytes;
        held = row;
        return coordination.answered(replica, Outcome.done(row));
    }

    private void ask(int replica) {
        if (hasCancelled) {
            answered(replica, Outcome.unknown("the read has ended"));
            return;
        }
        Scheduler.Cancellable call = replicas[replica].read(request(), outcome -> answered(replica, outcome));
        calls.set(replica, call);
        if (hasCancelled) {
            call.cancel();
        }
    }

    /**
     * Ends the calls of a read that has its answer, if its rows are large. They stay in memory while a call is open, so
     * a replica that hangs would keep all other large reads out.
     */
    private void cancelIfLarge() {
        if (hasLargeRow) {
            hasCancelled = true;
            IntStream.range(0, calls.length())
                    .mapToObj(calls::get)
                    .filter(Objects::nonNull)
                    .forEach(Scheduler.Cancellable::cancel);
        }
    }

    @Override
    protected void carryOut(ReadEffect effect) {
        switch (effect) {
            case ReadEffect.Ask(int replica) -> ask(replica);
            case ReadEffect.Answer(Row row, List<NodeId> answeredBy) -> {
                cancelIfLarge();
                reply(result, new Result.Done<>(new JoinedRow(row, answeredBy)), 0);
            }
            case ReadEffect.Fail(Failure failure) -> {
                cancelIfLarge();
                replyFailed(
                        result,
                        topology,
                        new LayoutRetry.Otherwise<>(new Result.NotApplied<>(failure), 0, deadlineNanos),
                        newer -> new PendingRead(read, session, newer, port).start(Function.identity()));
            }
            case ReadEffect.Settle(int replica, Delta delta) ->
                replicas[replica].apply(
                        new Requests.Apply(topology.placement(), delta, "", deadlineNanos),
                        outcome -> settled(replica, outcome));
            case ReadEffect.Repair(int replica, Delta delta) -> repair(replica, delta);
            case ReadEffect.Verify(int replica) -> verify(replicas[replica]);
            case ReadEffect.Suspect() -> port.onSuspect().accept(key);
        }
    }

    private void verify(ReplicaClient replica) {
        ReplicaClient.onEnd(replica.storage().call(new Requests.Clocks(Set.of(topology.partitionOf(key)))), told -> {
            DotSet clock =
                    told instanceof Outcome.Done<List<PartitionClock>>(List<PartitionClock> clocks) && !clocks.isEmpty()
                            ? clocks.getFirst().clock()
                            : DotSet.EMPTY;
            replica.read(request(), afterwards -> {
                decide(() -> coordination.verified(clock, afterwards));
                closed();
            });
        });
    }

    private void repair(int replica, Delta delta) {
        RequestCounters counters = port.counters();
        if (counters.repairing.incrementAndGet() > port.settings().requests().maxRepairs()) {
            counters.repairing.decrementAndGet();
            counters.repairsDropped.increment();
            closed();
            return;
        }
        counters.repairs.increment();
        long untilNanos =
                port.clock().monotonicNanos() + port.settings().timing().spreadNanos();
        replicas[replica].apply(new Requests.Apply(topology.placement(), delta, "", untilNanos), outcome -> {
            counters.repairing.decrementAndGet();
            closed();
        });
    }

    private Requests.Read request() {
        return new Requests.Read(topology.placement(), key, deadlineNanos, held, isLocal, mayBeStale);
    }
}
