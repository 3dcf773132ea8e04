package io.dotkv.engine.journal.table;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A batch as the journal stores it, in a buffer that is used again and again. One thread.
 *
 * <pre>
 * 8 bytes: the size of the values that it deletes; then each entry:
 * 2 bytes kind (1 value, 2 deletion, 3 deletion of a range), 2 bytes length of the key, 4 bytes length of the rest,
 * the key, and the value or the end of the range
 * </pre>
 *
 * Numbers have their highest byte first.
 */
public final class EncodedBatch {
    static final int FIRST_ENTRY = 8;
    static final int HEADER_BYTES = 8;
    static final int VALUE = 1;
    static final int DELETION = 2;
    static final int RANGE_DELETION = 3;

    private static final int MAX_KEY_BYTES = 0xffff;
    private static final int FIRST_BYTES = 4096;

    /** A larger buffer serves one batch. */
    private static final int KEPT_BYTES = 1 << 20;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final Encoder encoder = new Encoder();
    private byte[] bytes;
    private int length;

    public EncodedBatch() {
        this(new byte[FIRST_BYTES], 0);
    }

    private EncodedBatch(byte[] bytes, int length) {
        this.bytes = bytes;
        this.length = length;
    }

    public EncodedBatch copy() {
        return new EncodedBatch(Arrays.copyOf(bytes, length), length);
    }

    /** Replaces its content. */
    public void encode(Engine.Batch batch) {
        LONGS.set(bytes, 0, batch.freedBytes());
        length = FIRST_ENTRY;
        // At once: growing behind a large row would copy that.
        makeRoom(batch.sizeBytes());
        batch.applyTo(encoder);
    }

    /** Replaces its content by one batch with the changes of these, in their order. */
    public void join(List<EncodedBatch> batches) {
        long freedBytes = 0;
        length = FIRST_ENTRY;
        for (EncodedBatch batch : batches) {
            int entryBytes = batch.length - FIRST_ENTRY;
            makeRoom(entryBytes);
            System.arraycopy(batch.bytes, FIRST_ENTRY, bytes, length, entryBytes);
            length += entryBytes;
            freedBytes += batch.freedBytes();
        }
        LONGS.set(bytes, 0, freedBytes);
    }

    /** Replaces its content by what {@link #content} once was. */
    public void load(MemorySegment content) {
        length = 0;
        makeRoom(content.byteSize());
        length = (int) content.byteSize();
        MemorySegment.copy(content, ValueLayout.JAVA_BYTE, 0, bytes, 0, length);
    }

    /** Drops the entries of the partitions with these numbers. */
    public void dropPartitions(IntPredicate isDropped) {
        int kept = FIRST_ENTRY;
        for (int at = FIRST_ENTRY; at < length; ) {
            long header = longAt(bytes, at);
            int size = HEADER_BYTES + keyLengthOf(header) + valueLengthOf(header);
            int prefix = RebuildKeys.prefixOf(bytes, at + HEADER_BYTES, keyLengthOf(header));
            if (!RebuildKeys.isOfPartition(prefix) || !isDropped.test(prefix >>> Byte.SIZE)) {
                System.arraycopy(bytes, at, bytes, kept, size);
                kept += size;
            }
            at += size;
        }
        length = kept;
    }

    /** Valid until the content is replaced. */
    public MemorySegment content() {
        return MemorySegment.ofArray(bytes).asSlice(0, length);
    }

    /** Drops its content. */
    public void clear() {
        length = 0;
        if (bytes.length > KEPT_BYTES) {
            bytes = new byte[FIRST_BYTES];
        }
    }

    byte[] bytes() {
        return bytes;
    }

    /** The size of its {@link #content}, in bytes. */
    public int length() {
        return length;
    }

    long freedBytes() {
        return longAt(bytes, 0);
    }

    static long longAt(byte[] bytes, int offset) {
        return (long) LONGS.get(bytes, offset);
    }

    static int kindOf(long header) {
        return (int) (header >>> 48);
    }

    static int keyLengthOf(long header) {
        return (int) (header >>> 32) & MAX_KEY_BYTES;
    }

    static int valueLengthOf(long header) {
        return (int) header;
    }

    private void makeRoom(long more) {
        if (length + more > bytes.length) {
            // In steps that are small beside a large row, since the heap holds that several times already.
            bytes = Arrays.copyOf(bytes, Math.toIntExact(length + more + length / 2));
        }
    }

    private final class Encoder implements Engine.Changes {
        private static final byte[] NOTHING = {};

        @Override
        public void put(byte[] key, byte[] value) {
            add(VALUE, key, value);
        }

        @Override
        public void delete(byte[] key) {
            add(DELETION, key, NOTHING);
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            if (Arrays.compareUnsigned(from, to) < 0) {
                add(RANGE_DELETION, from, to);
            }
        }

        private void add(long kind, byte[] key, byte[] value) {
            if (key.length > MAX_KEY_BYTES) {
                throw new EngineException("a key has " + key.length + " bytes, and the limit is " + MAX_KEY_BYTES);
            }
            makeRoom((long) HEADER_BYTES + key.length + value.length);
            LONGS.set(bytes, length, kind << 48 | (long) key.length << 32 | value.length);
            System.arraycopy(key, 0, bytes, length + HEADER_BYTES, key.length);
            System.arraycopy(value, 0, bytes, length + HEADER_BYTES + key.length, value.length);
            length += HEADER_BYTES + key.length + value.length;
        }
    }
}
