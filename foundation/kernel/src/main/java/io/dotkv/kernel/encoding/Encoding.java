package io.dotkv.kernel.encoding;

import static io.dotkv.kernel.encoding.ByteWriter.varintBytes;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Renewal;
import io.dotkv.kernel.Row;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The compact binary encoding of the kernel's values, on disk and in context tokens. Every byte sequence decodes to a
 * well-formed value or is refused.
 *
 * <pre>
 * dot set  varint twice the actors, and one more when there are floors; then varint floors, per floor: varint node, varint boot; per actor: varint node, varint boot, varint number of lengths, the lengths as varints
 *          (lengths of alternating runs in and out of the set, from counter 1 on; the first is 0 if 1 is not in it)
 * row      byte version, varint leaves, per leaf: varint node, varint boot, varint counter, bytes path, 8 bytes time,
 *          bytes payload, in versions 2 and 3 varint expiry, in version 3 renewal, in version 4 ending; dot set context;
 *          4 bytes CRC-32C of all before. A row has the lowest version that can hold it
 * ending   varint four times the code of the role, plus 1 if varint expiry follows, plus 2 if then follow dot and
 *          8 bytes time of the renewal
 * renewal  byte 0; or byte 1, varint node, varint boot, varint counter, 8 bytes time
 * bytes    varint length, the bytes
 * </pre>
 *
 * One value whose dot's counter is below two million costs 6 bytes for its dot, 8 for its time, and 9 for the frame.
 */
public final class Encoding {
    private static final int ROW_VERSION = 1;
    private static final int EXPIRING_ROW_VERSION = 2;
    private static final int RENEWED_ROW_VERSION = 3;
    private static final int ROLE_ROW_VERSION = 4;
    private static final int EXPIRES = 1;
    private static final int RENEWED = 2;
    private static final int FLAG_BITS = 2;
    private static final int MAX_ACTORS = 1 << 20;

    /** Enough for the usual residual context. */
    private static final int CONTEXT_BYTES = 64;

    private Encoding() {}

    public static void writeDotSet(ByteWriter writer, DotSet set) {
        writer.writeVarint(2L * set.actorCount() + (set.hasFloors() ? 1 : 0));
        if (set.hasFloors()) {
            List<Actor> floors = set.floors();
            writer.writeVarint(floors.size());
            floors.forEach(first -> writeActor(writer, first));
        }
        for (int index = 0; index < set.actorCount(); index++) {
            writeActor(writer, set.actorAt(index));
            if (set.boundCount(index) == 2 && set.boundAt(index, 0) == 1) {
                writer.writeVarint(1);
                writer.writeVarint(set.boundAt(index, 1));
            } else {
                writeLengths(writer, lengthsOf(set.runsOf(set.actorAt(index))));
            }
        }
    }

    private static void writeLengths(ByteWriter writer, long[] lengths) {
        writer.writeVarint(lengths.length);
        for (long length : lengths) {
            writer.writeVarint(length);
        }
    }

