package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.OptionalLong;

/** How each file of the engine begins: the format (4 bytes), a number that depends on the file (8), a checksum (4). */
final class FileHeader {
    static final int BYTES = 16;

    private static final int FORMAT = 1;

    private FileHeader() {}

    static void write(DiskFile file, long number) throws IOException {
        ByteWriter header = new ByteWriter(BYTES);
        header.writeInt(FORMAT);
        header.writeLong(number);
        header.writeChecksum();
        file.write(0, MemorySegment.ofArray(header.toByteArray()));
    }

    /**
     * The number; empty when the header is unreadable.
     *
     * @throws EngineException when the file has another format
     */
    static OptionalLong read(DiskFile file) {
        try {
            byte[] bytes = new byte[BYTES];
            file.read(0, MemorySegment.ofArray(bytes));
            ByteReader header = ByteReader.checked(bytes);
            int format = header.readInt();
            if (format != FORMAT) {
                throw new EngineException("its files have format " + format + ", and this version reads format "
                        + FORMAT + ". Start the version that wrote them");
            }
            return OptionalLong.of(header.readLong());
        } catch (IOException | MalformedException unreadable) {
            return OptionalLong.empty();
        }
    }
}
