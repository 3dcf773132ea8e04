package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.EngineException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a replica as they were before one segment of a large program, and the events of that segment.
 *
 * <pre>
 * dot set of the events; varint rows, for each: bytes key, bytes row; 4 bytes CRC-32C of all before
 * </pre>
 */
record UndoSegment(SequencedMap<Key, Row> rows, DotSet events) {

    byte[] encode() {
        ByteWriter writer = new ByteWriter(64 * rows.size());
        Encoding.writeDotSet(writer, events);
        writer.writeVarint(rows.size());
        rows.forEach((key, row) -> {
            writer.writeBytes(key.bytes());
            writer.writeBytes(Bytes.wrap(Encoding.encodeRow(row)));
        });
        writer.writeChecksum();
        return writer.toByteArray();
    }

    static UndoSegment decode(byte @Nullable [] encoded) {
        if (encoded == null) {
            throw new EngineException("a segment of the rollback log is missing");
        }
        try {
            ByteReader reader = ByteReader.checked(encoded);
            UndoSegment segment = new UndoSegment(new LinkedHashMap<>(), Encoding.readDotSet(reader));
            for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
                segment.rows.put(
                        new Key(reader.readBytes()),
                        Encoding.decodeRow(reader.readBytes().array()));
            }
            return segment;
        } catch (MalformedException e) {
            throw new EngineException("a segment of the rollback log is damaged: " + e.getMessage(), e);
        }
    }
}
