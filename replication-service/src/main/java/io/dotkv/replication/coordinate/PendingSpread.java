package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.WriteId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends a delta to the replicas, which is called a <i>spread</i>. A {@link DeltaSpread} decides on the calls, and this
 * class makes them. One instance is one <i>round</i> under one {@link Topology}, which is a snapshot of the layout with
 * the clients of all storages. If the delta must be sent again, the instance begins the next round under the newest
 * topology. The spread belongs to a request that has passed admission, and that request watches the deadline.
 */
public final class PendingSpread extends RunningCoordination<SpreadEffect> {

    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final SpreadRequest request;
    private final WriteTargets targets;
    private final DeltaSpread spread;
    /** Is told the result, and the spread that ran the last round. */
    private final BiConsumer<Result<Copies>, PendingSpread> onEnd;

    /**
     * The deadline of the calls to replicas. Replicas get a minimum time to apply the delta, however little time the
     * client has allowed. So this can be later than the client's deadline.
     */
    private final long untilNanos;

    /**
     * Completes when the round has ended; null if all replicas are in this region, or the writes are
     * {@linkplain #ofPacked packed}.
     */
    private final @Nullable CompletableFuture<Boolean> ended;

    private volatile @Nullable Result<Copies> failure;
    private volatile @Nullable PendingSpread next;
    private volatile boolean isGivenUp;

    /** @param onEnd is told once, on any thread */
    PendingSpread(
            SpreadRequest request, WriteTargets targets, RunningCoordination<?> owner, Consumer<Result<Copies>> onEnd) {
        this(request, targets, owner, (result, _) -> onEnd.accept(result));
    }

    private PendingSpread(
            SpreadRequest request,
            WriteTargets targets,
            RunningCoordination<?> owner,
            BiConsumer<Result<Copies>, PendingSpread> onEnd) {
        super(owner);
        this.request = request;
        this.targets = targets;
        this.onEnd = onEnd;
        long far = request.packed() == null ? targets.far() : 0;
        this.ended = far == 0 ? null : new CompletableFuture<>();
        this.spread = new DeltaSpread(
                request,
                targets.candidates(),
                targets.topology().agreement().state().version(),
                far);
        long enoughNanos =
                port.clock().monotonicNanos() + port.settings().timing().spreadNanos();
        this.untilNanos = enoughNanos - request.deadlineNanos() > 0 ? enoughNanos : request.deadlineNanos();
    }

    /**
     * @param topology a topology that was known before any replica confirmed the delta, because the fences of the
     *     confirmations are compared with its version of the agreed state
     */
    public PendingSpread(
            SpreadRequest request, Topology topology, RunningCoordination<?> owner, Consumer<Result<Copies>> onEnd) {
        this(request, targetsOf(request, topology), owner, onEnd);
    }

    /**
     * Creates a spread of <i>packed</i> writes, which go to each storage in one call. The writes can be in different
     * partitions, so they go to the storages that hold all of them: the home, and the others in
     * {@link Topology#sharedOrder}. If a later round finds no home, the spread ends with an unknown outcome.
     */
    static PendingSpread ofPacked(
            SpreadRequest request,
            Topology topology,
            RunningCoordination<?> owner,
            BiConsumer<Result<Copies>, PendingSpread> onEnd) {
        return new PendingSpread(request, targetsOf(request, topology), owner, onEnd);
    }

    private static WriteTargets targetsOf(SpreadRequest request, Topology topology) {
        Key key = request.write().delta().key();
        return request.packed() != null
                ? WriteTargets.ofHome(topology, key, request.level())
                : WriteTargets.of(
                        topology, key, request.level(), request.onFailure() == SpreadRequest.OnFailure.USE_FALLBACKS);
    }

    Topology topology() {
        return targets.topology();
    }

    private synchronized DeltaSpread.Progress progress() {
        return spread.progress();
    }

