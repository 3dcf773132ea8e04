package io.dotkv.storage.local;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the writes that a full engine has no room for, before they are queued. Deletes of stored keys go on.
 *
 * <p>Clients are refused first. Replicas go on for a part of the reserve, so that nodes that fill up together end with
 * the same data. {@code docs/internals/decisions/0081-memory-engine.md} has the reasons. Any thread; never blocks.
 */
final class RoomCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RoomCheck.class);

    /** A level is so far above the one before, and a 64th of the capacity; at most a third of the reserve. */
    private static final long STEP_BYTES = 16 << 20;

    /** A removal can add this much to its row, such as the receipt of a strict delete. */
    private static final long RECORD_BYTES = 256;

    /** The reserve of a disk takes so many bytes of queued writes. */
    private static final long RESERVED_QUEUE_BYTES = 4 << 20;

    /** With so much to spare on the disk, the queues are not worth a look. */
    private static final long AMPLE_BYTES = 1 << 30;

    private enum Level {
        ROOM,
        /** Clients' writes that add data are refused, and hints. */
        FULL,
        /** Replicas' writes that add data are refused as well. */
        OVERFULL,
        /** The disk is full. Each write is appended whole, so only removals are taken. */
        NO_DISK,
        /**
         * Only deletes of stored keys are taken. Those of absent keys leave records too, and a snapshot keeps each
         * version of a row that is written again.
         */
        EXHAUSTED
    }

    /** What a client's write does to a row, the most harmless first. */
    private enum Effect {
        DELETES,
        REMOVES_PART,
        RENEWS,
        ADDS
    }

    private final Engine engine;
    private final LongSupplier queuedBytes;
    private volatile @Nullable String why;

    RoomCheck(Engine engine, LongSupplier queuedBytes) {
        this.queuedBytes = queuedBytes;
        this.engine = engine;
    }

    /** Asks the engine, which may make room on that occasion. Called several times a second, by one thread. */
    void look() {
        String now = engine.whyFull();
        if (now != null && why == null) {
            LOG.warn("The storage is full and refuses writes that add data: {}.", now);
        } else if (now == null && why != null) {
            LOG.info("The storage has room again.");
        }
        why = now;
    }

    private Level level() {
        Room room = engine.room();
        boolean isDiskFull = engine.isDiskFull() || queuesFillDisk();
        long above = room.usedBytes() - room.capacityBytes();
        if (above < 0) {
            return isDiskFull ? Level.NO_DISK : Level.ROOM;
        }
        long step = Math.min(room.reserveBytes() / 3, STEP_BYTES + room.capacityBytes() / 64);
        if (above >= 2 * step) {
            return Level.EXHAUSTED;
        }
        return isDiskFull ? Level.NO_DISK : above >= step ? Level.OVERFULL : Level.FULL;
    }

    /** The writes that were let in can be more than the whole reserve of a small disk. */
    private boolean queuesFillDisk() {
        long spareBytes = engine.spareDiskBytes();
        return spareBytes < AMPLE_BYTES && queuedBytes.getAsLong() > spareBytes + RESERVED_QUEUE_BYTES;
    }

    /** Whether clients may add data. */
    boolean isLeft() {
        return level() == Level.ROOM;
    }

    /** Answers {@link Requests.Fullness}. The disk counts without what other programs use. This asks the system. */
    int fullness() {
        Room room = engine.room();
        double diskBytes = (double) engine.diskBytes();
        double used = Math.max(
                (double) room.usedBytes() / room.capacityBytes(),
                diskBytes / (diskBytes + 1 + (double) engine.freeBytes()));
        return isLeft() ? Math.min((int) (100 * used), CacheRule.FULL_PERCENT - 1) : CacheRule.FULL_PERCENT;
    }

    /** Why a mutation is refused; null when it is not. */
    @Nullable
    Refusal refusal(StorageState state, Requests.Mutate request) {
        Level level = level();
        return level == Level.ROOM || takes(level, state, request.key(), effectOf(request.mutation()))
                ? null
                : refusal(state);
    }

    /** Why a call is refused; null when it is not. */
    @Nullable
    Refusal refusal(StorageState state, StorageCall<?> call) {
        // The shard judges each command when it knows the effect.
        Level level = call instanceof Requests.Execute || call instanceof Requests.Read ? Level.ROOM : level();
        return level == Level.ROOM || takes(level, state, call) ? null : refusal(state);
    }

    /**
     * A message of a pull without the rows that find no room, so that the deletes behind them arrive. The clock does
     * not get the events of those rows, and a later pull brings them. A range of a full answer cannot be taken in part.
     */
    PullMessage admitted(StorageState state, PullMessage message) {
        Level level = level();
        if (level.compareTo(Level.OVERFULL) < 0
                || !(message instanceof PullMessage.Rows rows)
                || rows.whole().isPresent()) {
            return message;
        }
        List<Delta> taken = rows.deltas().stream()
                .filter(delta -> takes(level, state, delta))
                .toList();
        return rows.with(taken, Optional.empty());
    }

    private static boolean takes(Level level, StorageState state, StorageCall<?> call) {
        if (call instanceof Requests.Apply apply) {
            return takes(level, state, apply.delta());
        } else if (call instanceof Requests.ApplyAll apply) {
            return apply.writes().all().stream().allMatch(write -> takes(level, state, write.delta()));
        } else if (call instanceof BatchCall.Replicate replicate && replicate.batch() != null) {
            return replicate.batch().writes().stream().allMatch(write -> takes(level, state, write.delta()));
        } else if (call instanceof Requests.Paxos paxos) {
            return takes(level, state, paxos.call());
        } else if (call instanceof Requests.Absorb absorb && absorb.message() instanceof PullMessage.Rows rows) {
            return rows.whole().isEmpty() || rows.deltas().stream().allMatch(delta -> takes(level, state, delta));
        }
        return !(call instanceof Requests.KeepHint);
    }

    private static boolean takes(Level level, StorageState state, PaxosCall call) {
        if (call.step() instanceof PaxosCall.Propose propose
                && !propose.transaction().isRead()) {
            return takes(level, state, call.key(), effectOf(propose.transaction()));
        } else if (call.step() instanceof PaxosCall.Accept accept
                && !accept.row().isEmpty()) {
            return takes(level, state, call.key(), accept);
        }
        return true;
    }

    /** Also the proposal of a strict delete has a leaf, and a strict read sends one that is stored again. */
    private static boolean takes(Level level, StorageState state, Key key, PaxosCall.Accept accept) {
        Row row = accept.row();
        if (level == Level.FULL || (level != Level.EXHAUSTED && accept.deletedVersion() != 0)) {
            return true;
        } else if (level == Level.OVERFULL) {
            return takes(level, state, new Delta(key, row.leaves(), row.context(), List.of()));
        }
        List<Leaf> stored = stored(state, key);
        return stored.containsAll(row.leaves())
                || Leaf.sizeBytes(row.leaves()) < Leaf.sizeBytes(covered(stored, row.context()));
    }

    /** Of a client's write. */
    private static boolean takes(Level level, StorageState state, Key key, Effect effect) {
        return switch (level) {
            case ROOM -> true;
            case FULL, OVERFULL -> effect != Effect.ADDS;
            case NO_DISK -> effect == Effect.DELETES || effect == Effect.REMOVES_PART;
            case EXHAUSTED -> effect == Effect.DELETES && !stored(state, key).isEmpty();
        };
    }

    /** Of a replica's write. */
    private static boolean takes(Level level, StorageState state, Delta delta) {
        boolean isRemoval = onlyRemoves(delta);
        return switch (level) {
            case ROOM, FULL -> true;
            case OVERFULL -> isRemoval || addsNextToNothing(delta, stored(state, delta.key()));
            case NO_DISK -> isRemoval;
            case EXHAUSTED ->
                isRemoval
                        && coversAll(
                                delta,
                                stored(state, delta.key()).stream()
                                        .filter(leaf -> !Marks.isRecord(leaf))
                                        .toList());
        };
    }

    private static boolean onlyRemoves(Delta delta) {
        return delta.leaves().stream().allMatch(Marks::isRecord);
    }

    private static boolean addsNextToNothing(Delta delta, List<Leaf> stored) {
        List<Leaf> replaced = covered(stored, delta.context());
        return !replaced.isEmpty()
                && delta.history().isEmpty()
                && delta.parts().stream().allMatch(part -> onlyRemoves(part) || PopRow.of(part.key()) != null)
                && Leaf.sizeBytes(delta.leaves()) - Leaf.sizeBytes(replaced) <= RECORD_BYTES;
    }

    private static boolean coversAll(Delta delta, List<Leaf> stored) {
        return !stored.isEmpty() && covered(stored, delta.context()).size() == stored.size();
    }

    private static List<Leaf> covered(List<Leaf> leaves, DotSet context) {
        return leaves.stream().filter(leaf -> context.contains(leaf.dot())).toList();
    }

    private static Effect effectOf(Mutation<?> mutation) {
        return switch (mutation) {
            case Mutation.Replace<?> replace -> replace.payload().isPresent() ? Effect.ADDS : Effect.DELETES;
            case Mutation.Typed<?> typed ->
                worst(typed.update().steps().stream().map(RoomCheck::effectOf));
        };
    }

    private static Effect effectOf(Step step) {
        TypeChange change = step.change();
        if (change instanceof TypeChange.Remove || change instanceof TypeChange.Clear) {
            return Effect.REMOVES_PART;
        }
        return change instanceof TypeChange.Renew ? Effect.RENEWS : Effect.ADDS;
    }

    private static Effect effectOf(Transaction transaction) {
        return worst(transaction.changes().stream().map(change -> switch (change) {
            case Transaction.Delete _, Transaction.ReceiptMove _ -> Effect.DELETES;
            case Transaction.Expire _ -> Effect.RENEWS;
            case Transaction.Put _, Transaction.Increment _ -> Effect.ADDS;
        }));
    }

    private static Effect worst(Stream<Effect> effects) {
        return effects.max(Comparator.naturalOrder()).orElse(Effect.DELETES);
    }

    /** The leaves of a key; none where that cannot be told without the disk. */
    private static List<Leaf> stored(StorageState state, Key key) {
        Replica replica = state.replicaOf(state.partitionOf(key));
        try {
            Row row = replica == null ? null : replica.read(key, true);
            return row == null ? List.of() : row.leaves();
        } catch (DamagedRowException | EngineException unreadable) {
            return List.of();
        }
    }

    private Refusal refusal(StorageState state) {
        String reason = why;
        if (reason == null && (engine.room().isFull() || engine.isDiskFull())) {
            reason = engine.whyFull();
        }
        return state.refuseHere(Refusal.Reason.OVERLOADED, reason == null ? Room.FULL : Room.FULL + ": " + reason)
                .because(Refusal.Cause.STORAGE_FULL);
    }
}
