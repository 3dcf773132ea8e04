package io.dotkv.storage.grpc.packed;

import static io.dotkv.storage.grpc.packed.RecordWriter.BESIDE;
import static io.dotkv.storage.grpc.packed.RecordWriter.EXPIRES;
import static io.dotkv.storage.grpc.packed.RecordWriter.HAS_ROLE;
import static io.dotkv.storage.grpc.packed.RecordWriter.HELD;
import static io.dotkv.storage.grpc.packed.RecordWriter.RENEWED;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import java.util.Optional;

/**
 * Reads what {@link RecordWriter} wrote. It allocates in proportion to the record. Values that refuse what they are
 * made of throw {@link IllegalArgumentException}.
 */
final class RecordReader {
    private static final int MIN_DOT_BYTES = 3;
    private static final int MIN_LEAF_BYTES = MIN_DOT_BYTES + 10;

    final ByteReader body;
    private final List<Bytes> values;
    private int taken;

    RecordReader(PackedRecord record) {
        body = new ByteReader(record.body().array());
        values = record.values();
    }

    void expectEnd() throws MalformedException {
        body.expectEnd();
        if (taken != values.size()) {
            throw new MalformedException("there are values that belong to no leaf");
        }
    }

    /** A row as a replica exports it: its context covers its leaves. */
    Row row(Row held) throws MalformedException {
        List<Leaf> leaves = leaves(held);
        DotSet context = Encoding.readDotSet(body);
        for (int index = 0; index < leaves.size(); index++) {
            if (!context.contains(leaves.get(index).dot())) {
                throw new MalformedException("the context of a row does not cover its leaf "
                        + leaves.get(index).dot());
            }
        }
        return new Row(leaves, context);
    }

    Delta delta() throws MalformedException {
        return delta(true);
    }

    private Delta delta(boolean mayHaveHistory) throws MalformedException {
        Key key = new Key(body.readBytes());
        List<Leaf> leaves = leaves(Row.EMPTY);
        DotSet context = Encoding.readDotSet(body);
        Dot[] events = new Dot[body.readSize(body.remaining() / MIN_DOT_BYTES)];
        for (int index = 0; index < events.length; index++) {
            events[index] = Encoding.readDot(body);
        }
        boolean hasHistory = body.readSize(1) == 1;
        if (hasHistory && !mayHaveHistory) {
            throw new MalformedException("the record of a write in a history has no record of its own");
        }
        return new Delta(
                key, leaves, context, List.of(events), hasHistory ? Optional.of(delta(false)) : Optional.empty());
    }

    private List<Leaf> leaves(Row held) throws MalformedException {
        Leaf[] leaves = new Leaf[body.readSize(body.remaining() / MIN_LEAF_BYTES)];
        for (int index = 0; index < leaves.length; index++) {
            leaves[index] = leaf(held);
        }
        return List.of(leaves);
    }

    private Leaf leaf(Row held) throws MalformedException {
        int flags = body.readByte();
        Dot dot = Encoding.readDot(body);
        Bytes path = body.readBytes();
        HybridTime time = new HybridTime(body.readLong());
        Bytes payload = switch (flags & ~(EXPIRES | RENEWED | HAS_ROLE)) {
            case 0 -> body.readBytes();
            case BESIDE -> nextValue();
            case HELD -> heldPayload(held, dot);
            default -> throw new MalformedException("a leaf has the unknown flags " + flags);
        };
        long expiresMillis = (flags & EXPIRES) == 0 ? 0 : body.readVarint();
        Renewal renewal =
                (flags & RENEWED) == 0 ? null : new Renewal(Encoding.readDot(body), new HybridTime(body.readLong()));
        ExpiryRole role = ExpiryRole.of((flags & HAS_ROLE) == 0 ? 0 : body.readVarint());
        return new Leaf(dot, path, time, payload, expiresMillis, renewal, role);
    }

    private Bytes nextValue() throws MalformedException {
        if (taken == values.size()) {
            throw new MalformedException("the value of a leaf is missing");
        }
        return values.get(taken++);
    }

    private static Bytes heldPayload(Row held, Dot dot) throws MalformedException {
        Optional<Leaf> leaf = held.leaf(dot);
        if (leaf.isEmpty()) {
            throw new MalformedException(
                    "the value of leaf " + dot + " is left out, and the receiver does not hold it");
        }
        return leaf.get().payload();
    }
}
