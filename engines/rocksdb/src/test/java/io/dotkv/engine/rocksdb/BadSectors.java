package io.dotkv.engine.rocksdb;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;

/**
 * Makes the system refuse the reads of a file that this process has open, as it does for a bad sector. The descriptor
 * is replaced by one of a folder. Linux only.
 */
public final class BadSectors {
    private BadSectors() {}

    /** Until the oldest table file in this folder is opened again. */
    public static void inOldestTable(Path folder) throws IOException {
        Path table = MoreFiles.listFiles(folder).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .min(Comparator.naturalOrder())
                .orElseThrow();
        Path unreadable = Files.createTempDirectory(folder.resolveSibling(""), "unreadable");
        try (FileChannel _ = FileChannel.open(unreadable)) {
            dup2(descriptorOf(unreadable), descriptorOf(table));
        }
    }

    private static int descriptorOf(Path file) throws IOException {
        for (Path link : MoreFiles.listFiles(Path.of("/proc/self/fd"))) {
            try {
                if (Files.readSymbolicLink(link).equals(file.toRealPath())) {
                    return Integer.parseInt(String.valueOf(link.getFileName()));
                }
            } catch (NoSuchFileException closedMeanwhile) {
                // It was the descriptor of the listing, or of another thread.
            }
        }
        throw new IOException(file + " is not open");
    }

    @SuppressWarnings("restricted")
    private static void dup2(int from, int to) throws IOException {
        Linker linker = Linker.nativeLinker();
        int result;
        try {
            result = (int) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("dup2"),
                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT))
                    .invokeExact(from, to);
        } catch (Throwable e) {
            throw new IOException(e);
        }
        if (result != to) {
            throw new IOException("dup2 has failed");
        }
    }
}
