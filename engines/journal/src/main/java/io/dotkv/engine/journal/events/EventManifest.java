package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * Which runs and tombstones the event files consist of. It is a record of the engine behind.
 *
 * @param sequence the number of the last batch
 * @param nextFile no file has had this number or a higher one
 * @param isMigrated whether the engine behind has no log records and no records of request ids
 */
record EventManifest(long sequence, long nextFile, boolean isMigrated, Part log, Part names) {
    private static final Part NOTHING = new Part(List.of(), List.of());
    static final EventManifest EMPTY = new EventManifest(0, 1, false, NOTHING, NOTHING);

    private static final byte[] KEY = RebuildKeys.recordOfEngine(2, 0);
    private static final int FORMAT = 1;

    /** Of one kind. */
    record Part(List<Entry> runs, List<RangeTombstones.Range> tombstones) {}

    /** @param partitions those that lose something when the whole file is unreadable */
    record Entry(RunInfo info, BitSet partitions) {}

    static byte[] key() {
        return KEY.clone();
    }

    static boolean isKey(byte[] key) {
        return Arrays.equals(key, KEY);
    }

    static boolean isWithin(byte[] from, byte[] to) {
        return compareUnsigned(KEY, to) < 0 && compareUnsigned(from, KEY) <= 0;
    }

    Part of(EventKind kind) {
        return kind == EventKind.LOG ? log : names;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(1024);
        out.writeVarint(FORMAT);
        out.writeVarint(sequence);
        out.writeVarint(nextFile);
        out.writeByte(isMigrated ? 1 : 0);
        write(out, log);
        write(out, names);
        out.writeChecksum();
        return out.toByteArray();
    }

    private static void write(ByteWriter out, Part part) {
        out.writeVarint(part.runs.size());
        for (Entry run : part.runs) {
            run.info.writeTo(out);
            out.writeBytes(Bytes.wrap(run.partitions.toByteArray()));
        }
        out.writeVarint(part.tombstones.size());
        for (RangeTombstones.Range range : part.tombstones) {
            out.writeBytes(Bytes.wrap(range.from()));
            out.writeBytes(Bytes.wrap(range.to()));
            out.writeVarint(range.sequence());
        }
    }

    /** @throws EngineException when a newer release has written it */
    static EventManifest decode(byte[] encoded) throws MalformedException {
        ByteReader in = ByteReader.checked(encoded);
        long format = in.readVarint();
        if (format != FORMAT) {
            throw new EngineException("the event files have format " + format + ", which needs a newer release");
        }
        EventManifest manifest =
                new EventManifest(in.readVarint(), in.readVarint(), in.readByte() != 0, readPart(in), readPart(in));
        in.expectEnd();
        return manifest;
    }

    private static Part readPart(ByteReader in) throws MalformedException {
        List<Entry> runs = new ArrayList<>();
        for (long left = in.readVarint(); left > 0; left--) {
            runs.add(new Entry(RunInfo.read(in), BitSet.valueOf(in.readBytes().array())));
        }
        List<RangeTombstones.Range> tombstones = new ArrayList<>();
        for (long left = in.readVarint(); left > 0; left--) {
            tombstones.add(new RangeTombstones.Range(
                    in.readBytes().array(), in.readBytes().array(), in.readVarint()));
        }
        return new Part(runs, tombstones);
    }
}
