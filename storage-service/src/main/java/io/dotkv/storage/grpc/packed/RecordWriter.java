package io.dotkv.storage.grpc.packed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes rows and deltas into one {@link PackedRecord}.
 *
 * <pre>
 * row    leaves, dot set context
 * delta  bytes key, leaves, dot set context, varint events, the events as dots; byte 0, or byte 1 and the delta of the history
 * leaves varint count; for each: byte flags, dot, bytes path, 8 bytes time, then as the flags say: bytes payload;
 *        varint expiry; dot and 8 bytes time of the renewal; varint code of the role
 * </pre>
 */
final class RecordWriter {
    /** The payload is the next value of the record. */
    static final int BESIDE = 1;

    /** The payload is that which the caller holds for the dot. */
    static final int HELD = 2;

    static final int EXPIRES = 4;
    static final int RENEWED = 8;
    static final int HAS_ROLE = 16;

    /** A shorter payload is cheaper to copy into the body than to keep beside it. */
    private static final int MIN_BESIDE_BYTES = 64;

    final ByteWriter body;
    private final List<Bytes> values = new ArrayList<>(0);

    RecordWriter(int expectedBytes) {
        body = new ByteWriter(expectedBytes);
    }

    PackedRecord finish(long id) {
        return new PackedRecord(id, Bytes.wrap(body.toByteArray()), values);
    }

    void write(Row row, HeldValues held) {
        write(row.leaves(), held);
        Encoding.writeDotSet(body, row.context());
    }

    void write(Delta delta) {
        body.writeBytes(delta.key().bytes());
        write(delta.leaves(), HeldValues.NONE);
        Encoding.writeDotSet(body, delta.context());
        body.writeVarint(delta.events().size());
        for (int index = 0; index < delta.events().size(); index++) {
            Encoding.writeDot(body, delta.events().get(index));
        }
        body.writeByte(delta.history().isPresent() ? 1 : 0);
        if (delta.history().isPresent()) {
            write(delta.history().get());
        }
    }

    private void write(List<Leaf> leaves, HeldValues held) {
        body.writeVarint(leaves.size());
        for (int index = 0; index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            write(leaf, held.hasPayloadOf(leaf) ? HELD : leaf.payload().length() >= MIN_BESIDE_BYTES ? BESIDE : 0);
        }
    }

    private void write(Leaf leaf, int where) {
        Renewal renewal = leaf.renewal();
        body.writeByte(where
                | (leaf.expiresMillis() == 0 ? 0 : EXPIRES)
                | (renewal == null ? 0 : RENEWED)
                | (leaf.role().isOwn() ? 0 : HAS_ROLE));
        Encoding.writeDot(body, leaf.dot());
        body.writeBytes(leaf.path());
        body.writeLong(leaf.time().packed());
        if (where == BESIDE) {
            values.add(leaf.payload());
        } else if (where != HELD) {
            body.writeBytes(leaf.payload());
        }
        if (leaf.expiresMillis() != 0) {
            body.writeVarint(leaf.expiresMillis());
        }
        if (renewal != null) {
            Encoding.writeDot(body, renewal.dot());
            body.writeLong(renewal.time().packed());
        }
        if (!leaf.role().isOwn()) {
            body.writeVarint(leaf.role().code());
        }
    }
}
