package io.dotkv.engine.log;

import com.google.common.primitives.Ints;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.MalformedException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a sealed segment without their values, in sorted runs. After the {@link FileHeader} come blocks:
 * length, role, hints, checksum. A hint is a kind, a key as what it adds to the one before, an offset and a length. The
 * last block has the size of the segment instead. One thread at a time.
 */
final class HintFile implements AutoCloseable {
    static final int BEGINS_RUN = 1;
    static final int CONTINUES_RUN = 2;
    static final int LAST = 3;

    /** Far more than a block with the longest keys has. */
    private static final int MAX_BLOCK_BYTES = 16 << 20;

    private final DiskFile file;
    private final Segment segment;
    private final List<Long> runStarts = new ArrayList<>();

    private HintFile(DiskFile file, Segment segment) {
        this.file = file;
        this.segment = segment;
    }

    /** Checks the whole file and tells the segment its sizes; null when it is missing, unfinished or damaged. */
    static @Nullable HintFile open(Disk disk, Segment segment) throws IOException {
        HintFile hints = new HintFile(disk.open(Segment.hintsName(segment.number)), segment);
        boolean isValid = false;
        try {
            isValid = FileHeader.read(hints.file).equals(OptionalLong.of(segment.number)) && hints.findRuns();
            return isValid ? hints : null;
        } finally {
            if (!isValid) {
                hints.close();
            }
        }
    }

    private boolean findRuns() {
        try {
            segment.hintBytes = file.size();
            for (Run blocks = new Run(FileHeader.BYTES); ; ) {
                long start = blocks.position;
                int role = blocks.readBlock();
                if (role == BEGINS_RUN) {
                    runStarts.add(start);
                } else if (role == LAST) {
                    segment.bytes = blocks.block.readLong();
                    return true;
                }
            }
        } catch (IOException | MalformedException unreadable) {
            return false;
        }
    }

    /** The order of a run: by key; for one key the deleted ranges that begin there, then the newest record. */
    static int compare(SegmentRecord one, SegmentRecord other) {
        int order = Arrays.compareUnsigned(one.key(), other.key());
        if (order == 0) {
            order = Boolean.compare(other.kind() == RecordKind.DELETE_RANGE, one.kind() == RecordKind.DELETE_RANGE);
        }
        return order == 0 ? other.location().compareTo(one.location()) : order;
    }

    List<Run> runs() {
        return runStarts.stream().map(Run::new).toList();
    }

    @Override
    public void close() {
        file.close();
    }

    /** Reads one run. */
    final class Run {
        private final long start;
        private long position;
        private ByteReader block = new ByteReader(SegmentRecord.NOTHING);
        private byte[] key = SegmentRecord.NOTHING;

        private Run(long start) {
            this.start = start;
            this.position = start;
        }

        /** The next hint, whose value is empty unless it ends a range; null at the end, and then no call may follow. */
        @Nullable
        SegmentRecord next() throws IOException {
            try {
                if (block.remaining() == 0) {
                    int expected = position == start ? BEGINS_RUN : CONTINUES_RUN;
                    if (readBlock() != expected) {
                        return null;
                    }
                }
                return decode();
            } catch (MalformedException e) {
                throw new IOException(Segment.hintsName(segment.number) + " has become unreadable", e);
            }
        }

        private SegmentRecord decode() throws MalformedException {
            RecordKind kind = RecordKind.of(block.readByte());
            if (kind == null) {
                throw new MalformedException("a hint is of no kind");
            }
            int shared = block.readSize(key.length);
            byte[] rest = block.readBytes().array();
            key = Arrays.copyOf(key, shared + rest.length);
            System.arraycopy(rest, 0, key, shared, rest.length);
            Location location =
                    new Location(segment.number, block.readVarint(), block.readSize(SegmentRecord.MAX_BYTES));
            byte[] end = kind == RecordKind.DELETE_RANGE ? block.readBytes().array() : SegmentRecord.NOTHING;
            return new SegmentRecord(kind, key, end, location);
        }

        /** Returns its role. */
        private int readBlock() throws IOException, MalformedException {
            int length = Ints.fromByteArray(read(Integer.BYTES));
            if (length < 0 || length > Math.min(segment.hintBytes - position, MAX_BLOCK_BYTES)) {
                throw new MalformedException("a block has a length of " + length);
            }
            block = ByteReader.checked(read(length));
            return block.readByte();
        }

        private byte[] read(int length) throws IOException {
            byte[] bytes = new byte[length];
            file.read(position, MemorySegment.ofArray(bytes));
            position += length;
            return bytes;
        }
    }
}
