package io.dotkv.storage.commit;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.assigned.StorageState;
import java.util.List;
import java.util.function.Consumer;

/** Answers the calls that copy the segments of a batch between replicas. On the reader threads. */
public final class SegmentCalls {
    private final SegmentStore store;

    public SegmentCalls(HeldBatches held) {
        this.store = held.segments();
    }

    public Outcome<List<Bytes>> fetch(StorageState state, BatchCall.FetchSegments call) {
        try {
            return Outcome.done(store.read(call.id(), call.first()));
        } catch (DamagedDataException e) {
            return Outcome.refused(state.damaged(e));
        }
    }

    /** @param onWrite is told each write of the segments */
    public Outcome<Integer> store(StorageState state, BatchCall.StoreSegments call, Consumer<Delta> onWrite) {
        long bytes = call.segments().stream().mapToLong(Bytes::length).sum();
        if (call.segments().isEmpty() || call.first() != store.count(call.id())) {
            return Outcome.done(store.count(call.id()));
        } else if (!(call.isKept() ? store.hasReserveFor(bytes) : store.hasRoomForRows(call.id(), bytes))) {
            return Outcome.refused(state.refuseHere(Refusal.Reason.OVERLOADED, "a large batch has no room")
                    .because(Refusal.Cause.STORAGE_FULL));
        }
        try {
            for (Bytes segment : call.segments()) {
                PackedWrites.decode(segment).all().forEach(write -> onWrite.accept(write.delta()));
            }
        } catch (MalformedException e) {
            return Outcome.refused(state.damaged(e));
        }
        return Outcome.done(store.add(call.id(), call.first(), call.segments()));
    }
}
