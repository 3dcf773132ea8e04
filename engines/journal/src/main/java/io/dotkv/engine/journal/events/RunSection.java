package io.dotkv.engine.journal.events;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;

/**
 * An entry of a run's directory: consecutive blocks whose keys are of one group. Behind them is a block with the last
 * key and the size of each, unless there is only one.
 *
 * @param blockBytes the size of its blocks together
 * @param indexBytes the size of the block behind them, or 0
 */
@SuppressWarnings("ArrayRecordComponent")
record RunSection(byte[] first, byte[] last, long position, int blockBytes, int indexBytes, int entries) {
    int partition() {
        return EventKind.partitionOf(first);
    }

    long end() {
        return position + blockBytes + indexBytes;
    }

    void writeTo(ByteWriter out) {
        out.writeBytes(Bytes.wrap(first));
        out.writeBytes(Bytes.wrap(last));
        out.writeVarint(blockBytes);
        out.writeVarint(indexBytes);
        out.writeVarint(entries);
    }

    static RunSection read(ByteReader in, long position) throws MalformedException {
        return new RunSection(
                in.readBytes().array(),
                in.readBytes().array(),
                position,
                in.readSize(Integer.MAX_VALUE),
                in.readSize(Integer.MAX_VALUE),
                in.readSize(Integer.MAX_VALUE));
    }
}
