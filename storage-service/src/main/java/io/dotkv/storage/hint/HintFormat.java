package io.dotkv.storage.hint;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.rules.RuleState;
import io.dotkv.storage.api.HintPage.Hint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Where hints lie in the engine, and how they are encoded.
 *
 * <pre>
 * key    2 bytes partition 65,535, byte 254, 4 bytes node, 8 bytes id
 * value  after the first generation of layouts, byte 3 and varint placement;
 *        byte version, in version 2 the facts of the attempt, bytes key, bytes request id,
 *        bytes row (the leaves and the context),
 *        varint events, per event: varint node, varint boot, varint counter; if the write has a record in the history,
 *        bytes key and bytes row of that; 4 bytes CRC-32C of all before
 * </pre>
 */
final class HintFormat {
    private static final int VERSION = 1;
    private static final int RANKED_VERSION = 2;
    private static final int PLACED = 3;
    private static final byte[] PLACE = {(byte) 0xff, (byte) 0xff, (byte) 0xfe};
    private static final int NODE_AT = PLACE.length;
    private static final int ID_AT = NODE_AT + Integer.BYTES;

    private HintFormat() {}

    static byte[] key(int node, long id) {
        return ByteBuffer.allocate(ID_AT + Long.BYTES)
                .put(PLACE)
                .putInt(node)
                .putLong(id)
                .array();
    }

    static byte[] start() {
        return PLACE.clone();
    }

    static byte[] end() {
        byte[] end = PLACE.clone();
        end[end.length - 1]++;
        return end;
    }

    static int nodeOf(byte[] key) {
        return ByteBuffer.wrap(key).getInt(NODE_AT);
    }

    static long idOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(ID_AT);
    }

    static byte[] encode(Delta delta, String requestId, long placement) {
        ByteWriter writer = new ByteWriter((int) Math.min(1 << 20, delta.weightBytes() + 64));
        if (RuleState.generationOf(placement) > 0) {
            writer.writeByte(PLACED);
            writer.writeVarint(placement);
        }
        writer.writeByte(delta.attempt() == null ? VERSION : RANKED_VERSION);
        if (delta.attempt() != null) {
            AttemptEncoding.write(writer, delta.attempt());
        }
        writer.writeBytes(delta.key().bytes());
        writer.writeBytes(Bytes.utf8(requestId));
        writer.writeBytes(Bytes.wrap(Encoding.encodeRow(new Row(delta.leaves(), delta.context()))));
        writer.writeVarint(delta.events().size());
        delta.events().forEach(event -> Encoding.writeDot(writer, event));
        delta.history().ifPresent(record -> {
            writer.writeBytes(record.key().bytes());
            writer.writeBytes(Bytes.wrap(Encoding.encodeRow(new Row(record.leaves(), record.context()))));
        });
        writer.writeChecksum();
        return writer.toByteArray();
    }

    static Hint decode(byte[] key, byte[] value) throws MalformedException {
        ByteReader reader = ByteReader.checked(value);
        int version = reader.readByte();
        long placement = 0;
        if (version == PLACED) {
            placement = reader.readVarint();
            version = reader.readByte();
        }
        if (version != VERSION && version != RANKED_VERSION) {
            throw new MalformedException("a hint of unknown version " + version);
        }
        try {
            AttemptFacts facts = version == VERSION ? null : AttemptEncoding.read(reader);
            Key written = new Key(reader.readBytes());
            String requestId = new String(reader.readBytes().array(), StandardCharsets.UTF_8);
            Row row = Encoding.decodeRow(reader.readBytes().array());
            int count = reader.readSize(reader.remaining());
            List<Dot> events = new ArrayList<>(count);
            for (int index = 0; index < count; index++) {
                events.add(Encoding.readDot(reader));
            }
            Delta delta = new Delta(written, row.leaves(), row.context(), events).withAttempt(facts);
            if (reader.remaining() > 0) {
                Key recordKey = new Key(reader.readBytes());
                Row record = Encoding.decodeRow(reader.readBytes().array());
                delta = delta.withHistory(new Delta(recordKey, record.leaves(), record.context(), List.of()));
            }
            reader.expectEnd();
            return new Hint(idOf(key), nodeOf(key), delta, requestId, placement);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    /** The key behind all hints for a node. */
    static byte[] endOf(int node) {
        byte[] end = Arrays.copyOf(key(node, -1), ID_AT + Long.BYTES + 1);
        end[end.length - 1] = 1;
        return end;
    }
}
