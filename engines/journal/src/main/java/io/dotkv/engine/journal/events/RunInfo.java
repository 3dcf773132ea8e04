package io.dotkv.engine.journal.events;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;

/**
 * What the manifest knows of a run.
 *
 * @param level how many merges have led to it
 * @param sequence the batch with which it was begun: it has nothing that the tombstones up to this one hide
 * @param directoryAt where its directory begins, which ends the file
 * @param checksum of the directory
 */
record RunInfo(long number, int level, long sequence, long directoryAt, int directoryBytes, int checksum) {
    long fileBytes() {
        return directoryAt + directoryBytes;
    }

    void writeTo(ByteWriter out) {
        out.writeVarint(number);
        out.writeVarint(level);
        out.writeVarint(sequence);
        out.writeVarint(directoryAt);
        out.writeVarint(directoryBytes);
        out.writeInt(checksum);
    }

    static RunInfo read(ByteReader in) throws MalformedException {
        return new RunInfo(
                in.readVarint(),
                in.readSize(Integer.MAX_VALUE),
                in.readVarint(),
                in.readVarint(),
                in.readSize(Integer.MAX_VALUE),
                in.readInt());
    }
}
