package io.dotkv.replication.route;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The storage of one member as requests use it, with its reachability and number of unanswered calls. The unanswered
 * calls are bounded in number and bytes, but a call above the byte limit passes if it is alone. Beyond the bound, calls
 * are refused here, so that a replica that hangs costs a bounded amount of memory.
 *
 * <p>Requests ask the replicas with the lowest {@linkplain #distance distance} first. That is the number of unanswered
 * calls, plus the constants below that apply. The <i>own storage</i> is that of this node.
 *
 * <p>Any thread.
 */
public final class ReplicaClient {
    private static final long HUNG_LATELY_NANOS = 5_000_000_000L;
    private static final long UNAPPLIED_MILLIS = 2_000;

    /** A replica in another zone is preferred only when those in the own zone have this many more unanswered calls. */
    private static final int ZONE_DISTANCE = 1_000;

    /** The added distance of a replica in another region, which thus comes after all replicas of the own region. */
    private static final int REGION_DISTANCE = 1 << 28;

    /** The added distance of a replica that has stopped answering, which thus comes after the others of its region. */
    private static final int SILENT_DISTANCE = REGION_DISTANCE / 2;

    /**
     * The added distance of a storage for which no outgoing message is waiting that a further call could share. A
     * separate message costs both nodes system calls and a wake-up, which count as this many unanswered calls.
     */
    private static final int MESSAGE_DISTANCE = 32;

    private final NodeId node;
    private final Storage storage;
    private final boolean own;
    private final ReplicationSettings.Calls settings;
    private final AtomicInteger calls = new AtomicInteger();
    private final ByteBudget bytes;
    private final AtomicLong appliesBegun = new AtomicLong();
    private final AtomicLong appliesEnded = new AtomicLong();
    private final AtomicLong promptedNanos = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong hungNanos = new AtomicLong(Long.MIN_VALUE);
    private volatile boolean believedUp;
    private volatile boolean near = true;
    private volatile String region = "";
    private volatile boolean far;
    private volatile long closedRegistration;
    private volatile long pulledUnder;
    private volatile long appliedMillis;
    private volatile boolean heard;
    private volatile long changedNanos;
    private volatile int lookedState;

    ReplicaClient(NodeId node, Storage storage, boolean own, ReplicationSettings.Calls settings) {
        this.node = node;
        this.storage = storage;
        this.own = own;
        this.settings = settings;
        this.bytes = new ByteBudget(settings.maxBytes());
    }

    public NodeId node() {
        return node;
    }

    public Storage storage() {
        return storage;
    }

    public boolean isOwn() {
        return own;
    }

    /** Sets whether the cluster layer believes that the member is up. */
    void believe(boolean up) {
        believedUp = up;
    }

    void place(String itsRegion, boolean isInOwnRegion, boolean isInOwnZone) {
        region = itsRegion;
        far = !isInOwnRegion;
        near = isInOwnRegion && isInOwnZone;
    }

    /** The member's region; empty in a cluster without regions. */
    public String region() {
        return region;
    }

    public boolean isFar() {
        return far;
    }

    /** Whether the member is in the zone of this node. */
    boolean isNear() {
        return near;
    }

    /** The cost of asking this storage. A lower cost is preferred. */
    int distance() {
        return unanswered()
                + (isSilent() ? SILENT_DISTANCE : 0)
                + (storage.isBatching() ? 0 : MESSAGE_DISTANCE)
                + (near ? 0 : far ? REGION_DISTANCE : ZONE_DISTANCE);
    }

    /**
     * Whether the storage can keep hints as a fallback. Once it has refused a hint as {@code NOT_A_FALLBACK}, it gets
     * no more until the member has a later registration.
     *
     * @param registration the version of the agreed state since which the member is a fallback; 0 if it is none
     */
    boolean keepsHints(long registration) {
        return registration > closedRegistration && isReachable();
    }

    /** Whether the storage is unreachable, and the cluster layer believes that its member is down. */
    boolean isGone() {
        return !believedUp && !isReachable();
    }

    public boolean isReachable() {
        return storage.isReachable() && (believedUp || storage.isAnswering());
    }

    /** Whether the storage is in the own region, and {@linkplain Storage#isSilent has missed its heartbeats}. */
    public boolean isSilent() {
        return !far && storage.isSilent();
    }

    public boolean responds() {
        return isReachable() && !isSilent();
    }

    private boolean isConnected() {
        return storage.isReachable() && !isSilent();
    }

    /** Notes that the storage has left the request for a page of a scan unanswered for a long time. */
    public void hung(long nowNanos) {
        hungNanos.set(nowNanos);
    }

    /** Whether the storage has {@link #hung} lately, so that the next page should ask other replicas first. */
    public boolean hungLately(long nowNanos) {
        long hung = hungNanos.get();
        return hung != Long.MIN_VALUE && nowNanos - hung < HUNG_LATELY_NANOS;
    }

    /**
     * Notes the member's <i>state</i>: whether it is believed to be up, and whether its storage is connected. Returns
     * whether the state has changed since the last look. Only one thread may call this method.
     */
    public boolean look(long nowNanos) {
        int state = state();
        boolean changed = state != lookedState;
        if (changed) {
            changedNanos = nowNanos;
            heard = false;
            lookedState = state;
        }
        return changed;
    }

    private int state() {
        return (believedUp ? 2 : 0) + (isConnected() ? 1 : 0);
    }

    /**
     * Notes that the member has pulled from the own storage {@code agoNanos} ago. The pull shows that the member
     * reaches the own storage, and so sends new writes to it. Returns true for the first such pull since the member's
     * state has changed. The own storage should then pull the member's earlier writes.
     */
    public boolean heard(long agoNanos, long nowNanos) {
        boolean news = !heard && nowNanos - agoNanos - changedNanos > 0;
        heard |= news;
        return news;
    }

    /** Whether the member was {@link #heard} since its state has last changed. */
    public boolean isHeard() {
        return heard;
    }

    /** Sets the layout version under which the own storage has pulled all that it lacked from this one; 0 for none. */
    public void pulledUnder(long layout) {
        pulledUnder = layout;
    }

    /**
     * Whether the member may have or take writes that reach the own storage only by a pull. This is the case just after
     * a change of the member's state. While the member is believed to be up, it is also the case if one of the two
     * storages does not reach the other, or if the own storage has not pulled from the member since they reach each
     * other.
     *
     * @param placement the version of the partition's placement. An earlier pull does not count, because other nodes
     *     may have coordinated the partition's writes before that version
     */
    boolean mayBeAhead(long placement) {
        return state() != lookedState || (believedUp && !(heard && pulledUnder >= placement && isConnected()));
    }

    /** Whether the state of the storage is still that of the last {@link #look}. */
    public boolean isAsNoted() {
        return state() == lookedState;
    }

    public long unchangedForNanos(long nowNanos) {
        return nowNanos - changedNanos;
    }

    /** Notes that the storage holds none of the batches any more that it held at this wall time. */
    public void hasApplied(long wallMillis) {
        appliedMillis = wallMillis;
    }

    /**
     * The wall time that may go with the storage's clocks, or 0. Peers remove what has expired some seconds before that
     * time, so the clocks must show each renewal until then.
     */
    public long timeOfClocks(long wallMillis) {
        long applied = appliedMillis;
        return applied == 0 ? 0 : Math.min(wallMillis, applied + UNAPPLIED_MILLIS);
    }

    public int unanswered() {
        return calls.get();
    }

    /** If the call is cancelled, the taker gets an unknown outcome at once. */
    public Scheduler.Cancellable read(Requests.Read request, Consumer<Outcome<Row>> taker) {
        return send("read", request, 0, taker);
    }

    public void apply(Requests.Apply request, Consumer<Outcome<Confirmation>> taker) {
        sendDeltas(request, bytesOf(request.delta()), taker);
    }

    public void applyAll(Requests.ApplyAll request, Consumer<Outcome<Confirmation>> taker) {
        sendDeltas(request, request.writes().weightBytes(), taker);
    }

    private <R> void sendDeltas(StorageCall<R> request, long size, Consumer<Outcome<R>> taker) {
        if (enter(size)) {
            appliesBegun.incrementAndGet();
            finish("apply", request, size, outcome -> {
                appliesEnded.incrementAndGet();
                taker.accept(outcome);
            });
        } else {
            taker.accept(full());
        }
    }

    public void replicate(BatchCall.Replicate call, Consumer<Outcome<BatchCall.Ack>> taker) {
        CommandBatch batch = call.batch();
        if (batch == null) {
            onEnd(storage.call(call), taker);
        } else {
            sendDeltas(call, batch.encode().length(), taker);
        }
    }

    public void findWrite(Requests.FindWrite request, Consumer<Outcome<Boolean>> taker) {
        send("find write", request, 0, taker);
    }

    public void paxos(PaxosCall call, Consumer<Outcome<PaxosReply>> taker) {
        send(TracedCalls.nameOf(call), new Requests.Paxos(call), call.sizeBytes(), taker);
    }

    public void execute(Requests.Execute request, Consumer<Outcome<List<Execution>>> taker) {
        send("execute", request, request.sizeBytes(), taker);
    }

    public <R> void callHome(StorageCall.Timed<R> call, Consumer<Outcome<R>> taker) {
        send("execute", call, 0, taker);
    }

    public void keepHint(Requests.KeepHint request, Consumer<Outcome<Long>> taker) {
        send("keep hint", request, bytesOf(request.delta()), outcome -> {
            if (outcome instanceof Outcome.Refused<Long>(Refusal refusal)
                    && refusal.reason() == Refusal.Reason.NOT_A_FALLBACK) {
                closedRegistration = Math.max(closedRegistration, request.registration());
            }
            taker.accept(outcome);
        });
    }

    long appliesBegun() {
        return appliesBegun.get();
    }

    /** How many of the sent deltas were answered, or given up. */
    long appliesEnded() {
        return appliesEnded.get();
    }

    /**
     * Whether the node may be asked to pull now, which is allowed once in {@code everyNanos}. An answer of true begins
     * the next interval.
     */
    public boolean mayPrompt(long nowNanos, long everyNanos) {
        long before = promptedNanos.get();
        return (before == Long.MIN_VALUE || nowNanos - before >= everyNanos)
                && promptedNanos.compareAndSet(before, nowNanos);
    }

    /** Begins a mutation. The caller must call {@link #mutated} when the listener learns that it has ended. */
    public void mutate(Requests.Mutate request, MutationListener listener) {
        // Admission bounds requests already, so this call is only counted.
        calls.incrementAndGet();
        TracedCalls.mutate(node, storage, request, listener);
    }

    public void mutated() {
        calls.decrementAndGet();
    }

    /** Passes on the outcome of a call. Only a bug makes the future fail, and the outcome is then unknown. */
    public static <T> void onEnd(CompletionStage<Outcome<T>> stage, Consumer<Outcome<T>> taker) {
        var _ = stage.whenComplete(
                (outcome, error) -> taker.accept(error == null ? outcome : Outcome.unknown("failed: " + error)));
    }

    private <T> Scheduler.Cancellable send(String name, StorageCall<T> call, long size, Consumer<Outcome<T>> taker) {
        if (enter(size)) {
            return finish(name, call, size, taker);
        }
        taker.accept(full());
        return () -> {};
    }

    private <T> Scheduler.Cancellable finish(String name, StorageCall<T> call, long size, Consumer<Outcome<T>> taker) {
        CompletionStage<Outcome<T>> answer = TracedCalls.call(name, node, () -> storage.call(call));
        onEnd(answer, outcome -> {
            bytes.release(size);
            calls.decrementAndGet();
            taker.accept(outcome);
        });
        return () -> answer.toCompletableFuture().cancel(false);
    }

    private boolean enter(long size) {
        if (calls.incrementAndGet() > settings.max() || !bytes.tryTake(size, 0)) {
            calls.decrementAndGet();
            return false;
        }
        return true;
    }

    private <T> Outcome<T> full() {
        return Outcome.refused(new Refusal(
                Refusal.Reason.OVERLOADED,
                0,
                "node " + node + " has " + calls.get() + " calls unanswered; none was sent"));
    }

    /** The size of the unanswered calls. */
    public long heldBytes() {
        return bytes.heldBytes();
    }

    private static long bytesOf(Delta delta) {
        return 512 + (delta.parts().isEmpty() ? Leaf.sizeBytes(delta.leaves()) : delta.weightBytes());
    }
}
