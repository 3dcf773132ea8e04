package io.dotkv.storage.assigned;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.shard.Shard;
import io.dotkv.storage.shard.Task;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A task that runs at a shard, and gives its caller an answer. */
public final class ShardCall<T> implements Task {
    private final StorageState state;
    private final @Nullable Replica replica;
    private final long sizeBytes;
    private final Body<T> body;
    private final Consumer<Key> onDamage;
    private final CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
    private @Nullable Outcome<T> result;
    private boolean needsSync = true;
    private boolean isLong;
    private boolean mayOvertake = true;
    private @Nullable Key announcedKey;
    private @Nullable Wait wait;
    private @Nullable CompletableFuture<Outcome<Boolean>> written;

    private record Wait(Supplier<@Nullable Blocker> blocker, Shard shard, long deadlineNanos) {}

    public interface Body<T> {
        /** Does the work on the shard's thread. Returns the answer, or why nothing was done. */
        Outcome<T> run() throws DamagedRowException;
    }

    private ShardCall(
            StorageState state, @Nullable Replica replica, long sizeBytes, Body<T> body, Consumer<Key> onDamage) {
        this.state = state;
        this.replica = replica;
        this.sizeBytes = sizeBytes;
        this.body = body;
        this.onDamage = onDamage;
    }

    /**
     * Changes a replica. The answer is given when the change is durable.
     *
     * @param onDamage is told of a key whose row is damaged
     */
    public static <T> ShardCall<T> changing(
            StorageState.Found found, long sizeBytes, Body<T> body, Consumer<Key> onDamage) {
        return new ShardCall<>(found.state(), found.replica(), sizeBytes, body, onDamage);
    }

    /** A call that only reads replicas. It runs between two batches. */
    public static <T> ShardCall<T> reading(StorageState state, Body<T> body) {
        return new ShardCall<>(state, null, 0, body, key -> {});
    }

    /**
     * Lets this call answer without a sync of the disk if the change is <i>repeatable</i>: should this replica lose the
     * change in a power failure, it would pull the change again from another replica.
     */
    public ShardCall<T> withoutSync(boolean isRepeatable) {
        needsSync = !isRepeatable;
        return this;
    }

    /**
     * Makes this call answer before the change is durable.
     *
     * @param written is completed when a change that was staged is durable, or has failed
     */
    public ShardCall<T> answeringEarly(CompletableFuture<Outcome<Boolean>> written) {
        this.written = written;
        return this;
    }

    /**
     * Makes this call answer only when all earlier tasks of the shard are durable. Without this, the shard may write a
     * short task before earlier tasks of other partitions.
     */
    public ShardCall<T> overtakingNothing() {
        mayOvertake = false;
        return this;
    }

    @Override
    public boolean mayOvertake() {
        return mayOvertake;
    }

    /** Makes this call wait while a holder blocks its key. After each wait, the call is queued again at its shard. */
    ShardCall<T> after(Supplier<@Nullable Blocker> blocker, Shard shard, long deadlineNanos) {
        wait = new Wait(blocker, shard, deadlineNanos);
        return this;
    }

    private boolean waits(Wait terms) {
        Blocker blocker = terms.blocker.get();
        if (blocker != null && terms.shard.isExpired(terms.deadlineNanos)) {
            answer.complete(Outcome.refused(state.expired()));
        } else if (blocker != null) {
            blocker.await(() -> terms.shard.submit(this));
        }
        return blocker != null;
    }

    /**
     * Marks the key as having a write in the shard's queue, from the moment this call is queued. A Redis command that
     * reads the key then goes through that queue, behind the write. The reason: other replicas may acknowledge the
     * write before this replica has it, and a client that then reads here would miss its own write.
     */
    ShardCall<T> announcing(Key key) {
        announcedKey = key;
        return this;
    }

    @Override
    public @Nullable Key announcedKey() {
        return announcedKey;
    }

    @Override
    public boolean tellsWhenStaged() {
        return written != null;
    }

    @Override
    public void staged() {
        if (written != null && result != null) {
            answer.complete(result);
        }
    }

    @Override
    public boolean needsSync() {
        return needsSync;
    }

    public CompletableFuture<Outcome<T>> answer() {
        return answer;
    }

    /**
     * Marks this call as long if {@code count}, the number of element rows that it changes, is large. A long task does
     * not overtake earlier tasks, and does not join a batch that a short task has begun.
     */
    ShardCall<T> ofElements(int count) {
        isLong = count >= MANY_ELEMENTS;
        return this;
    }

    @Override
    public List<PartitionId> partitions() {
        return replica == null ? List.of() : List.of(replica.partition());
    }

    @Override
    public boolean isLong() {
        return isLong;
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public @Nullable Replica stage() {
        if (wait != null && waits(wait)) {
            return null;
        }
        try {
            Outcome<T> staged = body.run();
            if (replica != null && staged instanceof Outcome.Done<T>) {
                result = staged;
                return replica;
            }
            answer.complete(staged);
            return null;
        } catch (DamagedRowException e) {
            onDamage.accept(e.key());
            return damaged(e);
        } catch (DamagedDataException e) {
            return damaged(e);
        }
    }

    /**
     * Refuses the call because its body has met damaged data. What the body has changed before that stays staged. So
     * this method still returns the replica, which tells the shard to write that replica's changes with the batch.
     */
    private @Nullable Replica damaged(Exception damage) {
        answer.complete(Outcome.refused(state.damaged(damage)));
        return replica;
    }

    @Override
    public void durable() {
        if (result != null) {
            answer.complete(result);
        }
        if (written != null) {
            written.complete(Outcome.done(true));
        }
    }

    @Override
    public void failed(String reason) {
        answer.complete(Outcome.unknown(reason));
        if (written != null) {
            written.complete(Outcome.unknown(reason));
        }
    }

    @Override
    public void refused(Refusal.Reason reason, String detail) {
        answer.complete(Outcome.refused(state.refuseHere(reason, detail)));
    }
}
