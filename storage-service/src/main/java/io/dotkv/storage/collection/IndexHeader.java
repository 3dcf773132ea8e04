package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import org.jspecify.annotations.Nullable;

/** What a replica has derived from the element rows of one collection. It is stored while there are any. */
final class IndexHeader {

    /** The element rows that have a leaf, deleted or not. */
    long rows;

    /** Those with a leaf that is not deleted. */
    long size;

    /** Of those, the entries of a stream. */
    long entries;

    /** Of those, the fields of a hash that expire. */
    long expiring;

    /** False for a header of folder format 4, which has neither of these two numbers. */
    boolean hasSubtotals = true;

    /** The most rows that were deleted and not yet swept at one time. The engine may still have to pass them. */
    long mostDeleted;

    /** The union of all clear marks that were seen. */
    DotSet cleared = DotSet.EMPTY;

    /** Contains the dots of all leaves that are not deleted. */
    DotSet highest = DotSet.EMPTY;

    /** While the rows are counted again, the digest of the last one that is; null when all are. */
    @Nullable
    Bytes countedUpTo;

    /** No row up to this digest has a deleted leaf; null when none has. */
    @Nullable
    Bytes sweptUpTo;

    /** No element has an order below this. Walks start here, behind what pops have left in the engine. */
    Bytes low = Bytes.EMPTY;

    /** Nor has any this order or a higher one, if that is known. */
    @Nullable
    Bytes high;

    /**
     * The {@link GroupRecords} of a stream lack the records above this order; null when they lack none. It is empty for
     * a header of folder format 5, which does not have it.
     */
    @Nullable
    Bytes groupsUpTo;

    byte[] encode(Kind kind) {
        ByteWriter writer = new ByteWriter(96);
        writer.writeVarint(rows);
        writer.writeVarint(size);
        Encoding.writeDotSet(writer, cleared);
        Encoding.writeDotSet(writer, highest);
        writer.writeBytes(low);
        write(writer, high);
        write(writer, countedUpTo);
        write(writer, sweptUpTo);
        writer.writeVarint(mostDeleted);
        if (hasSubtotals) {
            writer.writeVarint(entries);
            writer.writeVarint(expiring);
            if (kind == Kind.STREAM) {
                write(writer, groupsUpTo);
            }
        }
        writer.writeChecksum();
        return writer.toByteArray();
    }

    static IndexHeader decode(byte[] encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded);
        IndexHeader header = new IndexHeader();
        header.rows = reader.readVarint();
        header.size = reader.readVarint();
        header.cleared = Encoding.readDotSet(reader);
        header.highest = Encoding.readDotSet(reader);
        header.low = reader.readBytes();
        header.high = read(reader);
        header.countedUpTo = read(reader);
        header.sweptUpTo = read(reader);
        header.mostDeleted = reader.readVarint();
        header.hasSubtotals = reader.remaining() > 0;
        if (header.hasSubtotals) {
            header.entries = reader.readVarint();
            header.expiring = reader.readVarint();
        }
        header.groupsUpTo = reader.remaining() > 0 ? read(reader) : Bytes.EMPTY;
        reader.expectEnd();
        return header;
    }

    private static void write(ByteWriter writer, @Nullable Bytes bytes) {
        writer.writeByte(bytes == null ? 0 : 1);
        if (bytes != null) {
            writer.writeBytes(bytes);
        }
    }

    private static @Nullable Bytes read(ByteReader reader) throws MalformedException {
        return reader.readByte() == 0 ? null : reader.readBytes();
    }
}
