package io.dotkv.redis.tracking;

import io.dotkv.commands.Executed;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.RowListener.Notice;
import io.dotkv.storage.api.strict.Receipt;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The latest writes of one connection, for {@code NOLOOP}. A write that is not known here is only invalidated without
 * need. Any thread.
 */
final class OwnWrites {

    private static final int MAX_WRITES = 1_024;

    private final ByteBudget room;
    private final LinkedHashSet<Notice> writes = new LinkedHashSet<>();
    private boolean isClosed;

    OwnWrites(ByteBudget room) {
        this.room = room;
    }

    /** Takes note of any operation that the connection has done. */
    synchronized void note(Operation<?> operation, Object value) {
        if (operation instanceof RunCommands && value instanceof List<?> results) {
            for (Object result : results) {
                if (result instanceof Result.Done<?>(Executed executed) && executed.delta() != null) {
                    Delta delta = executed.delta();
                    Stream.concat(Stream.of(delta), delta.parts().stream())
                            .flatMap(part -> part.events().stream())
                            .limit(Notice.MAX_WRITES)
                            .forEach(event -> add(delta.key().bytes(), false, Notice.numberOf(event)));
                }
            }
        } else if (operation instanceof StrictOperation.Transact transact
                && value instanceof StrictOperation.Verdict verdict
                && verdict.status() == Receipt.Status.APPLIED) {
            transact.transaction().changes().forEach(change -> add(change.key(), true, verdict.version()));
        }
    }

    private void add(Bytes key, boolean isStrict, long number) {
        Notice write = new Notice(key, isStrict, List.of(number));
        if (!isClosed && writes.add(write)) {
            room.add(weightOf(write));
        }
        while (writes.size() > MAX_WRITES || (room.isExceeded() && !writes.isEmpty())) {
            room.release(weightOf(writes.removeFirst()));
        }
    }

    private static long weightOf(Notice write) {
        return 96 + write.sizeBytes();
    }

    /** Whether only own writes have caused a change. */
    synchronized boolean explain(Notice change) {
        return !change.writes().isEmpty()
                && change.writes().stream()
                        .allMatch(number ->
                                writes.contains(new Notice(change.key(), change.isStrict(), List.of(number))));
    }

    synchronized void close() {
        isClosed = true;
        writes.forEach(write -> room.release(weightOf(write)));
        writes.clear();
    }
}
