package io.dotkv.engine.log;

import static io.dotkv.engine.log.SegmentRecord.NOTHING;

import com.google.common.primitives.Longs;
import io.dotkv.engine.journal.disk.Disk;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * Appends to the newest segment, and writes its hint file. One thread at a time.
 *
 * <p>What is synced is padded to the end of its block, so that no later write can tear it. The next block begins with a
 * {@link RecordKind#SYNCED}, by which a start tells damage from an end that was never written.
 */
final class SegmentWriter implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    final Segment segment;

    private final HintWriter hints;
    private final long salt;
    private final byte[] buffer;
    private int buffered;
    private boolean isSynced = true;

    /** Begins an empty segment. */
    SegmentWriter(Segment segment, LogPorts ports, LogSettings settings) throws IOException {
        this.segment = segment;
        this.salt = ports.salt();
        this.buffer = new byte[(int) Math.min(BUFFER_BYTES, settings.segmentBytes())];
        FileHeader.write(segment.file, salt);
        segment.bytes = FileHeader.BYTES;
        this.hints = new HintWriter(ports.disk(), segment, settings);
    }

    Location append(RecordKind kind, byte[] key, byte[] value) throws IOException {
        if (!SegmentRecord.fits(key.length, value.length)) {
            throw new IOException("a key and its value have more than " + (SegmentRecord.MAX_BYTES >> 20) + " MiB");
        }
        int length = SegmentRecord.length(key.length, value.length);
        SegmentRecord record = new SegmentRecord(kind, key, value, new Location(segment.number, end(), length));
        if (length > buffer.length - buffered) {
            flush();
        }
        if (length > buffer.length) {
            writeAlone(segment, record);
        } else {
            record.encode(buffer, buffered);
            buffered += length;
        }
        hints.add(record);
        return record.location();
    }

    /** Ends the batch, which is readable from now on. */
    void commit(boolean sync) throws IOException {
        append(RecordKind.COMMIT, NOTHING, sync ? padding() : NOTHING);
        flush();
        isSynced = sync;
        if (sync) {
            segment.file.sync();
            append(RecordKind.SYNCED, NOTHING, Longs.toByteArray(salt));
            flush();
        }
    }

    void sync() throws IOException {
        if (!isSynced) {
            commit(true);
        }
    }

    /** Ends the segment and its hint file, durably. Its file stays open. */
    void seal() throws IOException {
        end(segment);
        hints.finish();
    }

    /** Ends a segment behind so many bytes as it is said to have, durably. */
    static void end(Segment segment) throws IOException {
        Location last = new Location(segment.number, segment.bytes, SegmentRecord.length(0, 0));
        writeAlone(segment, new SegmentRecord(RecordKind.END, NOTHING, NOTHING, last));
        segment.file.sync();
    }

    private static void writeAlone(Segment segment, SegmentRecord record) throws IOException {
        byte[] bytes = new byte[record.location().length()];
        record.encode(bytes, 0);
        segment.file.write(record.location().offset(), MemorySegment.ofArray(bytes));
        segment.bytes = record.location().offset() + bytes.length;
    }

    /** The value with which a commit ends at the end of a block. */
    private byte[] padding() {
        int bytes = Math.floorMod(-end() - SegmentRecord.MAX_HEADER_BYTES, Disk.BLOCK_BYTES);
        while ((end() + SegmentRecord.length(0, bytes)) % Disk.BLOCK_BYTES != 0) {
            bytes++;
        }
        return new byte[bytes];
    }

    private long end() {
        return segment.bytes + buffered;
    }

    private void flush() throws IOException {
        if (buffered > 0) {
            segment.file.write(segment.bytes, MemorySegment.ofArray(buffer).asSlice(0, buffered));
            segment.bytes = end();
            buffered = 0;
        }
    }

    /** Closes the hint file, finished or not. */
    @Override
    public void close() {
        hints.close();
    }
}
