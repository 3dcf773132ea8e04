package io.dotkv.storage.replica.store;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.EngineException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the log tells of an event. Its value in the engine has the name, the facts and the key, in this order. Its
 * {@linkplain EngineKeys place} says which of the first two are there.
 *
 * @param name by which the event was asked for, if by any
 * @param facts those of the attempt that begins with the event, if one does
 */
public record LogRecord(
        Key key, Optional<WriteId> name, @Nullable AttemptFacts facts) {
    /** The value of a record with a name. */
    public static byte[] encode(Key key, WriteId name, @Nullable AttemptFacts facts) {
        ByteWriter writer = new ByteWriter(WriteId.BYTES
                + (facts == null ? 0 : (int) facts.sizeBytes())
                + key.bytes().length());
        writer.writeLong(name.firstHalf());
        writer.writeLong(name.secondHalf());
        if (facts != null) {
            AttemptEncoding.write(writer, facts);
        }
        writer.writeRaw(key.bytes().array());
        return writer.toByteArray();
    }

    public static LogRecord decode(byte[] place, byte[] value) {
        try {
            ByteReader reader = new ByteReader(value);
            WriteId name = EngineKeys.isNamed(place) ? new WriteId(reader.readLong(), reader.readLong()) : null;
            AttemptFacts facts = EngineKeys.hasFacts(place) ? AttemptEncoding.read(reader) : null;
            return new LogRecord(
                    new Key(Bytes.wrap(reader.readRaw(reader.remaining()))), Optional.ofNullable(name), facts);
        } catch (MalformedException e) {
            throw new EngineException("the log record of an event is damaged: " + e.getMessage(), e);
        }
    }
}
