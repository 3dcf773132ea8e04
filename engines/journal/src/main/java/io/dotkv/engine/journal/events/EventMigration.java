package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves log records and records of request ids out of an engine that was used without event files. Each piece is
 * deleted there by the batch that commits it here, so the next start goes on where a crash has ended this one.
 */
final class EventMigration {
    private static final Logger LOG = LoggerFactory.getLogger(EventMigration.class);

    /** A piece has so many blocks: 4 MiB. */
    private static final int PIECE_BLOCKS = 1024;

    private final Engine behind;
    private final EventWriter writer;
    private final long pieceBytes;
    private final List<Runnable> reclaims = new ArrayList<>();
    private Engine.Batch deletions = new Engine.Batch();
    private long openBytes;
    private long moved;

    EventMigration(Engine behind, EventWriter writer, EventSettings settings) {
        this.behind = behind;
        this.writer = writer;
        this.pieceBytes = Math.min((long) PIECE_BLOCKS * settings.blockBytes(), settings.fullEntries());
    }

    /** The partitions of which an engine has anything. */
    static BitSet partitionsOf(View view) {
        BitSet partitions = new BitSet();
        try (Cursor cursor = view.scan(new byte[0], RebuildKeys.startOfStorage())) {
            for (boolean isFound = cursor.next(); isFound; ) {
                int partition = EventKind.partitionOf(cursor.key());
                partitions.set(partition);
                int next = partition + 1;
                isFound =
                        next < PartitionId.MAX_PARTITIONS && cursor.seek(new byte[] {(byte) (next >> 8), (byte) next});
            }
        }
        return partitions;
    }

    void run() {
        partitionsOf(behind).stream().forEach(partition -> {
            for (EventKind kind : EventKind.values()) {
                move(kind.start(partition), kind.end(partition));
            }
        });
        writer.setMigrated();
        endPiece();
        if (moved > 0) {
            LOG.info("Moved {} log records and records of request ids into event files.", moved);
        }
    }

    private void move(byte[] start, byte[] end) {
        long before = moved;
        for (byte[] from = start; compareUnsigned(from, end) < 0; ) {
            from = movePiece(from, end);
            if (openBytes >= pieceBytes) {
                endPiece();
            }
        }
        if (moved > before) {
            reclaims.add(() -> behind.reclaim(start, end));
        }
    }

    /** Returns where it has stopped. */
    private byte[] movePiece(byte[] from, byte[] end) {
        byte[] last = null;
        try (Cursor cursor = behind.scan(from, end)) {
            while (openBytes < pieceBytes && cursor.next()) {
                last = cursor.key();
                byte[] value = cursor.value();
                writer.put(last, value);
                openBytes += last.length + value.length;
                moved++;
            }
        }
        if (last == null) {
            return end;
        }
        byte[] to = openBytes < pieceBytes ? end : RunSet.after(last);
        deletions.deleteRange(from, to);
        return to;
    }

    private void endPiece() {
        writer.endBatch(behind, deletions);
        deletions = new Engine.Batch();
        openBytes = 0;
        reclaims.forEach(Runnable::run);
        reclaims.clear();
    }
}
