package io.dotkv.replication.route;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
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
 * The storage of one member as requests use it, with its reachability and number of unanswered calls. These calls are
 * bounded in number and bytes, but a larger call passes if it is alone. Beyond the bound, calls are refused here, so
 * that a replica that hangs costs a bounded amount of memory. The number of calls also decides which replica is
 * preferred.
 *
 * <p>Any thread.
 */
public final class ReplicaClient {
    private static final long HUNG_LATELY_NANOS = 5_000_000_000L;

    /** A replica in another zone is preferred when the replicas in the own zone have so many more open calls. */
    private static final int ZONE_DISTANCE = 1_000;

    /** A replica in another region comes after all replicas of the own region. */
    private static final int REGION_DISTANCE = 1 << 28;

    /** A silent replica comes after the others of its region. */
    private static final int SILENT_DISTANCE = REGION_DISTANCE / 2;

    /** A message of its own costs both nodes system calls and a wake-up, which count as so many unanswered calls. */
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
    private volatile boolean heard;
    private volatile long changedNanos;
    private volatile int lookedState;
    private volatile int shards;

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

    /** What the cluster layer believes of the member. */
    void believe(boolean up) {
        believedUp = up;
    }

    /** Sets where the member is, as seen from this node. */
    void place(String itsRegion, boolean isInOwnRegion, boolean isInOwnZone) {
        region = itsRegion;
        far = !isInOwnRegion;
        near = isInOwnRegion && isInOwnZone;
    }

    /** The member's region; empty in a cluster without regions. */
    public String region() {
        return region;
    }

    /** Whether the member is in another region than this node. */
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

    /** Whether the storage can keep hints under this registration as a fallback, which is 0 if it has none. */
    boolean keepsHints(long registration) {
        return registration > closedRegistration && isReachable();
    }

    /** Whether the storage is neither reached nor believed to be up. */
    boolean isGone() {
        return !believedUp && !isReachable();
    }

    public boolean isReachable() {
        return storage.isReachable() && (believedUp || storage.isAnswering());
    }

    /** Whether the storage is in the own region, and has {@linkplain Storage#isSilent fallen silent}. */
    public boolean isSilent() {
        return !far && storage.isSilent();
    }

    /** Whether the storage is reachable, and not silent. */
    public boolean responds() {
        return isReachable() && !isSilent();
    }

    private boolean isConnected() {
        return storage.isReachable() && !isSilent();
    }

    /** Notes that the storage has left the request for a page of a scan unanswered for long. */
    public void hung(long nowNanos) {
        hungNanos.set(nowNanos);
    }

    /** Whether the storage has {@link #hung} lately, so that the next page should ask other replicas first. */
    public boolean hungLately(long nowNanos) {
        long hung = hungNanos.get();
        return hung != Long.MIN_VALUE && nowNanos - hung < HUNG_LATELY_NANOS;
    }

    /** Notes the state of the storage, and returns whether it has changed since the last look. One thread. */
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
     * Notes that the member has pulled from the own storage so many nanoseconds ago. Since then it reaches the own
     * storage, and sends it new writes. Returns whether that is news, so that its earlier writes are to be pulled.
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

    /** Sets the layout under which the own storage has pulled all that it missed of this storage; 0 for none. */
    public void pulledUnder(long layout) {
        pulledUnder = layout;
    }

    /**
     * Whether the member may have or take writes that do not reach the own storage by themselves. That is so just after
     * a change of its state. It is also so while the member is believed to be up, if one of the two storages does not
     * reach the other, or the own storage has not pulled from the member since both do.
     *
     * @param placement the version of the partition's placement: others may have coordinated its writes before
     */
    boolean mayBeAhead(long placement) {
        return state() != lookedState || (believedUp && !(heard && pulledUnder >= placement && isConnected()));
    }

    /** Whether the state of the storage is still that of the last {@link #look}. */
    public boolean isAsNoted() {
        return state() == lookedState;
    }

    /** For how long the state of the storage has not changed. */
    public long unchangedForNanos(long nowNanos) {
        return nowNanos - changedNanos;
    }

