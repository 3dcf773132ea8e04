package io.dotkv.bench;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The cheapest way to make writes durable: all writes of one turn of the event loop are one synced write to a prefilled
 * file, past the page cache where the file system allows that. The loop does it itself, so no other thread is woken.
 * The file is a ring that nobody reads. Touched from the event loop only.
 */
final class FloorJournal implements AutoCloseable {
    static final int BLOCK_BYTES = 4096;
    static final int BUFFER_BYTES = 1 << 20;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES + BLOCK_BYTES)
            .alignedSlice(BLOCK_BYTES)
            .slice(0, BUFFER_BYTES);
    private final FileChannel file;
    private final long fileBytes;
    private final Executor loop;
    private List<Runnable> waiting = new ArrayList<>();
    private long position;

    /** Creates the file, which must not exist, with the size of so many buffers. */
    FloorJournal(Path path, int buffers, Executor loop) throws IOException {
        this.fileBytes = (long) buffers * BUFFER_BYTES;
        this.loop = loop;
        try (FileChannel zeros = FileChannel.open(path, CREATE_NEW, WRITE)) {
            while (zeros.position() < fileBytes) {
                zeros.write(buffer.clear());
            }
            zeros.force(true);
        }
        buffer.clear();
        file = open(path);
    }

    /** The compiler warns of the name of the option for direct I/O, and nothing suppresses that. */
    private static FileChannel open(Path path) throws IOException {
        try {
            Object direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(path, WRITE, DSYNC, (OpenOption) direct);
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException notDirect) {
            return FileChannel.open(path, WRITE, DSYNC);
        }
    }

    /** Runs the task when the bytes are durable. Tasks run in the order of their calls. */
    void append(ByteString bytes, Runnable durable) {
        ByteString rest = bytes;
        while (rest.size() > buffer.remaining()) {
            int fitting = buffer.remaining();
            rest.substring(0, fitting).copyTo(buffer);
            rest = rest.substring(fitting);
            writeBuffer();
        }
        rest.copyTo(buffer);
        waiting.add(durable);
        if (waiting.size() == 1) {
            // Two steps, so that the messages to the other replicas leave before the loop waits for the disk.
            loop.execute(() -> loop.execute(this::commit));
        }
    }

    private void commit() {
        writeBuffer();
        List<Runnable> committed = waiting;
        waiting = new ArrayList<>();
        committed.forEach(Runnable::run);
    }

    private void writeBuffer() {
        buffer.limit(Math.ceilDiv(buffer.position(), BLOCK_BYTES) * BLOCK_BYTES).rewind();
        if (position + buffer.remaining() > fileBytes) {
            position = 0;
        }
        try {
            while (buffer.hasRemaining()) {
                position += file.write(buffer, position);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        buffer.clear();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
