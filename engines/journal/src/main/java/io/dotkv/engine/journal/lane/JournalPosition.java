package io.dotkv.engine.journal.lane;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The position up to which the engine behind has the writes of a journal. Each checkpoint stores it in that engine, as
 * 4 bytes for the number of journals and 8 for the position.
 *
 * <p>The engine writes one journal, number 0. A folder of the formats 3 to 5 can have several, each with the partitions
 * whose number leaves its number as the remainder. Journals count only while number 0 has a position.
 */
record JournalPosition(int journal, int journals, long position) {
    /** A journal's number is one byte of a key. */
    static final int MAX_JOURNALS = 256;

    private static final int PART = 1;
    private static final int BYTES = Integer.BYTES + Long.BYTES;

    static Optional<JournalPosition> find(View behind, int journal) {
        byte[] value = behind.get(keyOf(journal));
        if (value == null) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(value);
        if (value.length != BYTES || fields.getInt(0) <= journal || fields.getInt(0) > MAX_JOURNALS) {
            throw unusable(journal);
        }
        return Optional.of(new JournalPosition(journal, fields.getInt(), fields.getLong()));
    }

    static EngineException unusable(int journal) {
        return new EngineException("cannot tell how much of journal " + journal + " the data has. Move the node's data "
                + "folder away; it then fills an empty one from its peers");
    }

    static byte[] keyOf(int journal) {
        return RebuildKeys.recordOfEngine(PART, journal);
    }

    JournalPosition at(long other) {
        return new JournalPosition(journal, journals, other);
    }

    void addTo(Engine.Changes changes) {
        changes.put(
                keyOf(journal),
                ByteBuffer.allocate(BYTES).putInt(journals).putLong(position).array());
    }
}
