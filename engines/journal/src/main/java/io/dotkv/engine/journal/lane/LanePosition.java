package io.dotkv.engine.journal.lane;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Up to where the engine behind has the journal of a lane. It is stored there, with each checkpoint, as 4 bytes for the
 * number of lanes and 8 for the position. All lanes have one, or none has.
 */
record LanePosition(int lane, int lanes, long position) {
    /** A lane's number is one byte of a key. */
    static final int MAX_LANES = 256;

    private static final int PART = 1;
    private static final int BYTES = Integer.BYTES + Long.BYTES;

    static Optional<LanePosition> find(View behind, int lane) {
        byte[] value = behind.get(keyOf(lane));
        if (value == null) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(value);
        if (value.length != BYTES || fields.getInt(0) <= lane || fields.getInt(0) > MAX_LANES) {
            throw unusable(lane);
        }
        return Optional.of(new LanePosition(lane, fields.getInt(), fields.getLong()));
    }

    static EngineException unusable(int lane) {
        return new EngineException("cannot tell how much of journal " + lane + " the data has. Move the node's data "
                + "folder away; it then fills an empty one from its peers");
    }

    static byte[] keyOf(int lane) {
        return RebuildKeys.recordOfEngine(PART, lane);
    }

    void addTo(Engine.Changes changes) {
        changes.put(
                keyOf(lane),
                ByteBuffer.allocate(BYTES).putInt(lanes).putLong(position).array());
    }
}
