package io.dotkv.storage.api;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteWriter;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a write for retries: a 128-bit hash of its request id and key. The same request id with another key
 * identifies another write.
 */
public record WriteId(long firstHalf, long secondHalf) {
    /**
     * Is sent in place of the request id of a write that nobody retries. An empty id cannot serve for that, because it
     * tells the receiver that the delta is a repair.
     */
    public static final String WITHOUT_NAME = "\0";

    public static final int BYTES = 16;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    /** The request id to send with the delta of a write. The argument is empty for a write without an id. */
    public static String toSend(String requestId) {
        return requestId.isEmpty() ? WITHOUT_NAME : requestId;
    }

    /** The write id of a request for a key, or null when the request has no id: such a request is never a retry. */
    public static @Nullable WriteId of(String requestId, Key key) {
        if (requestId.isEmpty()) {
            return null;
        }
        int idBytes = Character.BYTES * requestId.length();
        byte[] hashed = endingWith(key, Integer.BYTES + idBytes);
        INTS.set(hashed, 0, requestId.length());
        for (int index = 0; index < requestId.length(); index++) {
            CHARS.set(hashed, Integer.BYTES + Character.BYTES * index, requestId.charAt(index));
        }
        return hashOf(hashed);
    }

    /**
     * Hashes a request id together with the <i>shape</i> of a delta: for each event, the path (the place in the key) of
     * the leaf that the event writes, if any. The result is used like a request id. So two attempts get the same id
     * only if they write the same places. Empty for an empty request id.
     */
    public static String ofShape(String requestId, Delta delta) {
        return ofShape(requestId, delta, delta.events());
    }

    /**
     * The write id for the change that a write makes in an element row or a control row. An addition to a counter first
     * removes the deleted leaves that its replica still has, which differ between replicas. That removal is left out of
     * the hash, so that all attempts have the same write id.
     */
    public static @Nullable WriteId ofPart(String requestId, Delta part) {
        AttemptFacts facts = part.attempt();
        // Only the first facts.steps() events are the write itself. Later events add removal marks and cancels, which
        // differ from replica to replica.
        List<Dot> steps = facts == null
                ? part.events()
                : part.events().subList(0, Math.min(facts.steps(), part.events().size()));
        List<Dot> events = facts == null || facts.amounts().isEmpty()
                ? steps
                : steps.stream().filter(Row.dotsOf(part.leaves())::contains).toList();
        return events.isEmpty() ? null : of(ofShape(requestId, part, events), part.key());
    }

    private static String ofShape(String requestId, Delta delta, List<Dot> events) {
        if (requestId.isEmpty()) {
            return "";
        }
        ByteWriter shape = new ByteWriter(128);
        shape.writeBytes(Bytes.utf8(requestId));
        Row row = new Row(delta.leaves(), DotSet.EMPTY);
        for (Dot event : events) {
            Optional<Leaf> leaf = row.leaf(event);
            shape.writeByte(leaf.isPresent() ? 1 : 0);
            leaf.ifPresent(made -> shape.writeBytes(made.path()));
        }
        return HexFormat.of().formatHex(hashOf(shape.toByteArray()).encode());
    }

    private static byte[] endingWith(Key key, int bytesBefore) {
        byte[] bytes = new byte[bytesBefore + key.bytes().length()];
        System.arraycopy(key.bytes().array(), 0, bytes, bytesBefore, key.bytes().length());
        return bytes;
    }

    private static WriteId hashOf(byte[] bytes) {
        Murmur3 hash = Murmur3.of(bytes);
        return new WriteId(Long.reverseBytes(hash.first()), Long.reverseBytes(hash.second()));
    }

    /** Decodes the first {@link #BYTES} bytes. */
    public static WriteId decode(byte[] encoded) {
        ByteBuffer halves = ByteBuffer.wrap(encoded);
        return new WriteId(halves.getLong(), halves.getLong());
    }

    public byte[] encode() {
        return encodeTo(ByteBuffer.allocate(BYTES)).array();
    }

    public ByteBuffer encodeTo(ByteBuffer buffer) {
        return buffer.putLong(firstHalf).putLong(secondHalf);
    }
}
