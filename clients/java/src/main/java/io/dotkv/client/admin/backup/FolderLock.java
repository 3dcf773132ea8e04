package io.dotkv.client.admin.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps other processes and threads from creating a backup in the same folder. One thread; close it. */
final class FolderLock implements Closeable {
    /** The lock of a file belongs to the process, and closing any channel to that file frees it. */
    private static final Set<Path> OF_THIS_PROCESS = ConcurrentHashMap.newKeySet();

    private final Path folder;
    private final FileChannel file;

    private FolderLock(Path folder, FileChannel file) {
        this.folder = folder;
        this.file = file;
    }

    /** Makes the folder if it is missing. */
    static FolderLock of(Path folder) throws IOException {
        if (Files.isRegularFile(folder)) {
            throw new BackupException(folder + " is a file. Name a folder, or a new file that ends with .tar.");
        }
        PendingFile.createFolders(folder);
        PendingFile.syncName(folder);
        Path real = folder.toRealPath();
        if (!OF_THIS_PROCESS.add(real)) {
            throw new BackupException("another thread is creating a backup in " + folder + ".");
        }
        FileChannel file = null;
        try {
            file = PendingFile.open(real.resolve("lock"));
            if (file.tryLock() == null) {
                throw new BackupException("another process is creating a backup in " + folder + ".");
            }
            return new FolderLock(real, file);
        } catch (IOException | RuntimeException failure) {
            release(real, file);
            throw failure;
        }
    }

    private static void release(Path folder, @Nullable FileChannel file) throws IOException {
        try {
            if (file != null) {
                file.close();
            }
        } finally {
            OF_THIS_PROCESS.remove(folder);
        }
    }

    @Override
    public void close() throws IOException {
        release(folder, file);
    }
}
