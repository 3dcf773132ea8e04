package io.dotkv.storage.local;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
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
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the writes that a full engine has no room for, before they are queued. What frees room is never refused.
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

    private enum Level {
        ROOM,
        /** Clients' writes that add data are refused, and hints. */
        FULL,
        /** Replicas' writes that add data are refused as well. */
        OVERFULL,
        /** Only what replaces or removes something stored is taken: deletes of absent keys leave records too. */
        EXHAUSTED
    }

    private final Engine engine;
    private volatile @Nullable String why;

    /** Whether it is full for another reason than its memory. Nothing is known of its reserve then. */
    private volatile boolean isFullOtherwise;

    RoomCheck(Engine engine) {
        this.engine = engine;
    }

    /** Asks the engine, which may make room on that occasion. Called several times a second, by one thread. */
    void look() {
        boolean hadRoom = !engine.room().isFull();
        String now = engine.whyFull();
        isFullOtherwise = now != null && hadRoom && !engine.room().isFull();
        if (now != null && why == null) {
            LOG.warn("The storage is full and refuses writes that add data: {}.", now);
        } else if (now == null && why != null) {
            LOG.info("The storage has room again.");
        }
        why = now;
    }

    private Level level() {
        Room room = engine.room();
        long above = room.usedBytes() - room.capacityBytes();
        if (above < 0) {
            return isFullOtherwise ? Level.OVERFULL : Level.ROOM;
        }
        long step = Math.min(room.reserveBytes() / 3, STEP_BYTES + room.capacityBytes() / 64);
        return above >= 2 * step ? Level.EXHAUSTED : above >= step ? Level.OVERFULL : Level.FULL;
    }

    /** Why a mutation is refused; null when it is not. */
    @Nullable
    Refusal refusal(StorageState state, Requests.Mutate request) {
        Level level = level();
        return level == Level.ROOM || takes(level, state, request.key(), adds(request.mutation()))
                ? null
                : refusal(state);
    }

    /** Why a call is refused; null when it is not. */
    @Nullable
    Refusal refusal(StorageState state, StorageCall<?> call) {
        Level level = level();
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
        return new PullMessage.Rows(
                rows.partition(), rows.answer(), taken, Optional.empty(), rows.base(), rows.names());
    }

    private static boolean takes(Level level, StorageState state, StorageCall<?> call) {
        if (call instanceof Requests.Apply apply) {
            return takes(level, state, apply.delta());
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
            return takes(level, state, call.key(), adds(propose.transaction()));
        } else if (call.step() instanceof PaxosCall.Accept(Row row, long _) && !row.isEmpty()) {
            return takes(level, state, new Delta(call.key(), row.leaves(), row.context(), List.of()));
        }
        return true;
    }

    /** Of a client's write. */
    private static boolean takes(Level level, StorageState state, Key key, boolean adds) {
        return !adds && (level != Level.EXHAUSTED || !stored(state, key).isEmpty());
    }

    /** Of a replica's write. */
    private static boolean takes(Level level, StorageState state, Delta delta) {
        if (level == Level.FULL || (level == Level.OVERFULL && delta.leaves().isEmpty())) {
            return true;
        }
        List<Leaf> replaced = stored(state, delta.key()).stream()
                .filter(leaf -> delta.context().contains(leaf.dot()))
                .toList();
        long growth = Leaf.sizeBytes(delta.leaves()) - Leaf.sizeBytes(replaced);
        boolean isRecorded = delta.history().isPresent() && !delta.leaves().isEmpty();
        return !replaced.isEmpty() && !isRecorded && growth <= (level == Level.OVERFULL ? RECORD_BYTES : 0);
    }

    private static boolean adds(Mutation<?> mutation) {
        return switch (mutation) {
            case Mutation.Replace<?> replace -> replace.payload().isPresent();
            case Mutation.Typed<?> typed ->
                !typed.update().steps().stream()
                        .map(Step::change)
                        .allMatch(change -> change instanceof TypeChange.Remove
                                || change instanceof TypeChange.Clear
                                || change instanceof TypeChange.Renew);
        };
    }

    private static boolean adds(Transaction transaction) {
        return transaction.changes().stream()
                .anyMatch(change -> change instanceof Transaction.Put || change instanceof Transaction.Increment);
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
        if (reason == null) {
            reason = engine.whyFull();
        }
        return state.refuseHere(Refusal.Reason.OVERLOADED, reason == null ? Room.FULL : Room.FULL + ": " + reason);
    }
}