    public static DotSet readDotSet(ByteReader reader) throws MalformedException {
        int header = reader.readSize(2 * Math.min(MAX_ACTORS, reader.remaining() / 4) + 1);
        if (header == 0) {
            return DotSet.EMPTY;
        }
        int count = header / 2;
        int floorCount = header % 2 == 0 ? 0 : reader.readSize(Math.min(MAX_ACTORS, reader.remaining() / 2));
        List<Actor> floors = new ArrayList<>(floorCount);
        for (int index = 0; index < floorCount; index++) {
            floors.add(readActor(reader));
        }
        List<Actor> actors = new ArrayList<>(count);
        List<long[]> runs = new ArrayList<>(count);
        for (int index = 0; index < count; index++) {
            actors.add(readActor(reader));
            long[] lengths = new long[reader.readSize(reader.remaining())];
            for (int run = 0; run < lengths.length; run++) {
                lengths[run] = reader.readVarint();
            }
            runs.add(runsOf(lengths));
        }
        try {
            return DotSet.ofRuns(floors, actors, runs);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    public static byte[] encodeRow(Row row) {
        List<Leaf> leaves = row.leaves();
        int version = ROW_VERSION;
        for (int index = 0; index < leaves.size(); index++) {
            version = Math.max(version, versionOf(leaves.get(index)));
        }
        ByteWriter writer = new ByteWriter(expectedBytes(row, version));
        writer.writeByte(version);
        writer.writeVarint(leaves.size());
        for (int index = 0; index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            writeDot(writer, leaf.dot());
            writer.writeBytes(leaf.path());
            writer.writeLong(leaf.time().packed());
            writer.writeBytes(leaf.payload());
            if (version == ROLE_ROW_VERSION) {
                writeEnding(writer, leaf);
            } else if (version >= EXPIRING_ROW_VERSION) {
                writer.writeVarint(leaf.expiresMillis());
            }
            if (version == RENEWED_ROW_VERSION) {
                writeRenewal(writer, leaf.renewal());
            }
        }
        writeDotSet(writer, row.context());
        writer.writeChecksum();
        return writer.toByteArray();
    }

    /** Exact for a row without a residual context, whose values are then copied once. */
    private static int expectedBytes(Row row, int version) {
        List<Leaf> leaves = row.leaves();
        int bytes = 1 + varintBytes(leaves.size()) + (row.context().isEmpty() ? 1 : CONTEXT_BYTES) + Integer.BYTES;
        for (int index = 0; index < leaves.size(); index++) {
            Leaf leaf = leaves.get(index);
            Renewal renewal = leaf.renewal();
            bytes += bytesOf(leaf.dot()) + bytesOf(leaf.path()) + Long.BYTES + bytesOf(leaf.payload());
            boolean hasExpiry =
                    version == ROLE_ROW_VERSION ? leaf.expiresMillis() != 0 : version >= EXPIRING_ROW_VERSION;
            bytes += hasExpiry ? varintBytes(leaf.expiresMillis()) : 0;
            bytes += version == ROLE_ROW_VERSION ? varintBytes(flagsOf(leaf)) : 0;
            bytes += version == RENEWED_ROW_VERSION ? 1 : 0;
            bytes += renewal == null ? 0 : bytesOf(renewal.dot()) + Long.BYTES;
        }
        return bytes;
    }

    private static int bytesOf(Dot dot) {
        return varintBytes(dot.actor().node()) + varintBytes(dot.actor().boot()) + varintBytes(dot.counter());
    }

    private static int bytesOf(Bytes bytes) {
        return varintBytes(bytes.length()) + bytes.length();
    }

    private static long flagsOf(Leaf leaf) {
        return leaf.role().code() << FLAG_BITS
                | (leaf.expiresMillis() == 0 ? 0 : EXPIRES)
                | (leaf.renewal() == null ? 0 : RENEWED);
    }

    private static void writeEnding(ByteWriter writer, Leaf leaf) {
        writer.writeVarint(flagsOf(leaf));
        if (leaf.expiresMillis() != 0) {
            writer.writeVarint(leaf.expiresMillis());
        }
        Renewal renewal = leaf.renewal();
        if (renewal != null) {
            writeDot(writer, renewal.dot());
            writer.writeLong(renewal.time().packed());
        }
    }

    private static int versionOf(Leaf leaf) {
        if (!leaf.role().isOwn()) {
            return ROLE_ROW_VERSION;
        } else if (leaf.renewal() != null) {
            return RENEWED_ROW_VERSION;
        }
        return leaf.expiresMillis() != 0 ? EXPIRING_ROW_VERSION : ROW_VERSION;
    }

    private static void writeRenewal(ByteWriter writer, @Nullable Renewal renewal) {
        writer.writeByte(renewal == null ? 0 : 1);
        if (renewal != null) {
            writeDot(writer, renewal.dot());
            writer.writeLong(renewal.time().packed());
        }
    }

    private static Leaf readLeaf(ByteReader reader, int version) throws MalformedException {
        Dot dot = readDot(reader);
        Bytes path = reader.readBytes();
        HybridTime time = new HybridTime(reader.readLong());
        Bytes payload = reader.readBytes();
        long flags = version == ROLE_ROW_VERSION ? reader.readVarint() : version == ROW_VERSION ? 0 : EXPIRES;
        long expiresMillis = (flags & EXPIRES) == 0 ? 0 : reader.readVarint();
        boolean isRenewed = version == RENEWED_ROW_VERSION ? reader.readSize(1) == 1 : (flags & RENEWED) != 0;
        Renewal renewal = isRenewed ? new Renewal(readDot(reader), new HybridTime(reader.readLong())) : null;
        return new Leaf(dot, path, time, payload, expiresMillis, renewal, ExpiryRole.of(flags >>> FLAG_BITS));
    }

    /** Decodes a row; a row that is damaged is refused and never taken for another one. */
    public static Row decodeRow(byte[] encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded);
        int version = reader.readByte();
        if (version < ROW_VERSION || version > ROLE_ROW_VERSION) {
            throw new MalformedException("a row of unknown version " + version);
        }
        int count = reader.readSize(reader.remaining() / 13);
        Leaf[] leaves = new Leaf[count];
        for (int index = 0; index < count; index++) {
            leaves[index] = readLeaf(reader, version);
        }
        DotSet context = readDotSet(reader);
        reader.expectEnd();
        try {
            return new Row(List.of(leaves), context);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    public static void writeDot(ByteWriter writer, Dot dot) {
        writeActor(writer, dot.actor());
        writer.writeVarint(dot.counter());
    }

    public static void writeActor(ByteWriter writer, Actor actor) {
        writer.writeVarint(actor.node());
        writer.writeVarint(actor.boot());
    }

    public static Dot readDot(ByteReader reader) throws MalformedException {
        Actor actor = readActor(reader);
        long counter = reader.readVarint();
        if (counter < 1 || counter == Long.MAX_VALUE) {
            throw new MalformedException("a dot's counter is not positive, or too large");
        }
        return new Dot(actor, counter);
    }

    public static Actor readActor(ByteReader reader) throws MalformedException {
        int node = reader.readSize(Integer.MAX_VALUE);
        int boot = reader.readSize(Integer.MAX_VALUE);
        if (node < 1 || boot < 1) {
            throw new MalformedException("an actor's node or boot is not positive");
        }
        return new Actor(node, boot);
    }

    /** Runs as lengths of alternating parts in and out of the set, beginning with the part in it. */
    public static long[] lengthsOf(long[] runs) {
        boolean fromOne = runs.length > 0 && runs[0] == 1;
        long[] lengths = new long[fromOne || runs.length == 0 ? Math.max(0, runs.length - 1) : runs.length + 1];
        int at = 0;
        if (!fromOne && runs.length > 0) {
            lengths[at++] = 0;
        }
        long before = 0;
        for (int run = 0; run < runs.length; run += 2) {
            if (run > 0 || !fromOne) {
                lengths[at++] = runs[run] - before - 1;
            }
            lengths[at++] = runs[run + 1] - runs[run] + 1;
            before = runs[run + 1];
        }
        return lengths;
    }

    /** The runs of such lengths; refuses empty runs and numbers that overflow. */
    public static long[] runsOf(long[] lengths) throws MalformedException {
        if (lengths.length % 2 == 0) {
            throw new MalformedException("the lengths of a dot set end with a gap");
        }
        boolean fromOne = lengths[0] > 0;
        long[] runs = new long[fromOne ? lengths.length + 1 : lengths.length - 1];
        int at = 0;
        long end = 0;
        for (int index = 0; index < lengths.length; index++) {
            if (lengths[index] < (index == 0 ? 0 : 1) || lengths[index] >= Long.MAX_VALUE - end) {
                throw new MalformedException("the lengths of a dot set are not positive, or too large");
            }
            if (index % 2 == 0 && lengths[index] > 0) {
                runs[at++] = end + 1;
                runs[at++] = end + lengths[index];
            }
            end += lengths[index];
        }
        if (runs.length == 0) {
            throw new MalformedException("an actor without dots");
        }
        return runs;
    }
}
