package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;

/**
 * What the copy of a key has read. A move deletes only this of its source.
 *
 * @param events the writes that the replica had applied
 * @param hasElementRows whether the copy has read element rows. A replica can have such rows before their head, and
 *     does not show them then
 * @param shares those in the row of the key, in ascending order of dot. A later version can replace one before the move
 *     deletes it
 */
public record CopyContext(DotSet events, boolean hasElementRows, List<Leaf> shares) {
    /** Covers nothing. */
    public static final CopyContext NONE = new CopyContext(DotSet.EMPTY, false, List.of());

    /** The context of a copy whose pages were read with this context and with the other. */
    public CopyContext intersect(CopyContext other) {
        return new CopyContext(
                events.intersect(other.events),
                hasElementRows && other.hasElementRows,
                other.shares.stream().filter(shares::contains).toList());
    }

    /** The result is never empty. */
    public Bytes encode() {
        ByteWriter writer = new ByteWriter(32);
        writer.writeByte(hasElementRows ? 1 : 0);
        Encoding.writeDotSet(writer, events);
        if (!shares.isEmpty()) {
            writer.writeRaw(Encoding.encodeRow(new Row(shares, DotSet.EMPTY)));
        }
        return Bytes.wrap(writer.toByteArray());
    }

    public static CopyContext decode(Bytes encoded) throws MalformedException {
        ByteReader reader = new ByteReader(encoded.array());
        boolean hasElementRows = reader.readByte() != 0;
        DotSet events = Encoding.readDotSet(reader);
        List<Leaf> shares = reader.remaining() == 0
                ? List.of()
                : Encoding.decodeRow(reader.readRaw(reader.remaining())).leaves();
        return new CopyContext(events, hasElementRows, shares);
    }
}
