package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;

/**
 * The <i>span</i> of a share: the dots of its actor from its first addition to its own dot. The share holds all that
 * the actor has added to the counter by these dots, and nothing else. After a reset a new span begins.
 *
 * <pre>
 * share of one addition   the amount
 * share of several        byte 127, varint counter of the first addition, the amount
 * </pre>
 */
final class Spans {
    private Spans() {}

    /** Whether the payload of a share tells a first addition. */
    static boolean isIn(Bytes payload) {
        return payload.length() > 2 && payload.array()[0] == CancelLeaves.ESCAPE && payload.array()[1] != 0;
    }

    static Bytes with(long since, Bytes amount) {
        ByteWriter writer = new ByteWriter(1 + ByteWriter.varintBytes(since) + amount.length());
        writer.writeByte(CancelLeaves.ESCAPE);
        writer.writeVarint(since);
        writer.writeRaw(amount.array());
        return Bytes.wrap(writer.toByteArray());
    }

    /** The counter of the first addition of a share. */
    static long since(Leaf share) {
        try {
            return isIn(share.payload())
                    ? behindEscape(share.payload()).readVarint()
                    : share.dot().counter();
        } catch (MalformedException e) {
            return share.dot().counter();
        }
    }

    /** The payload of a share without its span. */
    static Bytes amountIn(Bytes payload) {
        if (!isIn(payload)) {
            return payload;
        }
        try {
            ByteReader reader = behindEscape(payload);
            reader.readVarint();
            return Bytes.wrap(reader.readRaw(reader.remaining()));
        } catch (MalformedException e) {
            return payload;
        }
    }

    private static ByteReader behindEscape(Bytes payload) throws MalformedException {
        ByteReader reader = new ByteReader(payload.array());
        reader.readByte();
        return reader;
    }
}
