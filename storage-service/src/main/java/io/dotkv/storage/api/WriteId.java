package io.dotkv.storage.api;

import io.dotkv.kernel.Actor;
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
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a write for retries: a 128-bit hash of its request id and key. The same id for another key is another
 * write.
 */
public record WriteId(long firstHalf, long secondHalf) {
    /** How many bytes its encoding has. */
    public static final int BYTES = 16;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    /** The name of a request for a key, or null when the request has no id: it is then never a retry. */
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
     * The request id for one row of a write whose attempts may do different things. Attempts are compared step by step,
     * so only those that write the same paths share an id. Empty for an empty id.
     */
    public static String ofShape(String requestId, Delta delta) {
        if (requestId.isEmpty()) {
            return "";
        }
        ByteWriter shape = new ByteWriter(128);
        shape.writeBytes(Bytes.utf8(requestId));
        Row row = new Row(delta.leaves(), DotSet.EMPTY);
        for (Dot event : delta.events()) {
            Optional<Leaf> leaf = row.leaf(event);
            shape.writeByte(leaf.isPresent() ? 1 : 0);
            leaf.ifPresent(made -> shape.writeBytes(made.path()));
        }
        return HexFormat.of().formatHex(hashOf(shape.toByteArray()).encode());
    }

    /** A name that no request has: of the last reset of a counter. */
    public static WriteId ofReset(Key key, Bytes path) {
        byte[] hashed = endingWith(key, 2 * Integer.BYTES + path.length());
        ByteBuffer.wrap(hashed)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(-1)
                .putInt(path.length())
                .put(path.array());
        return hashOf(hashed);
    }

    /** A name that no request has: of the first event that removes an actor's attempt of this write as superseded. */
    public WriteId ofRemoval(Actor actor) {
        ByteBuffer hashed =
                ByteBuffer.allocate(Integer.BYTES + BYTES + 2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return hashOf(encodeTo(hashed.putInt(-2))
                .putLong(actor.node())
                .putLong(actor.boot())
                .array());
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

    /** Of so many bytes at least. */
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