    /** How many shards the storage has said that it has; 0 if it has not said so yet. */
    public int shards() {
        return shards;
    }

    public void shards(int count) {
        shards = count;
    }

    public int unanswered() {
        return calls.get();
    }

    public void read(Requests.Read request, Consumer<Outcome<Row>> taker) {
        send("read", request, 0, taker);
    }

    public void apply(Requests.Apply request, Consumer<Outcome<Confirmation>> taker) {
        sendDeltas(request, bytesOf(request.delta()), taker);
    }

    public void applyAll(Requests.ApplyAll request, Consumer<Outcome<Confirmation>> taker) {
        sendDeltas(request, request.writes().weightBytes(), taker);
    }

    private void sendDeltas(StorageCall<Confirmation> request, long size, Consumer<Outcome<Confirmation>> taker) {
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

    public void findWrite(Requests.FindWrite request, Consumer<Outcome<Boolean>> taker) {
        send("find write", request, 0, taker);
    }

    public void paxos(PaxosCall call, Consumer<Outcome<PaxosReply>> taker) {
        send(TracedCalls.nameOf(call), new Requests.Paxos(call), call.sizeBytes(), taker);
    }

    public void execute(Requests.Execute request, Consumer<Outcome<List<Execution>>> taker) {
        send("execute", request, request.sizeBytes(), taker);
    }

    public <R> void callHome(HomeCall<R> call, Consumer<Outcome<R>> taker) {
        send("execute", call, 0, taker);
    }

    /** Has the storage keep a write for a replica on another node. */
    public void keepHint(Requests.KeepHint request, Consumer<Outcome<Long>> taker) {
        send("keep hint", request, bytesOf(request.delta()), outcome -> {
            if (outcome instanceof Outcome.Refused<Long>(Refusal refusal)
                    && refusal.reason() == Refusal.Reason.NOT_A_FALLBACK) {
                closedRegistration = Math.max(closedRegistration, request.registration());
            }
            taker.accept(outcome);
        });
    }

    /** How many deltas were sent so far. */
    long appliesBegun() {
        return appliesBegun.get();
    }

    /** How many of the sent deltas were answered, or given up. */
    long appliesEnded() {
        return appliesEnded.get();
    }

    /** Whether the node may be prompted to pull now: once in so many nanoseconds. True counts as a prompt. */
    public boolean mayPrompt(long nowNanos, long everyNanos) {
        long before = promptedNanos.get();
        return (before == Long.MIN_VALUE || nowNanos - before >= everyNanos)
                && promptedNanos.compareAndSet(before, nowNanos);
    }

    /** Begins a mutation; {@link #mutated} is due when the listener is told that it has ended. */
    public void mutate(Requests.Mutate request, MutationListener listener) {
        // Admission bounds requests already, so this call is only counted.
        calls.incrementAndGet();
        TracedCalls.mutate(node, storage, request, listener);
    }

    public void mutated() {
        calls.decrementAndGet();
    }

    /** Passes on the outcome of a storage's stage. Only a defect fails the stage, and the outcome is then unknown. */
    public static <T> void onEnd(CompletionStage<Outcome<T>> stage, Consumer<Outcome<T>> taker) {
        var _ = stage.whenComplete(
                (outcome, error) -> taker.accept(error == null ? outcome : Outcome.unknown("failed: " + error)));
    }

    private <T> void send(String name, StorageCall<T> call, long size, Consumer<Outcome<T>> taker) {
        if (enter(size)) {
            finish(name, call, size, taker);
        } else {
            taker.accept(full());
        }
    }

    private <T> void finish(String name, StorageCall<T> call, long size, Consumer<Outcome<T>> taker) {
        onEnd(TracedCalls.call(name, node, () -> storage.call(call)), outcome -> {
            bytes.release(size);
            calls.decrementAndGet();
            taker.accept(outcome);
        });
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

    private static long bytesOf(Delta delta) {
        return 512 + (delta.parts().isEmpty() ? Leaf.sizeBytes(delta.leaves()) : delta.weightBytes());
    }
}
