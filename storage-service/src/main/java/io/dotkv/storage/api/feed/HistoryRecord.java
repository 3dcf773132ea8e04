package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One write in the history of changes, from which a change feed delivers each single write. The record is the only leaf
 * of a row of its own, which is replicated, moved and expired like any other row. The row's key contains the record's
 * dot, which directly precedes the dot of the write. So a replica that has all events of an actor up to a write also
 * has the record of that write.
 *
 * @param past the clock of the writing replica before the write. A feed uses it to deliver the record after the records
 *     of the writes that came before
 */
public record HistoryRecord(KeyChange change, DotSet past) {
    private static final Bytes PREFIX = Key.RESERVED.concat(Bytes.utf8("h"));
    private static final int DOT_BYTES = 16;

    /** The common prefix of the keys of all records in a partition. */
    public static Bytes prefix(PartitionId partition) {
        return PREFIX.concat(Bytes.wrap(
                ByteBuffer.allocate(2).putShort((short) partition.number()).array()));
    }

    public static Key key(PartitionId partition, Actor actor, long counter) {
        ByteBuffer dot = ByteBuffer.allocate(DOT_BYTES)
                .putInt(actor.node())
                .putInt(actor.boot())
                .putLong(counter);
        return new Key(prefix(partition).concat(Bytes.wrap(dot.array())));
    }

    /**
     * Whether a key is that of a record or of a {@link HistoryWatermark}, the row that says which records of a
     * partition were dropped for lack of space. The key of that row is the prefix alone, without a dot.
     */
    public static boolean isOfHistory(Key key) {
        int dotBytes = key.bytes().length() - PREFIX.length() - 2;
        return (dotBytes == 0 || dotBytes == DOT_BYTES) && key.bytes().startsWith(PREFIX);
    }

    public static int partitionOf(Key key) {
        return ByteBuffer.wrap(key.bytes().array()).getChar(PREFIX.length());
    }

    public static Dot dotOf(Key key) {
        ByteBuffer dot = ByteBuffer.wrap(key.bytes().array()).position(PREFIX.length() + 2);
        return new Dot(new Actor(dot.getInt(), dot.getInt()), dot.getLong());
    }

    /** The delta that writes this record with this dot. */
    public Delta delta(PartitionId partition, Dot dot, long keepMillis) {
        ByteWriter out = new ByteWriter((int) change.sizeBytes());
        out.writeBytes(change.key().bytes());
        out.writeBytes(Bytes.wrap(Encoding.encodeRow(withoutRenewals(change.row()))));
        Encoding.writeDot(out, change.dot().orElseThrow());
        out.writeByte(change.isExpiry() ? 1 : 0);
        Encoding.writeDotSet(out, past.minus(change.row().context()));
        Leaf leaf = new Leaf(
                dot,
                Bytes.EMPTY,
                HybridTime.ofMillis(change.wallMillis()),
                Bytes.wrap(out.toByteArray()),
                change.wallMillis() + keepMillis);
        return new Delta(key(partition, dot.actor(), dot.counter()), List.of(leaf), DotSet.of(dot), List.of(dot));
    }

    /** The row in a record is never joined with another row, so it needs no renewals. */
    private static Row withoutRenewals(Row row) {
        return new Row(
                row.leaves().stream()
                        .map(leaf -> leaf.expiring(leaf.expiresMillis(), null))
                        .toList(),
                row.context());
    }

    public static HistoryRecord decode(Leaf leaf) throws MalformedException {
        ByteReader in = new ByteReader(leaf.payload().array());
        Bytes key = in.readBytes();
        if (key.isEmpty() || key.length() > Key.MAX_BYTES) {
            throw new MalformedException("a record of the history has a key of " + key.length() + " bytes");
        }
        Row row = Encoding.decodeRow(in.readBytes().array());
        KeyChange change = new KeyChange(
                new Key(key),
                row,
                Optional.of(Encoding.readDot(in)),
                leaf.time().millis(),
                in.readByte() == 1);
        return new HistoryRecord(change, Encoding.readDotSet(in).union(row.context()));
    }
}
