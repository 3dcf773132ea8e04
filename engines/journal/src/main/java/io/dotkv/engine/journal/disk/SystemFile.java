package io.dotkv.engine.journal.disk;

import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.util.concurrent.MoreExecutors;
import io.dotkv.kernel.system.PrivateFiles;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of a {@link SystemDisk}. An interrupt closes a {@code FileChannel} for all threads, but not an asynchronous
 * channel; so it uses one of these, whose work runs on the calling thread.
 */
final class SystemFile implements DiskFile {
    private static final Logger LOG = LoggerFactory.getLogger(SystemFile.class);
    private static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");
    private static final int UNOPENED = -2;

    /** The JDK copies memory of the heap through a buffer of the same size, which each thread keeps. */
    private static final int HEAP_CHUNK_BYTES = 128 * 1024;

    private static final int NATIVE_CHUNK_BYTES = 1 << 30;

    private final Set<SystemFile> openFiles;
    private final String name;
    private final AsynchronousFileChannel channel;

    /** Null when it was deleted. Guarded by {@link #openFiles}. */
    private @Nullable Path path;

    private volatile @Nullable AsynchronousFileChannel direct;
    private boolean isDirectUntried = IS_LINUX;
    private volatile int cachedDescriptor = IS_LINUX ? UNOPENED : -1;

    SystemFile(Path path, Set<SystemFile> openFiles) throws IOException {
        this.path = path;
        this.name = path.toString();
        this.openFiles = openFiles;
        if (!Files.exists(path)) {
            PrivateFiles.open(path).close();
        }
        channel = open(path, READ, WRITE);
    }

    private static AsynchronousFileChannel open(Path path, OpenOption... options) throws IOException {
        ExecutorService caller = MoreExecutors.newDirectExecutorService();
        return AsynchronousFileChannel.open(path, Set.of(options), caller);
    }

    static void syncFolder(Path folder) throws IOException {
        try (AsynchronousFileChannel names = open(folder, READ)) {
            names.force(true);
        }
    }

    void moved(Path from, @Nullable Path to) {
        if (from.equals(path)) {
            path = to;
        }
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    @Override
    public void read(long position, MemorySegment into) throws IOException {
        for (long done = 0; done < into.byteSize(); ) {
            int count = resultOf(channel.read(chunk(into, done), position + done));
            if (count < 0) {
                throw new EOFException(name + " ends before byte " + (position + into.byteSize()));
            }
            done += count;
        }
    }

    @Override
    public boolean readCached(long position, MemorySegment into) {
        int descriptor = cachedDescriptor == UNOPENED ? openForCachedReads() : cachedDescriptor;
        // After a close meanwhile the number may have been that of another file.
        return descriptor >= 0 && PageCache.read(descriptor, position, into) && cachedDescriptor == descriptor;
    }

    private int openForCachedReads() {
        synchronized (openFiles) {
            if (cachedDescriptor == UNOPENED) {
                cachedDescriptor = path == null ? -1 : PageCache.open(path);
            }
            return cachedDescriptor;
        }
    }

    @Override
    public MemorySegment map(long position, long size, Arena arena) throws IOException {
        // An interrupt would close the channel before it has mapped anything.
        boolean isInterrupted = Thread.interrupted();
        try {
            synchronized (openFiles) {
                if (path == null) {
                    return DiskFile.super.map(position, size, arena);
                }
                try (FileChannel mapping = FileChannel.open(path, READ)) {
                    return mapping.map(FileChannel.MapMode.READ_ONLY, position, size, arena);
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void write(long position, MemorySegment from) throws IOException {
        write(channel, position, from);
    }

    private static void write(AsynchronousFileChannel to, long position, MemorySegment from) throws IOException {
        for (long done = 0; done < from.byteSize(); ) {
            done += resultOf(to.write(chunk(from, done), position + done));
        }
    }

    @Override
    public void writeDurably(long position, MemorySegment from) throws IOException {
        AsynchronousFileChannel past = direct;
        if (past != null && from.isNative()) {
            write(past, position, from);
        } else if (!(isDirectUntried && from.isNative() && tryDirect(position, from))) {
            write(position, from);
            sync();
        }
    }

    /** Some file systems refuse to open a file so, and some refuse only the write. */
    private boolean tryDirect(long position, MemorySegment from) {
        isDirectUntried = false;
        try {
            synchronized (openFiles) {
                direct = path == null || !channel.isOpen() ? null : open(path, WRITE, DSYNC, directOption());
            }
            AsynchronousFileChannel past = direct;
            if (past != null) {
                write(past, position, from);
            }
            return past != null;
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
            LOG.debug("{} is written through the system's cache: {}", name, e.toString());
            closeQuietly(direct);
            direct = null;
            return false;
        }
    }

    /** O_DIRECT. The compiler warns of its name, and nothing suppresses that. */
    private static OpenOption directOption() throws ReflectiveOperationException {
        return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                .getField("DIRECT")
                .get(null);
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    @Override
    public void sync() throws IOException {
        channel.force(false);
    }

    private static ByteBuffer chunk(MemorySegment memory, long from) {
        long most = memory.isNative() ? NATIVE_CHUNK_BYTES : HEAP_CHUNK_BYTES;
        return memory.asSlice(from, Math.min(most, memory.byteSize() - from)).asByteBuffer();
    }

    private static int resultOf(Future<Integer> done) throws IOException {
        if (done.state() == Future.State.SUCCESS) {
            return done.resultNow();
        }
        throw done.exceptionNow() instanceof IOException e ? e : new IOException(done.exceptionNow());
    }

    @Override
    public void close() {
        int descriptor;
        synchronized (openFiles) {
            openFiles.remove(this);
            path = null;
            descriptor = cachedDescriptor;
            cachedDescriptor = -1;
        }
        if (descriptor >= 0) {
            PageCache.close(descriptor);
        }
        closeQuietly(direct);
        closeQuietly(channel);
    }

    /** What had to be durable was synced, so a failure loses nothing. */
    static void closeQuietly(@Nullable Closeable file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close a file", e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
