package io.dotkv.storage.local;

import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.program.StagedProgram;
import io.dotkv.storage.program.StagedPrograms;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Reads single rows: on the caller's thread if they are in memory, and otherwise by a reader. Any thread. */
final class RowReads {
    private final ReadWorkers readers;
    private final Quarantine quarantine;
    private final StagedPrograms programs;
    private final BooleanSupplier isClosed;

    RowReads(ReadWorkers readers, Quarantine quarantine, StagedPrograms programs, BooleanSupplier isClosed) {
        this.programs = programs;
        this.readers = readers;
        this.quarantine = quarantine;
        this.isClosed = isClosed;
    }

    CompletionStage<Outcome<Row>> read(StorageState state, Requests.Read request) {
        long undone = programs.undone();
        return switch (state.find(request.key(), request.placement(), Vote.needed(request.isLocal()))) {
            case StorageState.NotTaken(Refusal refusal) -> CompletableFuture.completedFuture(Outcome.refused(refusal));
            case StorageState.Found found -> {
                Outcome<Row> cached = readNow(found, request, true);
                yield cached != null
                        ? exported(cached, undone, state, request)
                        : readers.answer(() -> {
                                    Outcome<Row> read = readNow(found, request, false);
                                    return read != null ? read : Outcome.<Row>refused(state.expired());
                                })
                                .thenCompose(read -> exported(read, undone, state, request));
            }
        };
    }

    /**
     * A repair would carry a part of a program to another replica, so such a row is read again when the program is
     * over.
     *
     * @param undone how many programs had been undone before the read
     */
    private CompletionStage<Outcome<Row>> exported(
            Outcome<Row> read, long undone, StorageState state, Requests.Read request) {
        StagedProgram program = programs.showing(request.key());
        if (!(read instanceof Outcome.Done) || (program == null && programs.undone() == undone)) {
            return CompletableFuture.completedFuture(read);
        } else if (program == null) {
            return read(state, request);
        }
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        program.await(() -> woken.complete(true));
        return woken.thenCompose(_ -> read(state, request));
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