    /**
     * Begins to send one write to the replicas that a {@linkplain #ofPacked packed} spread has left out.
     *
     * @param packed the round that has already sent this write, together with other writes
     */
    void startAfter(PendingSpread packed) {
        DeltaSpread.Progress progress = packed.progress();
        decide(() -> spread.resume(progress, packed.targets.candidates().nodes()));
    }

    /** Begins the spread while the origin, the replica that made the delta, is still making the delta durable. */
    void start(int origin, long reachable) {
        decide(() -> spread.start(origin, reachable));
    }

    /** Begins the spread of a delta that the replicas of the commands' region get in a batch. */
    public void startFar() {
        startWithout(replica -> replica.region().equals(topology().region()));
    }

    /** Begins the spread of a delta that no replica has confirmed. */
    public void startAtAll() {
        startWithout(_ -> false);
    }

    private void startWithout(Predicate<ReplicaClient> hasDelta) {
        List<NodeId> confirmed = targets.replicas().stream()
                .filter(hasDelta)
                .map(ReplicaClient::node)
                .toList();
        decide(() -> spread.resume(new DeltaSpread.Progress(
                confirmed, topology().agreement().state().version(), false)));
    }

    /** Begins the spread when the delta is durable at its origin, which has confirmed it with this fence. */
    public void startDurable(NodeId origin, long fence) {
        decide(() -> spread.startDurable(origin, fence));
    }

    void applied(int replica, Outcome<Confirmation> outcome) {
        targets.topology().saw(outcome);
        decide(() -> spread.applied(replica, outcome));
        closed();
    }

    void appliedFar(int replica, Outcome<Confirmation> outcome) {
        targets.topology().saw(outcome);
        decide(() -> spread.appliedFar(replica, outcome));
    }

    synchronized boolean waitsForFar() {
        return spread.waitsForFar();
    }

    /** Ends this round and all later rounds with the confirmations that have arrived so far. */
    void giveUp() {
        for (PendingSpread round = this; round != null; round = round.next) {
            round.isGivenUp = true;
            round.decide(round.spread::expired);
        }
    }

    @Override
    protected void carryOut(SpreadEffect effect) {
        if (ended != null && effect instanceof Reply) {
            ended.complete(true);
        }
        switch (effect) {
            case SpreadEffect.Apply(int replica, Delta delta) -> apply(replica, delta);
            case SpreadEffect.Cross(long replicas, Delta delta) ->
                port.far().accept(new FarSpread(this, targets, callOf(delta), Objects.requireNonNull(ended)), replicas);
            case SpreadEffect.Keep(int replica, Delta delta) -> keep(replica, delta);
            case SpreadEffect.Unconfirmed(int replica) ->
                port.unconfirmed(targets.replicas().get(replica));
            case SpreadEffect.AskAgain(long fence) -> beginRound(round -> round.askAgain(fence));
            case SpreadEffect.End(Result<Copies> result) -> endOrPause(result);
        }
    }

    private void apply(int replica, Delta delta) {
        ReplicaClient client = targets.replicas().get(replica);
        PackedWrites packed = request.packed();
        if (packed == null) {
            client.apply(callOf(delta), outcome -> appliedUnlessBusy(replica, delta, outcome));
        } else {
            client.applyAll(
                    new Requests.ApplyAll(targets.topology().placement(), packed, untilNanos),
                    outcome -> appliedUnlessBusy(replica, delta, outcome));
        }
    }

    /** A replica whose queue is full is asked again after a pause, as long as the level is not reached without it. */
    private void appliedUnlessBusy(int replica, Delta delta, Outcome<Confirmation> outcome) {
        if (!(outcome instanceof Outcome.Refused<Confirmation>(Refusal refusal))
                || refusal.reason() != Refusal.Reason.OVERLOADED
                || refusal.cause() == Refusal.Cause.STORAGE_FULL
                || !canWait()) {
            applied(replica, outcome);
            return;
        }
        Timers.Alarm pause = new Timers.Alarm() {
            @Override
            protected void ring() {
                if (canWait()) {
                    apply(replica, delta);
                } else {
                    applied(replica, outcome);
                }
            }
        };
        port.timers().set(pause, port.clock().monotonicNanos() + RESEND_NANOS);
    }

