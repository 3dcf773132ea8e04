package io.dotkv.transfer.aof;

import io.dotkv.commands.rdb.BadFileException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * The content of a file that gzip may have packed. It reports a cut of the packed stream itself, since its readers
 * would take that for the end of the content, and name a place that the file does not have. One thread.
 */
final class UnpackedInput extends InputStream {

    private final InputStream content;
    private final long fileBytes;

    UnpackedInput(InputStream content, long fileBytes) {
        this.content = content;
        this.fileBytes = fileBytes;
    }

    /** The rest of a sentence that begins with the name of the file. */
    static String cutAfter(long fileBytes) {
        return "is cut: its gzip stream ends after " + fileBytes + " bytes";
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return content.read(bytes, offset, length);
        } catch (EOFException _) {
            throw new BadFileException(cutAfter(fileBytes));
        }
    }

    @Override
    public void close() throws IOException {
        content.close();
    }
}
