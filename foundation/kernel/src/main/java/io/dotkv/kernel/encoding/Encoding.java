package io.dotkv.kernel.encoding;

import static io.dotkv.kernel.encoding.ByteWriter.varintBytes;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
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
 *          bytes payload, from version 2 on varint expiry, in version 3 renewal; dot set context; 4 bytes CRC-32C of all
 *          before. A row has the lowest version that can hold it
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
            if (version >= EXPIRING_ROW_VERSION) {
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
            bytes += version >= EXPIRING_ROW_VERSION ? varintBytes(leaf.expiresMillis()) : 0;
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

    private static int versionOf(Leaf leaf) {
        if (leaf.renewal() != null) {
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

    private static @Nullable Renewal readRenewal(ByteReader reader) throws MalformedException {
        return reader.readSize(1) == 0 ? null : new Renewal(readDot(reader), new HybridTime(reader.readLong()));
    }

    /** Decodes a row; a row that is damaged is refused and never taken for another one. */
    public static Row decodeRow(byte[] encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded);
        int version = reader.readByte();
        if (version < ROW_VERSION || version > RENEWED_ROW_VERSION) {
            throw new MalformedException("a row of unknown version " + version);
        }
        int count = reader.readSize(reader.remaining() / 13);
        Leaf[] leaves = new Leaf[count];
        for (int index = 0; index < count; index++) {
            Dot dot = readDot(reader);
            Bytes path = reader.readBytes();
            HybridTime time = new HybridTime(reader.readLong());
            Bytes payload = reader.readBytes();
            long expiresMillis = version >= EXPIRING_ROW_VERSION ? reader.readVarint() : 0;
            Renewal renewal = version == RENEWED_ROW_VERSION ? readRenewal(reader) : null;
            leaves[index] = new Leaf(dot, path, time, payload, expiresMillis, renewal);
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

    private static void writeActor(ByteWriter writer, Actor actor) {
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

    private static Actor readActor(ByteReader reader) throws MalformedException {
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
