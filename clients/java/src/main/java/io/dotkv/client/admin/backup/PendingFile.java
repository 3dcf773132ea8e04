package io.dotkv.client.admin.backup;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;

/**
 * A file that appears under its name when it is complete and durable. Only its owner can read it. One thread; close it.
 */
final class PendingFile implements Closeable {
    private final Path path;
    private final Path temporary;
    private final FileChannel channel;

    PendingFile(Path path) throws IOException {
        this.path = path;
        this.temporary = path.resolveSibling(path.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        this.channel = open(temporary);
    }

    static void write(Path path, String text) throws IOException {
        try (PendingFile file = new PendingFile(path)) {
            file.out().write(text.getBytes(StandardCharsets.UTF_8));
            file.commit();
        }
    }

    /** Opens a file to be written, and makes it for its owner alone if it is missing. */
    static FileChannel open(Path file) throws IOException {
        return FileChannel.open(
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), permissions(file, "rw-------"));
    }

    /** Makes a folder and those above it for their owner alone, unless they are there. */
    static void createFolders(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder, permissions(folder, "rwx------"));
        }
    }

    private static FileAttribute<?>[] permissions(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Makes the name of a file or folder durable. */
    static void syncName(Path path) throws IOException {
        try (FileChannel folder =
                FileChannel.open(Objects.requireNonNull(path.toAbsolutePath().getParent()))) {
            folder.force(true);
        }
    }

    /** Unbuffered. */
    OutputStream out() {
        return Channels.newOutputStream(channel);
    }

    void commit() throws IOException {
        channel.force(true);
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
        syncName(path);
    }

    @Override
    public void close() throws IOException {
        channel.close();
        Files.deleteIfExists(temporary);
    }
}