    private synchronized boolean canWait() {
        return !spread.isOver()
                && !port.admission().isClosed()
                && request.deadlineNanos() - port.clock().monotonicNanos() > 2 * RESEND_NANOS;
    }

    private Requests.Apply callOf(Delta delta) {
        String requestId = WriteId.toSend(request.requestId());
        return new Requests.Apply(targets.topology().placement(), delta, requestId, untilNanos);
    }

    private void keep(int replica, Delta delta) {
        Topology.Fallback fallback = Objects.requireNonNull(targets.fallbacks().get(replica));
        NodeId absent = targets.replicas().get(replica).node();
        int number = targets.topology().agreement().numberOf(absent).orElseThrow();
        Requests.KeepHint hint = new Requests.KeepHint(
                fallback.registration(),
                number,
                delta,
                request.requestId(),
                untilNanos,
                targets.topology().placement());
        fallback.keeper().keepHint(hint, outcome -> {
            decide(() -> spread.kept(replica, outcome));
            closed();
        });
    }

    private boolean resends() {
        return request.onFailure() == SpreadRequest.OnFailure.RESEND;
    }

    private void endOrPause(Result<Copies> result) {
        long pauseNanos = targets.topology().isOutdated() ? LOOK_NANOS : RESEND_NANOS;
        if (result instanceof Result.Done
                || !(resends() || targets.topology().isOutdated())
                || isGivenUp
                || port.admission().isClosed()
                || request.deadlineNanos() - port.clock().monotonicNanos() <= 2 * pauseNanos) {
            onEnd.accept(result, this);
            closed();
        } else {
            failure = result;
            port.timers().set(this, port.clock().monotonicNanos() + pauseNanos);
        }
    }

    /** The pause after a failed round is over. */
    @Override
    protected void ring() {
        if (!resends() && newest().placement() <= targets.topology().placement()) {
            endOrPause(Objects.requireNonNull(failure));
            return;
        }
        DeltaSpread.Progress progress = progress();
        beginRound(round -> round.resume(progress));
    }

    private Topology newest() {
        return Objects.requireNonNull(port.topology().get());
    }

    private void beginRound(Function<DeltaSpread, List<SpreadEffect>> first) {
        Topology topology = newest();
        if (isOutdatedBy(topology.layout().ruleState())) {
            onEnd.accept(
                    new Result.Unknown<>(new Failure(
                            Failure.Reason.LAYOUT_CHANGED,
                            request.subject().get() + " was made under another rule of partitioning.")),
                    this);
            closed();
            return;
        }
        if (request.packed() != null
                && topology.sharedOrder(request.packed().keys(), request.level())
                        .isEmpty()) {
            onEnd.accept(
                    new Result.Unknown<>(new Failure(
                            Failure.Reason.LAYOUT_CHANGED, request.subject().get() + " has lost its home.")),
                    this);
            closed();
            return;
        }
        PendingSpread round = new PendingSpread(request, targetsOf(request, topology), this, onEnd);
        round.decide(() -> first.apply(round.spread));
        next = round;
        if (isGivenUp) {
            round.giveUp();
        }
        closed();
    }

    /** Whether a key may be in another partition by now, whose clock must not get the events. */
    private boolean isOutdatedBy(RuleState rules) {
        PackedWrites packed = request.packed();
        List<Key> keys = packed == null ? List.of(request.write().delta().key()) : packed.keys();
        return keys.stream()
                .anyMatch(key -> rules.hasChangedAfter(targets.topology().placement(), key));
    }
}
