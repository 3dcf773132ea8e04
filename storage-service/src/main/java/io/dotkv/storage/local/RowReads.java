package io.dotkv.storage.local;

import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hold.Blocker;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.hold.Holds;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads single rows: on the caller's thread if they are in memory, and otherwise on one of the reader threads, which
 * may wait for the disk. Any thread.
 */
final class RowReads {
    private final ReadWorkers readers;
    private final Quarantine quarantine;
    private final Holders holders;
    private final BooleanSupplier isClosed;

    RowReads(ReadWorkers readers, Quarantine quarantine, Holders holders, BooleanSupplier isClosed) {
        this.holders = holders;
        this.readers = readers;
        this.quarantine = quarantine;
        this.isClosed = isClosed;
    }

    CompletionStage<Outcome<Row>> read(StorageState state, Requests.Read request) {

        return switch (state.find(request.key(), request.placement(), Vote.needed(request.isLocal()))) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                long version = holders.version(found.replica().holds(), Holders.Access.EXPORT);
                Outcome<Row> cached = readNow(found, request, true);
                yield cached != null
                        ? exported(cached, version, found, request)
                        : readers.answer(() -> {
                                    Outcome<Row> read = readNow(found, request, false);
                                    return read != null ? read : Outcome.<Row>refused(state.expired());
                                })
                                .thenCompose(read -> exported(read, version, found, request));
            }
        };
    }

    /**
     * Returns a row that was read, unless it may show writes of an atomic program that is neither undone nor on a
     * second replica. Read repair would carry only that part of the program to another replica, so the row is then read
     * again after the program.
     *
     * @param version how many atomic programs the storage had undone before the read. If that number has changed, the
     *     row may show writes that were undone since, and it is read again at once
     */
    private CompletionStage<Outcome<Row>> exported(
            Outcome<Row> read, long version, StorageState.Found found, Requests.Read request) {
        Holds holds = found.replica().holds();
        Blocker blocker = holders.blocker(holds, request.key(), Holders.Access.EXPORT);
        if (!(read instanceof Outcome.Done)
                || (blocker == null && holders.version(holds, Holders.Access.EXPORT) == version)) {
            return CompletableFuture.completedFuture(read);
        } else if (blocker == null) {
            return read(found.state(), request);
        }
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        blocker.await(() -> woken.complete(true));
        return woken.thenCompose(_ -> read(found.state(), request));
    }

    private @Nullable Outcome<Row> readNow(StorageState.Found found, Requests.Read request, boolean cachedOnly) {
        StorageState state = found.state();
        try {
            if (isClosed.getAsBoolean()) {
                return Outcome.refused(state.stopping());
            }
            if (found.shard().isExpired(request.deadlineNanos())) {
                return Outcome.refused(state.expired());
            }
            Row row = found.replica().read(request.key(), cachedOnly);
            if (found.replica().knowsNothing()) {
                return Outcome.refused(state.notHeld(found.replica().partition()));
            }
            return row == null ? null : Outcome.done(row);
        } catch (DamagedRowException e) {
            quarantine.note(e.key());
            return Outcome.refused(state.damaged(e));
        } catch (EngineException e) {
            return Outcome.refused(
                    isClosed.getAsBoolean()
                            ? state.stopping()
                            : state.refuse(Refusal.Reason.ENGINE_FAILED, String.valueOf(e.getMessage())));
        }
    }
}
