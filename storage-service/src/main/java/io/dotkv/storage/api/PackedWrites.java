package io.dotkv.storage.api;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a program or a pipeline, which a replica stores in one batch. The encoded form travels between nodes,
 * and is stored until a second replica has the program.
 *
 * <pre>
 * all    byte 1, varint count; for each: bytes request id, delta, varint parts, each part as a delta;
 *        4 bytes CRC-32C of all before
 * delta  byte flags, bytes key, bytes row (the leaves and the context), varint events, the events as dots; then as the
 *        flags say: the facts of the attempt; the delta of the history
 * </pre>
 *
 * <p>Immutable.
 */
public final class PackedWrites {
    private static final int VERSION = 1;
    private static final int HAS_ATTEMPT = 1;
    private static final int HAS_HISTORY = 2;
    private static final int FRAME_BYTES = 64;

    /**
     * The most writes that become one delta. A replica takes the element rows of a delta before the row of their key,
     * so its clock has a gap for each joined write meanwhile, and each change of a clock copies all its gaps.
     */
    private static final int MAX_JOINED = 64;

    private final List<Write> writes;
    private final long weightBytes;
    private volatile @Nullable Bytes encoded;

    /** @param requestId as that of an {@link Requests.Apply} */
    public record Write(Delta delta, String requestId) {
        private boolean mayBeJoined() {
            return requestId.isEmpty()
                    && delta.history().isEmpty()
                    && delta.parts().stream().allMatch(part -> part.history().isEmpty());
        }
    }

    /** @param writes at least one, in the order in which they were made */
    public PackedWrites(List<Write> writes) {
        long bytes = 0;
        for (Write write : writes) {
            bytes += write.delta.weightBytes();
        }
        this.writes = List.copyOf(writes);
        this.weightBytes = bytes;
    }

    /** Joins the writes of each key that have neither a name nor a record in the history. */
    public static PackedWrites joining(List<Write> writes) {
        List<List<Write>> groups = new ArrayList<>(writes.size());
        Map<Key, List<Write>> byKey = HashMap.newHashMap(writes.size());
        for (Write write : writes) {
            List<Write> group = byKey.remove(write.delta.key());
            if (group == null
                    || group.size() == MAX_JOINED
                    || !write.mayBeJoined()
                    || !group.getLast().mayBeJoined()) {
                group = new ArrayList<>(1);
                groups.add(group);
            }
            group.add(write);
            byKey.put(write.delta.key(), group);
        }
        return new PackedWrites(Lists.transform(groups, PackedWrites::join));
    }

    /**
     * Joins the writes of one key. Control rows come first among the parts, because an index has less work if it gets a
     * clear mark before the elements.
     */
    private static Write join(List<Write> ofKey) {
        if (ofKey.size() == 1) {
            return ofKey.getFirst();
        }
        LinkedHashMap<Key, List<Delta>> byRow = new LinkedHashMap<>();
        for (Write write : ofKey) {
            write.delta
                    .parts()
                    .forEach(part -> byRow.computeIfAbsent(part.key(), _ -> new ArrayList<>(1))
                            .add(part));
        }
        List<Delta> parts = new ArrayList<>(byRow.size());
        byRow.forEach((_, ofRow) -> parts.add(joinRow(ofRow)));
        parts.sort(Comparator.comparing(part -> !isControl(part.key())));
        return new Write(joinRow(Lists.transform(ofKey, Write::delta)).withParts(parts), "");
    }

    private static boolean isControl(Key row) {
        ElementRows collection = ElementRows.of(row);
        return collection != null && collection.isControl(row);
    }

    private static Delta joinRow(List<Delta> deltas) {
        Row joined = Row.EMPTY;
        List<Dot> events = new ArrayList<>(deltas.size());
        for (Delta delta : deltas) {
            joined = joined.join(new Row(delta.leaves(), delta.context()));
            events.addAll(delta.events());
        }
        return new Delta(deltas.getFirst().key(), joined.leaves(), joined.context(), events);
    }

    public List<Key> keys() {
        return Lists.transform(writes, write -> write.delta.key());
    }

    public List<Write> all() {
        return writes;
    }

    public Write first() {
        return writes.getFirst();
    }

    /** About how much memory it holds. */
    public long weightBytes() {
        return weightBytes;
    }

    /** The calls to all replicas share the result. */
    public Bytes encode() {
        Bytes known = encoded;
        if (known == null) {
            ByteWriter writer = new ByteWriter(Ints.saturatedCast(weightBytes + (long) FRAME_BYTES * writes.size()));
            writer.writeByte(VERSION);
            writer.writeVarint(writes.size());
            for (Write write : writes) {
                writer.writeBytes(Bytes.utf8(write.requestId));
                write(writer, write.delta);
                writer.writeVarint(write.delta.parts().size());
                write.delta.parts().forEach(part -> write(writer, part));
            }
            writer.writeChecksum();
            known = Bytes.wrap(writer.toByteArray());
            encoded = known;
        }
        return known;
    }

    private static void write(ByteWriter writer, Delta delta) {
        writer.writeByte(
                (delta.attempt() == null ? 0 : HAS_ATTEMPT) | (delta.history().isEmpty() ? 0 : HAS_HISTORY));
        writer.writeBytes(delta.key().bytes());
        writer.writeBytes(Bytes.wrap(Encoding.encodeRow(new Row(delta.leaves(), delta.context()))));
        writer.writeVarint(delta.events().size());
        delta.events().forEach(event -> Encoding.writeDot(writer, event));
        if (delta.attempt() != null) {
            AttemptEncoding.write(writer, delta.attempt());
        }
        delta.history().ifPresent(record -> write(writer, record));
    }

    public static PackedWrites decode(Bytes encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded.array());
        int version = reader.readByte();
        int count = reader.readSize(reader.remaining());
        if (version != VERSION || count == 0) {
            throw new MalformedException(count + " packed writes of version " + version);
        }
        List<Write> writes = new ArrayList<>();
        try {
            while (writes.size() < count) {
                writes.add(readWrite(reader));
            }
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
        reader.expectEnd();
        return new PackedWrites(writes);
    }

    private static Write readWrite(ByteReader reader) throws MalformedException {
        String requestId = new String(reader.readBytes().array(), StandardCharsets.UTF_8);
        Delta delta = readDelta(reader, HAS_ATTEMPT | HAS_HISTORY);
        if (delta.events().isEmpty()) {
            throw new MalformedException("a packed write has no event");
        }
        List<Delta> parts = new ArrayList<>(0);
        for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
            parts.add(readDelta(reader, HAS_ATTEMPT | HAS_HISTORY));
        }
        return new Write(delta.withParts(parts), requestId);
    }

    private static Delta readDelta(ByteReader reader, int possibleFlags) throws MalformedException {
        int flags = reader.readByte();
        if ((flags & ~possibleFlags) != 0) {
            throw new MalformedException("a delta has the unexpected flags " + flags);
        }
        Key key = new Key(reader.readBytes());
        Row row = Encoding.decodeRow(reader.readBytes().array());
        List<Dot> events = new ArrayList<>(1);
        for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
            events.add(Encoding.readDot(reader));
        }
        AttemptFacts facts = (flags & HAS_ATTEMPT) == 0 ? null : AttemptEncoding.read(reader);
        Optional<Delta> history = (flags & HAS_HISTORY) == 0 ? Optional.empty() : Optional.of(readDelta(reader, 0));
        return new Delta(key, row.leaves(), row.context(), events, history, List.of(), facts);
    }
}
