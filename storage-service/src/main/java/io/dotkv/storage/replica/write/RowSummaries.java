package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the {@linkplain RowSummary summaries} of the rows that a replica has written last. Every row that goes to
 * the engine passes {@link #written}, so a summary is exact or missing, never old. Reserved keys have none.
 *
 * <p>It is one array of bytes, divided into buckets by the hash of the key. A bucket holds whole keys, the one written
 * last first; what is pushed over its end is forgotten. So it costs the garbage collector nothing, and a lookup reads
 * at most four adjacent cache lines.
 *
 * <p>One thread; {@link #limit} from any.
 */
public final class RowSummaries {
    /*
     * An entry is one byte of key length, the key, and the fields below. A length of 0 ends a bucket, and so does an
     * entry that does not fit into it. Entries only ever move towards the end, so one that was cut stays cut.
     */
    private static final int BUCKET_BYTES = 256;
    private static final int COUNTER = 0;
    private static final int NODE = 8;
    private static final int BOOT = 12;
    private static final int EXPIRES = 16;
    private static final int VALUE_BYTES = 24;
    private static final int TIME = 28;
    private static final int FIELD_BYTES = 36;
    private static final int MOST_KEY_BYTES = BUCKET_BYTES - 1 - FIELD_BYTES;

    /** In place of a counter. */
    private static final long ABSENT = 0;

    /** In place of a counter: the row was plain once. */
    private static final long NOT_PLAIN = -1;

    private static final byte[] NONE = {};

    private volatile int limitBytes = BUCKET_BYTES;
    private byte[] table = NONE;
    private ByteBuffer fields = ByteBuffer.wrap(NONE);

    /** Sets its size, which is one bucket at least. With another size it begins empty. */
    public void limit(long bytes) {
        limitBytes = Math.clamp(bytes / BUCKET_BYTES, 1, Integer.MAX_VALUE / BUCKET_BYTES) * BUCKET_BYTES;
    }

    /** Forgets everything, and gives its memory back until the next row is written. */
    public void clear() {
        use(NONE);
    }

    private void use(byte[] empty) {
        table = empty;
        fields = ByteBuffer.wrap(empty);
    }

    /** The summary of the row that the engine has; null if it is not plain, or not known. */
    @Nullable
    RowSummary get(Key key) {
        int entry = table.length == 0 ? -1 : find(bucketOf(key), key.bytes().array());
        if (entry < 0) {
            return null;
        }
        int at = entry + 1 + key.bytes().length();
        long counter = fields.getLong(at + COUNTER);
        if (counter == ABSENT || counter == NOT_PLAIN) {
            return counter == ABSENT ? RowSummary.ABSENT : null;
        }
        Dot dot = new Dot(new Actor(fields.getInt(at + NODE), fields.getInt(at + BOOT)), counter);
        return new RowSummary(
                dot,
                new HybridTime(fields.getLong(at + TIME)),
                fields.getLong(at + EXPIRES),
                fields.getInt(at + VALUE_BYTES));
    }

    /** The engine has this row after the batch that is being made. If that fails, nothing is staged any more. */
    void written(Key key, Row row) {
        byte[] bytes = key.bytes().array();
        if (bytes.length > MOST_KEY_BYTES || key.isInternal()) {
            return;
        }
        int size = limitBytes;
        if (table.length != size) {
            use(new byte[size]);
        }
        int bucket = bucketOf(key);
        int entry = find(bucket, bytes);
        RowSummary summary = RowSummary.of(row);
        if (summary != null) {
            int entryBytes = 1 + bytes.length + FIELD_BYTES;
            int moved = entry < 0 ? BUCKET_BYTES - entryBytes : entry - bucket;
            System.arraycopy(table, bucket, table, bucket + entryBytes, moved);
            table[bucket] = (byte) bytes.length;
            System.arraycopy(bytes, 0, table, bucket + 1, bytes.length);
            put(bucket + 1 + bytes.length, summary);
        } else if (entry >= 0) {
            fields.putLong(entry + 1 + bytes.length + COUNTER, NOT_PLAIN);
        }
    }

    private void put(int at, RowSummary summary) {
        Dot dot = summary.dot();
        if (dot == null) {
            fields.putLong(at + COUNTER, ABSENT);
        } else {
            fields.putLong(at + COUNTER, dot.counter())
                    .putInt(at + NODE, dot.actor().node())
                    .putInt(at + BOOT, dot.actor().boot())
                    .putLong(at + TIME, summary.time().packed())
                    .putLong(at + EXPIRES, summary.expiresMillis())
                    .putInt(at + VALUE_BYTES, summary.valueBytes());
        }
    }

    /** Keys that collide only cost reads. */
    private int bucketOf(Key key) {
        long mixed = (key.bytes().hashCode() * 0x9e3779b97f4a7c15L) >>> Integer.SIZE;
        return (int) ((mixed * (table.length / BUCKET_BYTES)) >>> Integer.SIZE) * BUCKET_BYTES;
    }

    /** Where the entry of a key begins; -1 if it has none. */
    private int find(int bucket, byte[] key) {
        int last = bucket + BUCKET_BYTES - 1 - key.length - FIELD_BYTES;
        for (int entry = bucket; entry <= last && table[entry] != 0; ) {
            int length = Byte.toUnsignedInt(table[entry]);
            if (length == key.length && Arrays.equals(table, entry + 1, entry + 1 + length, key, 0, length)) {
                return entry;
            }
            entry += 1 + length + FIELD_BYTES;
        }
        return -1;
    }
}
