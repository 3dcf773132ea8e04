package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.encoding.ByteWriter;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes a {@link HintFile}, in bounded memory. One thread at a time. */
final class HintWriter implements AutoCloseable {
    private static final int RUN_BYTES = 4 << 20;
    private static final int BLOCK_BYTES = 8 << 10;

    private final DiskFile file;
    private final Segment segment;
    private final int runEntries;
    private final List<SegmentRecord> run = new ArrayList<>();
    private long runBytes;

    /** The file must not exist. */
    HintWriter(Disk disk, Segment segment, LogSettings settings) throws IOException {
        this.file = disk.open(Segment.hintsName(segment.number));
        this.segment = segment;
        this.runEntries = settings.runEntries();
        segment.hintBytes = FileHeader.BYTES;
    }

    /** Ignores a record that is no change. */
    void add(SegmentRecord record) throws IOException {
        if (record.kind().isChange()) {
            byte[] end = record.kind() == RecordKind.DELETE_RANGE ? record.value() : SegmentRecord.NOTHING;
            run.add(new SegmentRecord(record.kind(), record.key(), end, record.location()));
            runBytes += record.key().length + end.length;
            if (run.size() >= runEntries || runBytes >= RUN_BYTES) {
                writeRun();
            }
        }
    }

    /** Makes the file valid. The segment must be sealed and durable. */
    void finish() throws IOException {
        writeRun();
        ByteWriter block = block(HintFile.LAST);
        block.writeLong(segment.bytes);
        write(block);
        FileHeader.write(file, segment.number);
        file.sync();
    }

    private void writeRun() throws IOException {
        run.sort(HintFile::compare);
        for (int next = 0; next < run.size(); ) {
            ByteWriter block = block(next == 0 ? HintFile.BEGINS_RUN : HintFile.CONTINUES_RUN);
            byte[] before = SegmentRecord.NOTHING;
            for (int bytes = 0; bytes < BLOCK_BYTES && next < run.size(); next++) {
                bytes += encode(run.get(next), before, block);
                before = run.get(next).key();
            }
            write(block);
        }
        run.clear();
        runBytes = 0;
    }

    /** Returns about how many bytes it took. */
    private static int encode(SegmentRecord hint, byte[] keyBefore, ByteWriter block) {
        byte[] key = hint.key();
        int mismatch = Arrays.mismatch(key, keyBefore);
        int shared = mismatch < 0 ? key.length : mismatch;
        block.writeByte(hint.kind().code);
        block.writeVarint(shared);
        block.writeVarint(key.length - shared);
        block.writeRaw(Arrays.copyOfRange(key, shared, key.length));
        block.writeVarint(hint.location().offset());
        block.writeVarint(hint.location().length());
        if (hint.kind() == RecordKind.DELETE_RANGE) {
            block.writeVarint(hint.value().length);
            block.writeRaw(hint.value());
        }
        return 9 + key.length - shared + hint.value().length;
    }

    private static ByteWriter block(int role) {
        ByteWriter block = new ByteWriter(1 << 10);
        block.writeByte(role);
        return block;
    }

    private void write(ByteWriter block) throws IOException {
        block.writeChecksum();
        byte[] content = block.toByteArray();
        ByteWriter framed = new ByteWriter(Integer.BYTES + content.length);
        framed.writeInt(content.length);
        framed.writeRaw(content);
        long position = segment.hintBytes;
        file.write(position, MemorySegment.ofArray(framed.toByteArray()));
        segment.hintBytes = position + Integer.BYTES + content.length;
    }

    @Override
    public void close() {
        file.close();
    }
}
